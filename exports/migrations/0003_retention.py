"""Let retention forget deleted contacts that no full file will replace, and make it wait for rewind detection."""

from pathlib import Path

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("exports", "0002_functions")]

    operations = [migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8"))]
