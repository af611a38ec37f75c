"""Let retention read each bitmap once, index the latest imports, and leave the setting `jit` to the roles."""

from pathlib import Path

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("exports", "0019_newest_data")]

    operations = [
        migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")),
        migrations.AddIndex("contactimport", models.Index(fields=["created_at"], name="ix_x_contact_imports_recent")),
    ]
