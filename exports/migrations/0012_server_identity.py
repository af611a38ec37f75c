"""Gives two fields names that suit every transport. Their columns are unchanged."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("exports", "0011_manual_holds")]

    operations = [
        migrations.AlterField(
            model_name="hold",
            name="has_new_host_key",
            field=models.BooleanField(db_column="has_new_host_key", db_default=False, default=False, editable=False),
        ),
        migrations.RenameField(model_name="hold", old_name="has_new_host_key", new_name="has_new_identity"),
        migrations.AlterField(
            model_name="contractdraft",
            name="offered_host_key",
            field=models.TextField(db_column="offered_host_key", default=""),
        ),
        migrations.RenameField(model_name="contractdraft", old_name="offered_host_key", new_name="offered_identity"),
    ]
