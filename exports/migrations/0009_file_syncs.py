"""Let a sync fetch files, and import them into a list or as objections."""

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("exports", "0008_partner_files"),
    ]

    operations = [
        migrations.AddField(
            model_name="contactimport",
            name="file_name",
            field=models.TextField(db_default="", default=""),
        ),
        migrations.AddField(
            model_name="contactimport",
            name="file_version",
            field=models.TextField(db_default="", default=""),
        ),
        migrations.AddField(
            model_name="contactimport",
            name="files_left",
            field=models.IntegerField(db_default=0, default=0),
        ),
        migrations.AddField(
            model_name="databasesync",
            name="location",
            field=models.JSONField(db_default={}, default=dict),
        ),
        migrations.AddField(
            model_name="databasesync",
            name="pattern",
            field=models.TextField(db_default="", default=""),
        ),
        migrations.AddField(
            model_name="databasesync",
            name="stale_after_hours",
            field=models.PositiveIntegerField(db_default=0, default=0),
        ),
        migrations.AddField(
            model_name="databasesync",
            name="target",
            field=models.TextField(db_default="contacts", default="contacts"),
        ),
        migrations.AddField(
            model_name="databasesync",
            name="target_list",
            field=models.ForeignKey(
                null=True,
                on_delete=django.db.models.deletion.PROTECT,
                related_name="syncs",
                to="exports.identifierlist",
            ),
        ),
    ]
