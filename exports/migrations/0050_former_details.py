"""Remember former phone numbers and postal addresses, and whether a contact's ID may have been someone else's.

Hash all contacts again, because a text with a label gains the keys of its number or email address.
"""

from pathlib import Path

from django.contrib.postgres.fields import ArrayField
from django.db import migrations, models

# Earlier names were not always kept, so any trace of other identifiers is a doubt. A deleted contact's last row of
# former identifiers is none, because the deletion wrote it.
FLAG_DOUBTFUL_CONTACTS = """
UPDATE contacts c SET may_be_reused = true
WHERE first_revision > 0 OR former_email_hashes <> '{}'
   OR id IN (SELECT contact_id FROM privacy_links WHERE last_revision IS NOT NULL)
   OR id IN (SELECT id FROM contacts, (SELECT source, hash FROM privacy_identifiers WHERE kind = 'name') learned
             WHERE source = id_hash AND hash IS DISTINCT FROM full_name_hash)
   OR (SELECT count(*) FROM former_identifiers WHERE contact_id = c.id) > (external_id IS NULL)::int
"""


class Migration(migrations.Migration):
    dependencies = [("exports", "0049_feeds_from_history")]

    operations = [
        migrations.AddField("contact", "former_phone_hashes", ArrayField(models.BigIntegerField(), db_default=[])),
        migrations.AddField("contact", "former_postal_hashes", ArrayField(models.BigIntegerField(), db_default=[])),
        migrations.AddField("contact", "may_be_reused", models.BooleanField(db_default=False)),
        migrations.AlterField(
            "privacylink",
            "basis",
            models.TextField(
                choices=[
                    ("Decided", "Decided"),
                    ("Id", "Id"),
                    ("OwnEmail", "OwnEmail"),
                    ("OnlyMatch", "OnlyMatch"),
                    ("Ambiguous", "Ambiguous"),
                    ("Near", "Near"),
                    ("Namesake", "Namesake"),
                    ("FormerEmail", "FormerEmail"),
                    ("FormerPhone", "FormerPhone"),
                    ("FormerAddress", "FormerAddress"),
                    ("NoStreet", "NoStreet"),
                    ("Mention", "Mention"),
                    ("UnlikelyNamesake", "UnlikelyNamesake"),
                    ("UnlikelyFormerEmail", "UnlikelyFormerEmail"),
                    ("UnlikelyFormerPhone", "UnlikelyFormerPhone"),
                    ("UnlikelyFormerAddress", "UnlikelyFormerAddress"),
                ],
                null=True,
            ),
        ),
        migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")),
        migrations.RunSQL(FLAG_DOUBTFUL_CONTACTS),
        migrations.RunSQL("UPDATE contact_stores SET hashed_revision = NULL"),
    ]
