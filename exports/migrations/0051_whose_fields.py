"""Store whose each field is. Contacts get the marks of other people's values when they are hashed again."""

from django.apps.registry import Apps
from django.db import migrations, models
from django.db.backends.base.schema import BaseDatabaseSchemaEditor

from exports.contacts.ownership import names_someone_else


def mark_fields(apps: Apps, _schema_editor: BaseDatabaseSchemaEditor) -> None:
    fields = apps.get_model("exports", "ContactField").objects
    marked = [field.id for field in fields.filter(role="") if names_someone_else(field.label, field.type)]
    fields.filter(id__in=marked).update(is_someone_elses=True)


class Migration(migrations.Migration):
    dependencies = [("exports", "0050_former_details")]

    operations = [
        migrations.AddField("contactfield", "is_someone_elses", models.BooleanField(db_default=False, default=False)),
        migrations.RunPython(mark_fields),
    ]
