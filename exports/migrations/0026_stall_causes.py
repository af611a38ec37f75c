"""Record why a source counts as stalled, and which of its files were set aside for their age."""

from django.db import migrations, models

NAME_CAUSES = """
UPDATE contact_imports SET stall_cause = CASE status WHEN 'Unchanged' THEN 'no_file' ELSE 'no_change' END
WHERE stalls_at IS NOT NULL
"""
CAUSES = ["no_change", "no_file", "old_files", "overwritten"]


class Migration(migrations.Migration):
    dependencies = [("exports", "0025_import_resolutions")]

    operations = [
        migrations.AddField("syncfile", "is_too_old", models.BooleanField(db_default=False, default=False)),
        migrations.AddField("contactimport", "stall_cause", models.TextField(db_default="", default="")),
        migrations.RunSQL(NAME_CAUSES),
        migrations.AddConstraint(
            "contactimport",
            models.CheckConstraint(
                condition=models.Q(stalls_at=None, stall_cause="")
                | models.Q(stalls_at__isnull=False, stall_cause__in=CAUSES),
                name="ck_contact_imports_stall",
            ),
        ),
    ]
