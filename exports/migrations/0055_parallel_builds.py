"""A build may use a parallel worker, which needs the list of suppressed contacts."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [
        ("exports", "0054_finished_requests"),
    ]

    operations = [
        migrations.RunSQL("ALTER FUNCTION exports_suppressed_contacts PARALLEL SAFE", migrations.RunSQL.noop),
    ]
