"""Lets a safety hold wait for a person, as those from 1.0 must."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("exports", "0010_file_syncs")]

    operations = [
        migrations.AddField(
            model_name="hold",
            name="manual_reason",
            field=models.TextField(db_default="", default="", editable=False),
        ),
        # In 1.0 only a release ended such a hold, so leaving an export held was a way to abandon it.
        migrations.RunSQL("""
            UPDATE holds SET manual_reason = 'It was held before the upgrade to version 1.1.'
            WHERE cause = 'Guard' AND ended_at IS NULL"""),
    ]
