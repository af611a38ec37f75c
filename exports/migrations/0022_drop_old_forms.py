"""Drop what served only data from before release 1.3. `refuse_older_data.sql` has checked that nothing needs it."""

from pathlib import Path

from django.db import migrations, models

UPDATE_LOOKUPS = """
UPDATE contact_lookups SET hashes = exports_lookup_hashes(contacts)
FROM contacts WHERE contacts.id = contact_id AND name_hash IS NOT NULL AND postal_hash IS NOT NULL
"""
TIME_SOURCES = (
    ("modification", "Its modification time"),
    ("name", "Its name"),
    ("fetch", "When it was fetched"),
    ("earlier_version", "The file that it repairs or repeats"),
)


class Migration(migrations.Migration):
    dependencies = [("exports", "0001_baseline")]

    operations = [
        migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")),
        migrations.RunSQL(UPDATE_LOOKUPS),
        migrations.RemoveField("contact", "name_hash"),
        migrations.RemoveField("contact", "postal_hash"),
        migrations.RemoveField("contactstore", "has_legacy_hashes"),
        migrations.RemoveField("identifierlist", "has_broad_entries"),
        migrations.RemoveField("identifierlist", "has_unstandardized_entries"),
        migrations.RemoveConstraint("hold", "uq_holds_automatic"),
        migrations.AddConstraint(
            "hold",
            models.UniqueConstraint(
                condition=models.Q(cause__in=["Full", "Refused", "Unreachable"], ended_at=None),
                fields=("destination", "cause"),
                name="uq_holds_automatic",
            ),
        ),
        migrations.AlterField("syncfile", "time_source", models.TextField(choices=TIME_SOURCES)),
        migrations.RunSQL("UPDATE sync_files SET time_source = '' WHERE time_source = 'upgrade'"),
    ]
