"""Let a privacy request cover the files that were built before its contact's ID was reused."""

from pathlib import Path

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("exports", "0027_opt_out_marks")]

    operations = [migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8"))]
