"""Let the console search exports by the start of their file name."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("exports", "0004_unattended")]

    operations = [
        migrations.RunSQL(
            "CREATE INDEX ix_x_export_jobs_file_name ON export_jobs (lower(expected_file_name) text_pattern_ops)"
            " WHERE expected_file_name IS NOT NULL"
        ),
    ]
