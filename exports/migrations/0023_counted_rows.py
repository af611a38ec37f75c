from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("exports", "0022_drop_old_forms")]

    operations = [
        migrations.AddField(model_name="creationrequest", name="counted_rows", field=models.BigIntegerField(null=True)),
    ]
