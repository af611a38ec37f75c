"""Adds the permission with which operators replace an export that is proved unsent."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("exports", "0014_contact_lookups")]

    operations = [
        migrations.AlterModelOptions(
            name="exportjob",
            options={
                "default_permissions": ("add", "view"),
                "permissions": (
                    ("cancel_exportjob", "Can cancel an export"),
                    ("change_terms_exportjob", "Can move a queued export to another destination"),
                    ("replace_exportjob", "Can replace an export"),
                    ("replace_unsent_exportjob", "Can replace an export that is proved unsent"),
                    ("reconcile_exportjob", "Can reconcile an unknown outcome"),
                    ("correct_exportjob", "Can correct a recorded outcome"),
                    ("dismiss_exportjob", "Can dismiss a failed export"),
                    ("download_exportjob", "Can start a download export and download its file"),
                ),
                "verbose_name": "export",
            },
        ),
    ]
