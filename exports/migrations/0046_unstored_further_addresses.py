"""Stop taking a second address from a further email field, such as an assistant's, for the contact's own."""

from django.db import migrations

# Only the hash of such an address is stored, which does not show its field. So no address counts as the contact's own
# until it is hashed again, which restores those in its ID and its built-in email field.
DOUBT_UNSTORED_ADDRESSES = """
WITH doubted AS (
    UPDATE contacts SET other_email_hashes = email_hashes
    WHERE external_id IS NOT NULL AND cardinality(email_hashes) > 1 AND EXISTS (
        SELECT FROM contact_fields f
        WHERE f.tenant_id = contacts.tenant_id AND f.type = 'email' AND f.position > 1)
    RETURNING tenant_id
)
UPDATE contact_stores SET hashed_revision = NULL WHERE tenant_id IN (SELECT tenant_id FROM doubted)
"""


class Migration(migrations.Migration):
    dependencies = [("exports", "0045_sync_purposes")]

    operations = [migrations.RunSQL(DOUBT_UNSTORED_ADDRESSES)]
