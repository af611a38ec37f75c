"""Changes no table. It keeps release 1.2, which cannot read version 3 of contracts and selections, from starting."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = (("exports", "0020_long_history"),)
