"""Create the functions, triggers and row security policies that enforce the protocol (invariants I2, I5, I10)."""

from pathlib import Path

from django.db import migrations

# A copy of exports/database/functions/ in release 1.0.0.
FUNCTIONS = Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")

# The evidence that the console checks for contradictions.
LATE_EVIDENCE = """
CREATE INDEX ix_x_attempt_events_late ON export_attempt_events (id)
    WHERE kind = 'DeliveryEvidence' AND NOT exports_is_routine_evidence(detail);
"""

IDENTITY = """
INSERT INTO database_identity (installation_id, system_identifier, timeline, table_oid, checked_at)
SELECT gen_random_uuid(), system_identifier, timeline, table_oid, clock_timestamp() FROM exports_current_identity();
"""

# A name that an authorization has consumed can never be released (I8).
FILE_NAMES = """
ALTER TABLE file_names ENABLE ROW LEVEL SECURITY;
CREATE POLICY file_names_read ON file_names FOR SELECT USING (true);
CREATE POLICY file_names_reserve ON file_names FOR INSERT WITH CHECK (true);
CREATE POLICY file_names_consume ON file_names FOR UPDATE USING (NOT is_consumed) WITH CHECK (is_consumed);
CREATE POLICY file_names_release ON file_names FOR DELETE USING (NOT is_consumed);
"""

# Each role may write only its own heartbeats. All roles may read them, and the worker deletes stale ones.
HEARTBEATS = """
ALTER TABLE process_heartbeats ENABLE ROW LEVEL SECURITY;
CREATE POLICY heartbeats_read ON process_heartbeats FOR SELECT USING (true);
CREATE POLICY heartbeats_insert ON process_heartbeats FOR INSERT WITH CHECK (role = current_user);
CREATE POLICY heartbeats_update ON process_heartbeats FOR UPDATE USING (role = current_user);
CREATE POLICY heartbeats_delete ON process_heartbeats FOR DELETE USING (current_user = 'exports_worker');
"""

# Likewise, no role can lock another role's job or misreport its result.
BACKGROUND_JOBS = """
ALTER TABLE background_jobs ENABLE ROW LEVEL SECURITY;
CREATE POLICY jobs_read ON background_jobs FOR SELECT USING (true);
CREATE POLICY jobs_write ON background_jobs USING (role = current_user);
"""


class Migration(migrations.Migration):
    dependencies = [("exports", "0001_tables")]

    operations = [
        # The functions are in alphabetical order, so one may call another that does not exist yet.
        migrations.RunSQL("SET LOCAL check_function_bodies = off"),
        migrations.RunSQL(FUNCTIONS),
        migrations.RunSQL(LATE_EVIDENCE),
        migrations.RunSQL(IDENTITY),
        migrations.RunSQL(FILE_NAMES),
        migrations.RunSQL(HEARTBEATS),
        migrations.RunSQL(BACKGROUND_JOBS),
    ]
