"""Earlier code must refuse to start, because it cannot read a feed's optional columns."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("exports", "0055_parallel_builds")]
