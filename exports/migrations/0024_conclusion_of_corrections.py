"""Let a correction record what the evidence proved, as a reconciliation does."""

from django.db import migrations

ALLOW_CONCLUSION = """
ALTER TABLE export_attempt_events
    DROP CONSTRAINT ck_attempt_events_decision,
    ADD CONSTRAINT ck_attempt_events_decision CHECK (
        (kind IN ('Reconciled', 'Corrected') OR evidence_conclusion IS NULL)
        AND (kind = 'Reconciled' OR justification IS NULL)
        AND (kind = 'Corrected' OR NOT is_self_approved)
        AND evidence_conclusion IN ('Completed', 'OutcomeUnknown', 'NotDelivered', 'FinalNameOccupied', 'OriginalDelivered'))
"""


class Migration(migrations.Migration):
    dependencies = [("exports", "0023_counted_rows")]

    operations = [migrations.RunSQL(ALLOW_CONCLUSION)]
