"""Keep what was entered for a bulk action, so that its form can show it again."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("exports", "0034_event_subjects")]

    operations = [migrations.AddField(model_name="bulkaction", name="form_values", field=models.JSONField(null=True))]
