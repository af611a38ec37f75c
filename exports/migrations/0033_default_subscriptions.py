"""Prepare for emailing each role by default, without changing a user's choice or reporting the past."""

import django.db.models.deletion
from django.db import migrations, models

MARK_EDITED_SUBSCRIPTIONS = """
    UPDATE subscriptions s SET is_edited = true
    WHERE EXISTS (
        SELECT FROM audit_entries a
        WHERE a.target_key = 'exports.subscription:' || s.id AND a.action = 'Changed notification' AND a.detail <> '')
"""

# Only Python can tell whether late evidence disputes an outcome, so this covers every export for which it might.
SKIP_EXISTING_DISPUTES = """
    INSERT INTO reported_problems (job_id, kind)
    SELECT DISTINCT j.id, 'export.Disputed'
    FROM export_jobs j JOIN export_attempt_events e ON e.job_id = j.id AND e.kind = 'DeliveryEvidence'
    WHERE (j.status = 'Failed' OR e.attempt_id <> j.attempt_id
           OR (j.status = 'Completed' AND NOT exports_is_routine_evidence(e.detail)))
      AND NOT EXISTS (
          SELECT FROM export_attempt_events later
          WHERE later.job_id = j.id AND later.attempt_id = e.attempt_id AND later.id > e.id
            AND later.kind <> 'DeliveryEvidence')
"""

# A new default subscription gets the events that have no number yet. These belong to the existing ones alone.
NUMBER_EXISTING_EVENTS = """
    WITH fresh AS (
        SELECT id, row_number() OVER (ORDER BY id) AS ordinal FROM feed_events WHERE number IS NULL),
    numbered AS (
        UPDATE feed_events e
        SET number = fresh.ordinal + greatest((SELECT max(number) FROM feed_events),
                                              (extract(epoch FROM statement_timestamp()) * 1000000)::bigint)
        FROM fresh WHERE e.id = fresh.id
        RETURNING e.number, e.tenant_id, e.destination_id, e.kind),
    wanted AS (
        SELECT s.id, min(n.number) AS first, max(n.number) AS last
        FROM subscriptions s JOIN numbered n ON n.tenant_id = s.tenant_id AND s.kinds ? n.kind
                                             AND (s.destination_id IS NULL OR s.destination_id = n.destination_id)
        GROUP BY s.id)
    UPDATE subscriptions s
    SET cursor = CASE WHEN s.cursor = s.newest THEN wanted.first - 1 ELSE s.cursor END, newest = wanted.last
    FROM wanted WHERE s.id = wanted.id
"""


class Migration(migrations.Migration):
    dependencies = [
        ("exports", "0032_duplicates"),
    ]

    operations = [
        migrations.AddField(
            model_name="subscription",
            name="is_edited",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
        migrations.CreateModel(
            name="ReportedProblem",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("kind", models.TextField()),
                (
                    "job",
                    models.ForeignKey(
                        db_constraint=False,
                        db_index=False,
                        on_delete=django.db.models.deletion.DO_NOTHING,
                        related_name="+",
                        to="exports.exportjob",
                    ),
                ),
            ],
            options={
                "db_table": "reported_problems",
                "default_permissions": (),
                "constraints": [models.UniqueConstraint(fields=("job", "kind"), name="uq_reported_problems")],
            },
        ),
        migrations.RunSQL([MARK_EDITED_SUBSCRIPTIONS, SKIP_EXISTING_DISPUTES, NUMBER_EXISTING_EVENTS]),
    ]
