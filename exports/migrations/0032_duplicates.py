"""Add the records behind "Sent twice" and "It was a mistake"."""

import django.db.models.deletion
from django.db import migrations, models

import exports.models.base

# Someone may have told the partner long ago, so a pair from before the upgrade needs no attention.
CLOSE_EXISTING_PAIRS = """
    INSERT INTO duplicate_closures (job_id, state)
    SELECT r.id, 'BeforeUpgrade'
    FROM export_jobs r
    WHERE r.status = 'Completed' AND r.replaces_job_id IS NOT NULL AND EXISTS (
        SELECT FROM export_jobs earlier
        WHERE (earlier.id = r.replaces_job_id OR earlier.replaces_job_id = r.replaces_job_id)
          AND earlier.created_at < r.created_at
          AND (earlier.status = 'Completed' OR (
                   SELECT exports_evidence(e.detail) @> '{"received": true}'
                   FROM export_attempt_events e
                   WHERE e.job_id = earlier.id AND e.kind = 'DeliveryEvidence'
                     AND exports_evidence(e.detail) ->> 'kind' = 'partner_statement'
                   ORDER BY e.id DESC
                   LIMIT 1)))
"""


class Migration(migrations.Migration):
    dependencies = [
        ("exports", "0031_recalled_deltas"),
    ]

    operations = [
        migrations.AddField(
            model_name="creationrequest",
            name="partner_deduplicates",
            field=models.BooleanField(db_default=False),
        ),
        migrations.AddField(
            model_name="recall",
            name="is_mistake_report",
            field=models.BooleanField(db_default=False),
        ),
        migrations.CreateModel(
            name="DuplicateClosure",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                (
                    "state",
                    models.TextField(
                        choices=[("Asked", "Asked"), ("NotNeeded", "Not Needed"), ("BeforeUpgrade", "Before Upgrade")]
                    ),
                ),
                ("closed_by", models.TextField(null=True)),
                ("closed_at", models.DateTimeField(db_default=exports.models.base.ClockTimestamp())),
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
                "db_table": "duplicate_closures",
                "default_permissions": (),
                "constraints": [
                    models.UniqueConstraint(fields=("job",), name="uq_duplicate_closures_job"),
                    models.CheckConstraint(
                        condition=models.Q(
                            models.Q(("closed_by", None), ("state", "BeforeUpgrade")),
                            models.Q(("closed_by__isnull", False), ("state__in", ("Asked", "NotNeeded"))),
                            _connector="OR",
                        ),
                        name="ck_duplicate_closures_state",
                    ),
                ],
            },
        ),
        migrations.RunSQL(CLOSE_EXISTING_PAIRS),
    ]
