"""Store whose each field is. Contacts get the marks of other people's values when they are hashed again.

The words are a copy of those in `exports.contacts.ownership`, which may change.
"""

import re
import unicodedata

from django.apps.registry import Apps
from django.db import migrations, models
from django.db.backends.base.schema import BaseDatabaseSchemaEditor

PERSON = re.compile(
    r"\b(spous\w*|husband|wife|guardian|kin|assistant|emergency contact|ehe(partner|gatt|frau|mann)\w*"
    r"|notfallkontakt\w*|conjointe?|epou(x|se)|conyuge|espos[oa]|coniuge|echtgeno\w*|noodcontact\w*|conjuge)\b"
)
MAYBE_PERSON = re.compile(
    r"partner(in)?s?|parents?|mother|father|child(ren)?|son|daughter|sibling|relative|nok|carer|caregiver|emergency|ice"
    r"|asst|secretary|manager|supervisor|referrer|referee|referred|(eltern|mutter|vater)(teil|name|telefon|handy)?"
    r"|erziehungs\w*|notfall\w*|assisten\w*|sekret\w*|mere|pere|tuteur|urgence|pareja|madre|padre|tutore?|emergencia"
    r"|asistente|genitore|emergenza|ouders?|moeder|vader|noodnummer"
)
DETAIL = re.compile(
    r"s|c|of|by|in|case|the|de|du|del|d|contact\w*|account|first|last|full|given|family|(sur|vor|nach)?names?|e|e?mail"
    r"|address|tel|(tele)?phone|mobile|cell|number|no|birth\w*|date|dob|relationship|nom|prenom|nombre|nome|naam"
)

# A deleted contact has no values to hash, so any number or further address of it may be a spouse's. 4 is the bit of
# `mark_someone_elses()`. A confirmed one is exempt, because imports must still recognize an erased person's number.
MARK_DELETED_CONTACTS = """
WITH marked AS (
    UPDATE contacts c SET mention_hashes = mention_hashes || ARRAY(
        SELECT unnest(phone_hashes) # 4 WHERE 'phone' = ANY (types)
        UNION SELECT unnest(other_email_hashes) # 4 WHERE 'email' = ANY (types))
    FROM (SELECT tenant_id, array_agg(type::text) AS types FROM contact_fields
          WHERE is_someone_elses AND type IN ('phone', 'email') GROUP BY tenant_id) field
    WHERE c.tenant_id = field.tenant_id AND external_id IS NULL
      AND NOT EXISTS (SELECT FROM privacy_links WHERE contact_id = c.id AND state = 'Confirmed')
    RETURNING id, exports_lookup_hashes(c) AS hashes)
UPDATE contact_lookups SET hashes = marked.hashes FROM marked WHERE contact_id = marked.id
"""


def names_someone_else(label: str, field_type: str) -> bool:
    letters = unicodedata.normalize("NFKD", re.sub(r"(?<=[a-z])(?=[A-Z])", " ", label).casefold())
    words = re.findall(r"[^\W\d_]+", "".join(char for char in letters if not unicodedata.combining(char)))
    if PERSON.search(" ".join(words)):
        return field_type != "boolean"
    other_words = [word for word in words if not MAYBE_PERSON.fullmatch(word)]
    is_detail = field_type in {"text", "date"} and all(map(DETAIL.fullmatch, other_words))
    return other_words != words and (is_detail or field_type in {"email", "phone"})


def mark_fields(apps: Apps, _schema_editor: BaseDatabaseSchemaEditor) -> None:
    fields = apps.get_model("exports", "ContactField").objects
    marked = [field.id for field in fields.filter(role="") if names_someone_else(field.label, field.type)]
    fields.filter(id__in=marked).update(is_someone_elses=True)


class Migration(migrations.Migration):
    dependencies = [("exports", "0050_former_details")]

    operations = [
        migrations.AddField("contactfield", "is_someone_elses", models.BooleanField(db_default=False, default=False)),
        migrations.RunPython(mark_fields),
        migrations.RunSQL(MARK_DELETED_CONTACTS),
    ]
