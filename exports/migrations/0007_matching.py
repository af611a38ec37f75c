"""Add the hashes of standardized names and addresses. `manage.py setup` fills them for existing contacts."""

from pathlib import Path

import django.contrib.postgres.fields
import django.contrib.postgres.indexes
import django.db.models.functions.comparison
from django.db import migrations, models

import exports.models.base
import exports.models.contacts


class Migration(migrations.Migration):
    dependencies = [
        ("exports", "0006_wake_ups"),
    ]

    operations = [
        migrations.RemoveIndex(
            model_name="contact",
            name="ix_x_contacts_identifiers",
        ),
        migrations.AddField(
            model_name="contact",
            name="address_hash",
            field=models.BigIntegerField(null=True),
        ),
        migrations.AddField(
            model_name="contact",
            name="building_hash",
            field=models.BigIntegerField(null=True),
        ),
        migrations.AddField(
            model_name="contact",
            name="family_name_hash",
            field=models.BigIntegerField(null=True),
        ),
        migrations.AddField(
            model_name="contact",
            name="full_name_hash",
            field=models.BigIntegerField(null=True),
        ),
        migrations.AddField(
            model_name="contact",
            name="mailbox_hash",
            field=models.BigIntegerField(null=True),
        ),
        migrations.AddField(
            model_name="contact",
            name="near_hashes",
            field=django.contrib.postgres.fields.ArrayField(
                base_field=models.BigIntegerField(), db_default=[], size=None
            ),
        ),
        migrations.AddField(
            model_name="contact",
            name="near_phone_hashes",
            field=django.contrib.postgres.fields.ArrayField(
                base_field=models.BigIntegerField(), db_default=[], size=None
            ),
        ),
        migrations.AddField(
            model_name="contactstore",
            name="has_legacy_hashes",
            field=models.BooleanField(db_default=True),
        ),
        migrations.AddField(
            model_name="contactstore",
            name="hashed_revision",
            field=models.BigIntegerField(db_default=0, null=True),
        ),
        migrations.AddField(
            model_name="identifierlist",
            name="has_unstandardized_entries",
            field=models.BooleanField(db_default=False),
        ),
        migrations.AddField(
            model_name="listentry",
            name="is_variant",
            field=models.BooleanField(db_default=False),
        ),
        migrations.CreateModel(
            name="ListMatch",
            fields=[
                (
                    "pk",
                    models.CompositePrimaryKey(
                        "list", "contact", blank=True, editable=False, primary_key=True, serialize=False
                    ),
                ),
                (
                    "list",
                    models.ForeignKey(
                        "exports.identifierlist",
                        models.DO_NOTHING,
                        related_name="+",
                        db_constraint=False,
                        db_index=False,
                    ),
                ),
                (
                    "contact",
                    models.ForeignKey(
                        "exports.contact", models.DO_NOTHING, related_name="+", db_constraint=False, db_index=False
                    ),
                ),
            ],
            options={
                "db_table": "list_matches",
                "default_permissions": (),
            },
        ),
        migrations.AddField(
            model_name="privacyrequest",
            name="received_on",
            field=models.DateField(
                db_default=django.db.models.functions.comparison.Cast(
                    exports.models.base.ClockTimestamp(), models.DateField()
                )
            ),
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
                ]
            ),
        ),
        migrations.AddIndex(
            model_name="contact",
            index=django.contrib.postgres.indexes.GinIndex(
                exports.models.contacts.LookupHashes(
                    models.Func("full_name_hash", "address_hash", arg_joiner=" # ", template="(%(expressions)s)"),
                    "near_hashes",
                ),
                gin_pending_list_limit=64,
                name="ix_x_contacts_identifiers",
            ),
        ),
        migrations.RunSQL("UPDATE contact_stores SET hashed_revision = NULL"),
        migrations.AddConstraint(
            model_name="contactstore",
            constraint=models.CheckConstraint(
                condition=models.Q(("hashed_revision", models.F("revision"))), name="ck_contacts_hashed"
            ),
        ),
        migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")),
        migrations.RunSQL("UPDATE privacy_requests SET received_on = created_at::date"),
    ]
