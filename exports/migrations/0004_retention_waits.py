"""Keep retention from running while exports are frozen, or before the database has been checked for a rewind."""

from pathlib import Path

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("exports", "0003_forget_deleted_contacts")]

    operations = [migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8"))]
