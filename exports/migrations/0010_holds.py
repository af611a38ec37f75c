"""Let a safety hold wait for a person, and give two fields names that suit every transport."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("exports", "0009_file_syncs")]

    operations = [
        migrations.AlterField(
            model_name="hold",
            name="has_new_host_key",
            field=models.BooleanField(db_column="has_new_host_key", db_default=False, default=False, editable=False),
        ),
        migrations.RenameField(model_name="hold", old_name="has_new_host_key", new_name="has_new_identity"),
        migrations.AlterField(
            model_name="contractdraft",
            name="offered_host_key",
            field=models.TextField(db_column="offered_host_key", default=""),
        ),
        migrations.RenameField(model_name="contractdraft", old_name="offered_host_key", new_name="offered_identity"),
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
