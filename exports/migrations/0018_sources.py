"""Let exports wait for their sources, let a sync try again, and rename its model."""

from django.db import migrations, models

import exports.models.base


class Migration(migrations.Migration):
    dependencies = [
        ("exports", "0017_match_keys"),
    ]

    operations = [
        migrations.AlterModelOptions(
            name="databasesync",
            options={"default_permissions": (), "permissions": (("change_databasesync", "Can change sync"),)},
        ),
        migrations.RenameModel(old_name="DatabaseSync", new_name="Sync"),
        migrations.AddField(
            model_name="sync",
            name="pending_files",
            field=models.JSONField(db_default=models.Value([], models.JSONField()), default=list),
        ),
        migrations.AddField(model_name="sync", name="listed_at", field=models.DateTimeField(null=True)),
        migrations.AddField(
            model_name="contactimport",
            name="due_at",
            field=models.DateTimeField(db_default=exports.models.base.ClockTimestamp()),
        ),
        migrations.AddField(
            model_name="contactimport",
            name="failing_since",
            field=models.DateTimeField(null=True),
        ),
        migrations.AddField(
            model_name="contactimport",
            name="last_file_name",
            field=models.TextField(db_default="", default=""),
        ),
        # The name is not known. Any other than the run's own says that files are queued behind it.
        migrations.RunSQL("UPDATE contact_imports SET last_file_name = '/' WHERE files_left > 0"),
        migrations.RemoveField(model_name="contactimport", name="files_left"),
        migrations.AlterField(
            model_name="hold",
            name="cause",
            field=models.TextField(
                choices=[
                    ("Paused", "Paused"),
                    ("Frozen", "Frozen"),
                    ("Rewound", "Rewound"),
                    ("Full", "Full"),
                    ("Unreachable", "Unreachable"),
                    ("Refused", "Refused"),
                    ("Guard", "Guard"),
                    ("Sources", "Sources"),
                    ("Delayed", "Delayed"),
                    ("Uncollected", "Uncollected"),
                    ("NewerData", "NewerData"),
                ],
                default="Paused",
            ),
        ),
    ]
