"""Contracts, drafts and selections can say that they are stop files, which the previous release cannot read."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("exports", "0051_whose_fields")]

    operations = []
