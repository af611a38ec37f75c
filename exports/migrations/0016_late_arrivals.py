"""Count a failed export as received if its records show that the file arrived."""

from pathlib import Path

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("exports", "0015_replace_unsent")]

    operations = [migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8"))]
