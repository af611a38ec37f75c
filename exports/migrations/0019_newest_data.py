from pathlib import Path

import django.contrib.postgres.fields
import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("exports", "0018_sources"),
    ]

    operations = [
        migrations.AddField(
            model_name="contactimport",
            name="kept_newer",
            field=models.IntegerField(db_default=0, default=0),
        ),
        migrations.AddField(
            model_name="contactimport",
            name="kept_numbers",
            field=django.contrib.postgres.fields.ArrayField(
                base_field=models.BigIntegerField(), db_default=[], default=list, size=None
            ),
        ),
        migrations.AddField(
            model_name="contactstore",
            name="logged_since",
            field=models.DateTimeField(null=True),
        ),
        migrations.AddField(
            model_name="sync",
            name="is_running_list",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.CreateModel(
            name="ContactWrite",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("data_time", models.DateTimeField()),
                ("arrived_at", models.DateTimeField()),
                ("kind", models.TextField()),
                ("contacts", models.BinaryField()),
                (
                    "field_ids",
                    django.contrib.postgres.fields.ArrayField(
                        base_field=models.BigIntegerField(), default=list, size=None
                    ),
                ),
                ("id_hash", models.BigIntegerField(null=True)),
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
                "db_table": "contact_writes",
                "default_permissions": (),
            },
        ),
        migrations.CreateModel(
            name="SyncFile",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("name", models.TextField(null=True)),
                ("version", models.TextField(default="")),
                ("digest", models.TextField(default="")),
                (
                    "state",
                    models.TextField(
                        choices=[
                            ("pending", "Pending"),
                            ("waiting", "Needs confirmation"),
                            ("failed", "Failed"),
                            ("lost", "Lost"),
                            ("imported", "Imported"),
                            ("superseded", "Superseded"),
                            ("skipped", "Skipped"),
                        ],
                        default="pending",
                    ),
                ),
                ("data_time", models.DateTimeField()),
                (
                    "time_source",
                    models.TextField(
                        choices=[
                            ("modification", "Its modification time"),
                            ("name", "Its name"),
                            ("fetch", "When it was fetched"),
                            ("upgrade", "Its import before the upgrade"),
                            ("earlier_version", "The file that it repairs or repeats"),
                        ]
                    ),
                ),
                ("listed_at", models.DateTimeField()),
                ("is_listed", models.BooleanField(default=True)),
                ("due_at", models.DateTimeField()),
                (
                    "sync",
                    models.ForeignKey(
                        db_index=False,
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="files",
                        to="exports.sync",
                    ),
                ),
            ],
            options={
                "db_table": "sync_files",
                "ordering": ("data_time", "id"),
                "default_permissions": (),
            },
        ),
        migrations.AddField(
            model_name="contactimport",
            name="file",
            field=models.ForeignKey(
                null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="imports", to="exports.syncfile"
            ),
        ),
        migrations.AddConstraint(
            model_name="contactimport",
            constraint=models.CheckConstraint(
                condition=models.Q(
                    ("mode__in", ["merge", "full"]),
                    ("source__in", ["console", "api", "command", "sync", "field"]),
                    (
                        "status__in",
                        ["Mapping", "Queued", "Running", "Waiting", "Completed", "Unchanged", "Failed", "Canceled"],
                    ),
                    ("target__in", ["contacts", "list", "objections"]),
                ),
                name="ck_contact_imports_choices",
            ),
        ),
        migrations.AddConstraint(
            model_name="contactimport",
            constraint=models.CheckConstraint(
                condition=models.Q(
                    models.Q(
                        ("status__in", ["Mapping", "Waiting", "Queued", "Running"]),
                        ("finished_at", None),
                        ("is_dismissed", False),
                    ),
                    models.Q(
                        models.Q(("status__in", ["Mapping", "Waiting", "Queued", "Running"]), _negated=True),
                        ("finished_at__isnull", False),
                    ),
                    _connector="OR",
                ),
                name="ck_contact_imports_finished",
            ),
        ),
        migrations.AddConstraint(
            model_name="contactimport",
            constraint=models.CheckConstraint(
                condition=models.Q(
                    models.Q(("status", "Running"), _negated=True), ("lease_expires_at__isnull", False), _connector="OR"
                ),
                name="ck_contact_imports_lease",
            ),
        ),
        migrations.AddConstraint(
            model_name="contactimport",
            constraint=models.CheckConstraint(
                condition=models.Q(
                    ("source", "sync"),
                    models.Q(("file", None), ("sync", None), models.Q(("status", "Unchanged"), _negated=True)),
                    _connector="OR",
                ),
                name="ck_contact_imports_sync",
            ),
        ),
        migrations.AddIndex(
            model_name="contactwrite",
            index=models.Index(fields=["tenant", "data_time"], name="ix_x_contact_writes_time"),
        ),
        migrations.AddConstraint(
            model_name="contactwrite",
            constraint=models.CheckConstraint(
                condition=models.Q(("kind__in", ["values", "addition", "full", "deletion"])),
                name="ck_contact_writes_kind",
            ),
        ),
        migrations.AddIndex(
            model_name="syncfile",
            index=models.Index(fields=["sync", "name"], name="ix_x_sync_files_name"),
        ),
        migrations.AddIndex(
            model_name="syncfile",
            index=models.Index(fields=["sync", "state", "data_time"], name="ix_x_sync_files_state"),
        ),
        migrations.AddConstraint(
            model_name="syncfile",
            constraint=models.CheckConstraint(
                condition=models.Q(
                    ("state__in", ["pending", "waiting", "failed", "lost", "imported", "superseded", "skipped"])
                ),
                name="ck_sync_files_state",
            ),
        ),
        migrations.AddConstraint(
            model_name="syncfile",
            constraint=models.UniqueConstraint(
                condition=models.Q(("is_listed", True)), fields=("sync", "name"), name="uq_sync_files_listed"
            ),
        ),
        migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")),
        migrations.RemoveField(
            model_name="contactimport",
            name="file_name",
        ),
        migrations.RemoveField(
            model_name="contactimport",
            name="file_version",
        ),
        migrations.RemoveField(
            model_name="contactimport",
            name="last_file_name",
        ),
        migrations.RemoveField(
            model_name="sync",
            name="pending_files",
        ),
    ]
