"""Add feeds, and the reports of opt-outs."""

import uuid

import django.contrib.postgres.fields
import django.db.models.deletion
from django.db import migrations, models
from django.db.models.functions import Now


class Migration(migrations.Migration):
    dependencies = [
        ("exports", "0047_several_mentions"),
    ]

    operations = [
        migrations.AddField(
            model_name="contactfield",
            name="holds_no_opt_out",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="contactimport",
            name="kept_opt_out_numbers",
            field=django.contrib.postgres.fields.ArrayField(
                base_field=models.BigIntegerField(), db_default=[], default=list
            ),
        ),
        migrations.AddField(
            model_name="contactimport",
            name="kept_opt_outs",
            field=models.IntegerField(db_default=0, default=0),
        ),
        migrations.CreateModel(
            name="Feed",
            fields=[
                ("id", models.UUIDField(default=uuid.uuid4, editable=False, primary_key=True, serialize=False)),
                ("name", models.CharField(max_length=100)),
                ("target", models.TextField(default="contacts")),
                ("senders", django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), default=list)),
                ("header", django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), default=list)),
                ("settings", models.JSONField(default=dict)),
                ("accepted_risks", models.JSONField(default=list)),
                ("open_questions", models.JSONField(default=list)),
                ("upload_name", models.TextField(default="")),
                ("upload_mode", models.TextField(default="")),
                ("last_full_at", models.DateTimeField(null=True)),
                ("created_at", models.DateTimeField(db_default=Now())),
                (
                    "sync",
                    models.OneToOneField(
                        null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="feed", to="exports.sync"
                    ),
                ),
                (
                    "target_list",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="+",
                        to="exports.identifierlist",
                    ),
                ),
                (
                    "tenant",
                    models.ForeignKey(
                        db_index=False,
                        on_delete=django.db.models.deletion.PROTECT,
                        related_name="+",
                        to="exports.tenant",
                    ),
                ),
            ],
            options={
                "db_table": "feeds",
                "default_permissions": (),
            },
        ),
        migrations.AddField(
            model_name="contactimport",
            name="feed",
            field=models.ForeignKey(
                null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="imports", to="exports.feed"
            ),
        ),
        migrations.CreateModel(
            name="OptOutReport",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("client", models.TextField(default="")),
                ("contacts", models.BinaryField()),
                ("invalid_contacts", models.BinaryField()),
                (
                    "feed",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.PROTECT,
                        related_name="reports",
                        to="exports.feed",
                    ),
                ),
                (
                    "field",
                    models.ForeignKey(
                        db_index=False,
                        on_delete=django.db.models.deletion.PROTECT,
                        related_name="+",
                        to="exports.contactfield",
                    ),
                ),
            ],
            options={
                "db_table": "opt_out_reports",
                "default_permissions": (),
            },
        ),
        migrations.AddConstraint(
            model_name="feed",
            constraint=models.UniqueConstraint(fields=("tenant", "name"), name="uq_feeds_name"),
        ),
        migrations.AddConstraint(
            model_name="optoutreport",
            constraint=models.UniqueConstraint(
                fields=("field", "feed", "client"), name="uq_opt_out_reports_reporter", nulls_distinct=False
            ),
        ),
        migrations.AddConstraint(
            model_name="optoutreport",
            constraint=models.CheckConstraint(
                condition=models.Q(
                    models.Q(("client", ""), ("feed__isnull", False)),
                    models.Q(("feed", None), models.Q(("client", ""), _negated=True)),
                    _connector="OR",
                ),
                name="ck_opt_out_reports_reporter",
            ),
        ),
    ]
