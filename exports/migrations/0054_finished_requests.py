"""A privacy request records when it was first finished."""

from django.db import migrations, models

# Notices that were created after the planning belong to a later event, such as a corrected export.
FILL = """
UPDATE privacy_requests r
SET finished_at = greatest(r.planned_at, r.erased_at, (
    SELECT max(n.closed_at) FROM privacy_notices n WHERE n.request_id = r.id AND n.created_at <= r.planned_at))
WHERE r.planned_at IS NOT NULL AND (r.kind = 'Objection' OR r.erased_at IS NOT NULL)
  AND NOT EXISTS (SELECT FROM privacy_notices n
                  WHERE n.request_id = r.id AND n.created_at <= r.planned_at
                    AND (n.closed_at IS NULL OR n.closed_at >= r.lifted_at))
  AND (EXISTS (SELECT FROM privacy_links l WHERE l.request_id = r.id AND l.state = 'Confirmed')
       OR NOT EXISTS (SELECT FROM privacy_links l WHERE l.request_id = r.id AND l.state <> 'Rejected'))
"""


class Migration(migrations.Migration):
    dependencies = [
        ("exports", "0053_links"),
    ]

    operations = [
        migrations.AddField(model_name="privacyrequest", name="finished_at", field=models.DateTimeField(null=True)),
        migrations.RunSQL(FILL, migrations.RunSQL.noop),
        migrations.AddIndex(
            model_name="privacyrequest",
            index=models.Index(
                condition=models.Q(("finished_at", None), ("lifted_at", None)),
                fields=["tenant"],
                name="ix_x_privacy_requests_open",
            ),
        ),
    ]
