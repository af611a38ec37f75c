"""Moves the indexes of hashes and search terms to a table of their own. No row of `contacts` is rewritten."""

from pathlib import Path

from django.contrib.postgres.fields import ArrayField
from django.contrib.postgres.indexes import GinIndex
from django.contrib.postgres.search import SearchVectorField
from django.db import migrations, models

COPY_LOOKUPS = """
INSERT INTO contact_lookups (contact_id, hashes, search_terms)
SELECT id, exports_lookup_hashes(contacts), search_terms FROM contacts
"""


class Migration(migrations.Migration):
    dependencies = (("exports", "0013_preview_events"),)

    operations = (
        migrations.CreateModel(
            name="ContactLookup",
            fields=[
                (
                    "contact",
                    models.OneToOneField(
                        "exports.contact",
                        models.DO_NOTHING,
                        primary_key=True,
                        serialize=False,
                        db_constraint=False,
                        related_name="lookup",
                    ),
                ),
                ("hashes", ArrayField(models.BigIntegerField())),
                ("search_terms", SearchVectorField(null=True)),
            ],
            options={"db_table": "contact_lookups", "default_permissions": ()},
        ),
        migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")),
        migrations.RunSQL(COPY_LOOKUPS),
        migrations.AddIndex(
            "contactlookup", GinIndex(fields=("hashes",), name="ix_x_contact_lookups_hashes", fastupdate=False)
        ),
        migrations.AddIndex("contactlookup", GinIndex(fields=("search_terms",), name="ix_x_contact_lookups_search")),
        migrations.RemoveIndex("contact", "ix_x_contacts_identifiers"),
        migrations.RemoveIndex("contact", "ix_x_contacts_search"),
        migrations.RemoveField("contact", "search_terms"),
        migrations.AddField("contact", "keys_digest", models.BigIntegerField(null=True)),
    )
