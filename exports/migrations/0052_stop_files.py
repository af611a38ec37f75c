"""Stop files and the terms for campaigns, which the previous release cannot read."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("exports", "0051_whose_fields")]

    operations = []
