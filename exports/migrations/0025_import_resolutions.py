"""Replace `ContactImport.is_dismissed` with a state for each of its three meanings."""

from django.db import migrations, models

# A failure was skipped if a user dismissed it, or another try of its file. Once its sync or list has been deleted,
# nothing shows that it was made up for, so it counts as skipped too.
RESOLVE = """
UPDATE contact_imports i
SET resolution = CASE
    WHEN status <> 'Failed' THEN 'seen'
    WHEN EXISTS (SELECT FROM audit_entries
                 WHERE target_key = 'exports.contactimport:' || i.id AND action = 'Dismissed import')
      OR EXISTS (SELECT FROM sync_files WHERE id = i.file_id AND state = 'skipped')
      OR (source = 'sync' AND sync_id IS NULL)
      OR (target = 'list' AND target_list_id IS NULL) THEN 'skipped'
    ELSE 'made_up_for' END
WHERE is_dismissed AND status IN ('Failed', 'Completed', 'Unchanged')
"""
IS_UNFINISHED = models.Q(status__in=["Mapping", "Waiting", "Queued", "Running"])
IS_UNATTENDED = models.Q(source__in=("api", "command")) | models.Q(created_by__startswith="schedule:")
IS_STUCK = (
    models.Q(status="Failed", resolution="none")
    | models.Q(status__in=("Mapping", "Waiting"))
    | (models.Q(status__in=("Queued", "Running")) & ~models.Q(risks=[]))
)


class Migration(migrations.Migration):
    dependencies = [("exports", "0024_conclusion_of_corrections")]

    operations = [
        migrations.AddField("contactimport", "resolution", models.TextField(db_default="none", default="none")),
        migrations.RunSQL(RESOLVE),
        migrations.RemoveConstraint("contactimport", "ck_contact_imports_finished"),
        migrations.RemoveIndex("contactimport", "ix_x_contact_imports_status"),
        migrations.RemoveIndex("contactimport", "ix_x_contact_imports_holding"),
        # The expression of a generated column cannot be altered.
        migrations.RemoveField("contactimport", "holds_exports"),
        migrations.RemoveField("contactimport", "is_dismissed"),
        migrations.AddField(
            "contactimport",
            "holds_exports",
            models.GeneratedField(
                expression=IS_UNATTENDED & IS_STUCK, output_field=models.BooleanField(), db_persist=True
            ),
        ),
        migrations.AddIndex(
            "contactimport", models.Index(fields=["status", "resolution"], name="ix_x_contact_imports_status")
        ),
        migrations.AddIndex(
            "contactimport",
            models.Index(
                fields=["tenant"], condition=models.Q(holds_exports=True), name="ix_x_contact_imports_holding"
            ),
        ),
        migrations.AddConstraint(
            "contactimport",
            models.CheckConstraint(
                condition=(IS_UNFINISHED & models.Q(finished_at=None))
                | (~IS_UNFINISHED & models.Q(finished_at__isnull=False)),
                name="ck_contact_imports_finished",
            ),
        ),
        migrations.AddConstraint(
            "contactimport",
            models.CheckConstraint(
                condition=models.Q(resolution="none")
                | models.Q(resolution__in=("skipped", "made_up_for"), status="Failed")
                | models.Q(resolution="seen", status__in=("Completed", "Unchanged")),
                name="ck_contact_imports_resolution",
            ),
        ),
    ]
