"""Write no feed event for the result of a preview that a user has requested."""

from pathlib import Path

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("exports", "0012_health")]

    operations = [migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8"))]
