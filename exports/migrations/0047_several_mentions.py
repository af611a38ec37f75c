"""Hash all contacts again, because a text field with several addresses or numbers gains their keys."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("exports", "0046_unstored_further_addresses")]

    operations = [migrations.RunSQL("UPDATE contact_stores SET hashed_revision = NULL")]
