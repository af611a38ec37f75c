"""Keep the exceptions of exports apart from those of background jobs."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("exports", "0010_holds")]

    operations = [
        migrations.CreateModel(
            name="ExportProblem",
            fields=[
                (
                    "job",
                    models.OneToOneField(
                        "exports.exportjob",
                        models.DO_NOTHING,
                        primary_key=True,
                        serialize=False,
                        db_constraint=False,
                        related_name="+",
                    ),
                ),
                ("status", models.TextField()),
                ("attempt_count", models.IntegerField()),
                ("error_type", models.TextField()),
            ],
            options={"db_table": "export_problems", "default_permissions": ()},
        ),
        # An exception that persists is recorded again within two minutes.
        migrations.RunSQL("DELETE FROM background_jobs WHERE name ^@ 'export:' OR name = 'exports.check_broker'"),
    ]
