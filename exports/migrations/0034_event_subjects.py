"""Record which import or schedule an event is about, so that its message can link to it and find whose task it is."""

from pathlib import Path

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("exports", "0033_default_subscriptions")]

    operations = [
        migrations.AddField("feedevent", "subject_id", models.UUIDField(null=True)),
        migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")),
    ]
