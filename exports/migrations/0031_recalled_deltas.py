"""Put a delta in doubt once its partner was asked to delete it, and record which deltas cannot be repeated in full."""

from pathlib import Path

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("exports", "0030_sign_on_issuers")]

    operations = [
        migrations.AddField("deltafile", "has_forgotten_removals", models.BooleanField(db_default=False)),
        migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")),
    ]
