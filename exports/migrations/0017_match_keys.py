"""Add match keys, releases from lists, and the lines that entries come from. `manage.py setup` fills the keys."""

from pathlib import Path

import django.contrib.postgres.fields
import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("exports", "0016_late_arrivals"),
    ]

    operations = [
        migrations.CreateModel(
            name="ListRelease",
            fields=[
                (
                    "pk",
                    models.CompositePrimaryKey(
                        "list", "contact", blank=True, editable=False, primary_key=True, serialize=False
                    ),
                ),
                ("hashes", django.contrib.postgres.fields.ArrayField(base_field=models.BigIntegerField(), size=None)),
                (
                    "contact",
                    models.ForeignKey(
                        db_constraint=False,
                        db_index=False,
                        on_delete=django.db.models.deletion.DO_NOTHING,
                        related_name="+",
                        to="exports.contact",
                    ),
                ),
                (
                    "list",
                    models.ForeignKey(
                        db_constraint=False,
                        db_index=False,
                        on_delete=django.db.models.deletion.DO_NOTHING,
                        related_name="+",
                        to="exports.identifierlist",
                    ),
                ),
                ("full_name_hash", models.BigIntegerField(null=True)),
            ],
            options={
                "db_table": "list_releases",
                "default_permissions": (),
            },
        ),
        migrations.RemoveIndex(
            model_name="privacylink",
            name="ix_x_privacy_links_undecided",
        ),
        migrations.AddField(
            model_name="contact",
            name="flat_hash",
            field=models.BigIntegerField(null=True),
        ),
        migrations.AddField(
            model_name="contact",
            name="initials_hash",
            field=models.BigIntegerField(null=True),
        ),
        migrations.AddField(
            model_name="contact",
            name="near_address_hashes",
            field=django.contrib.postgres.fields.ArrayField(
                base_field=models.BigIntegerField(), db_default=[], size=None
            ),
        ),
        migrations.AddField(
            model_name="contact",
            name="near_building_hashes",
            field=django.contrib.postgres.fields.ArrayField(
                base_field=models.BigIntegerField(), db_default=[], size=None
            ),
        ),
        migrations.AddField(
            model_name="identifierlist",
            name="has_broad_entries",
            field=models.BooleanField(db_default=False),
        ),
        migrations.AddField(
            model_name="listentry",
            name="entry_hashes",
            field=django.contrib.postgres.fields.ArrayField(base_field=models.BigIntegerField(), null=True, size=None),
        ),
        migrations.AddField(
            model_name="listentry",
            name="import_id",
            field=models.UUIDField(null=True),
        ),
        migrations.AddField(
            model_name="listentry",
            name="line",
            field=models.IntegerField(null=True),
        ),
        migrations.AddField(
            model_name="listmatch",
            name="address_hash",
            field=models.BigIntegerField(null=True),
        ),
        migrations.AddField(
            model_name="listmatch",
            name="building_hash",
            field=models.BigIntegerField(null=True),
        ),
        migrations.AddField(
            model_name="listmatch",
            name="closeness",
            field=models.TextField(
                choices=[("Exact", "Exact"), ("Near", "Near"), ("Building", "Building"), ("Released", "Released")],
                db_default="Exact",
            ),
        ),
        migrations.AddField(
            model_name="listmatch",
            name="hashes",
            field=django.contrib.postgres.fields.ArrayField(
                base_field=models.BigIntegerField(), db_default=[], size=None
            ),
        ),
        migrations.AddField(
            model_name="privacyrequest",
            name="import_id",
            field=models.UUIDField(null=True),
        ),
        migrations.AddField(
            model_name="privacyrequest",
            name="line",
            field=models.IntegerField(null=True),
        ),
        migrations.AlterField(
            model_name="contactfield",
            name="role",
            field=models.CharField(
                blank=True,
                choices=[
                    ("given_name", "Given name"),
                    ("family_name", "Family name"),
                    ("full_name", "Full name"),
                    ("street", "Street"),
                    ("house_number", "House number"),
                    ("address_line_2", "Address line 2"),
                    ("address_line_3", "Address line 3"),
                    ("postal_code", "Postal code"),
                    ("city", "City"),
                    ("region", "Region"),
                    ("company", "Company"),
                ],
                max_length=20,
            ),
        ),
        migrations.AlterField(
            model_name="privacyidentifier",
            name="kind",
            field=models.TextField(
                choices=[
                    ("id", "id"),
                    ("email", "email"),
                    ("phone", "phone"),
                    ("postal", "postal"),
                    ("name", "name"),
                    ("near", "near"),
                    ("initials", "initials"),
                    ("flat", "flat"),
                ]
            ),
        ),
        migrations.AlterField(
            model_name="privacylink",
            name="state",
            field=models.TextField(
                choices=[
                    ("Confirmed", "Confirmed"),
                    ("Linked", "Linked"),
                    ("Possible", "Possible"),
                    ("Former", "Former"),
                    ("Namesake", "Namesake"),
                    ("Rejected", "Rejected"),
                ]
            ),
        ),
        migrations.AddIndex(
            model_name="privacylink",
            index=models.Index(
                condition=models.Q(("state__in", ("Linked", "Possible", "Former", "Namesake"))),
                fields=["request"],
                name="ix_x_privacy_links_undecided",
            ),
        ),
        migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")),
        migrations.RunSQL(
            "UPDATE lists SET has_broad_entries = true WHERE kind IN ('postal', 'name_postal') AND size > 0"
        ),
        migrations.RunSQL("UPDATE contact_stores SET hashed_revision = NULL"),
    ]
