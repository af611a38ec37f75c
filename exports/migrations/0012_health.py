"""Let Health show each process's name, and what recovery and the sweeper last did. Let holds mark an outage."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("exports", "0011_export_problems")]

    operations = [
        migrations.AddField("processheartbeat", "label", models.TextField(db_default="")),
        migrations.AddField("backgroundjob", "last_action", models.TextField(db_default="")),
        migrations.AddField("backgroundjob", "acted_at", models.DateTimeField(null=True)),
        migrations.AddField("hold", "is_outage", models.BooleanField(db_default=False, default=False, editable=False)),
    ]
