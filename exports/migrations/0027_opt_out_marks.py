"""Let a yes/no field hold an opt-out. No existing field is marked, because the wrong value would do harm."""

from django.contrib.postgres.fields import ArrayField
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("exports", "0026_stall_causes")]

    operations = [
        migrations.AddField(
            model_name="contactfield",
            name="opt_out_value",
            field=models.CharField(
                blank=True,
                choices=[("true", "“Yes” means opt-out"), ("false", "“No” means opt-out")],
                db_default="",
                default="",
                max_length=5,
            ),
        ),
        migrations.AddConstraint(
            model_name="contactfield",
            constraint=models.CheckConstraint(
                condition=models.Q(opt_out_value="") | models.Q(type="boolean", opt_out_value__in=("true", "false")),
                name="ck_contact_fields_opt_out_value",
            ),
        ),
        migrations.AddField(
            model_name="contactimport", name="late_opt_outs", field=models.IntegerField(db_default=0, default=0)
        ),
        migrations.AddField(
            model_name="contactimport",
            name="late_opt_out_numbers",
            field=ArrayField(models.BigIntegerField(), db_default=[], default=list),
        ),
    ]
