"""Give purposes to contracts, privacy requests, notices and opt-out fields.

Stored requests and notices cover all purposes, and stored contracts have none, so no file changes.
"""

import re
import unicodedata
from functools import partial
from pathlib import Path

from django.apps.registry import Apps
from django.contrib.postgres.fields import ArrayField
from django.db import migrations, models
from django.db.backends.base.schema import BaseDatabaseSchemaEditor

MARKETING = POST, EMAIL, PHONE, OTHER = ["marketing_post", "marketing_email", "marketing_phone", "marketing_other"]
ALL = [*MARKETING, "service"]

# A frozen copy of `exports.imports.opt_out_labels.suggest_purposes`.
JOINED = "(is|has|do|not?|dont|ok|to|of|bulk|send|allow|accepts?|opt(ed)?(in|out)|consent|marketing|werbung|sperre)*"
CHANNELS = {
    "post(al)?|letters?": {POST},
    "mail(ing)?s?": {POST, EMAIL},
    "email(ing)?s?|e?newsletters?": {EMAIL},
    "(tele)?phones?|telefon|call(ing|s)?": {PHONE},
    "sms|text(ing|s)?|fax(es)?": {PHONE, OTHER},
}
EXCLUSIVE = (
    r"\b(only|solely|exclusively|just|except|but|unless|other than|apart from|besides|instead|prefer(s|red)?"
    r"|nur|ausser|ausschliesslich|seulement|uniquement|sauf|solo|alleen)\b"
)


def find_channels(words: list[str]) -> set[str]:
    found: set[str] = set()
    for word in words:
        named = [purposes for names, purposes in CHANNELS.items() if re.fullmatch(f"{JOINED}({names}){JOINED}", word)]
        if not named and re.search("mail|post|letter|print|paper|brief|courrier|correo", word):
            return set()
        found.update(*named)
    return found


def suggest_purposes(label: str) -> list[str]:
    text = re.sub(r"(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|_", " ", label).casefold()
    text = "".join(letter for letter in unicodedata.normalize("NFKD", text) if not unicodedata.combining(letter))
    text = re.sub(r"(do ?not|direct|postal) ?mail", " post", re.sub(r"\be\W?mail", "email", text))
    alternatives = [re.findall(r"[^\W\d]+", part) for part in re.split(r"[,/&+]|\b(?:and|n?or|und|oder|et|ou)\b", text)]
    named = [find_channels(words) for words in alternatives if words]
    if re.search(EXCLUSIVE, text) or not named or not all(named):
        return MARKETING
    return [purpose for purpose in MARKETING if any(purpose in channels for channels in named)]


def cover_marked_fields(apps: Apps, _schema_editor: BaseDatabaseSchemaEditor) -> None:
    for field in apps.get_model("exports", "ContactField").objects.exclude(opt_out_value=""):
        field.opt_out_purposes = suggest_purposes(field.label)
        field.save(update_fields=["opt_out_purposes"])


class Migration(migrations.Migration):
    dependencies = [("exports", "0041_problem_kinds_and_host_keys")]

    operations = [
        migrations.AddField(
            "destinationcontract", "purposes", ArrayField(models.TextField(), db_default=[], default=list)
        ),
        migrations.AddField(
            "privacyrequest", "purposes", ArrayField(models.TextField(), db_default=ALL, default=partial(list, ALL))
        ),
        migrations.AddField("privacyrequest", "entered_purposes", ArrayField(models.TextField(), null=True)),
        migrations.AddField("privacyrequest", "widened_at", models.DateTimeField(null=True)),
        migrations.AddConstraint(
            "privacyrequest",
            models.CheckConstraint(
                condition=models.Q(purposes__contained_by=ALL, purposes__len__range=(1, 5))
                & (models.Q(kind="Objection") | models.Q(purposes__contains=ALL)),
                name="ck_privacy_requests_purposes",
            ),
        ),
        migrations.AddField("privacynotice", "purposes", ArrayField(models.TextField(), db_default=ALL)),
        migrations.AddField(
            "contactfield", "opt_out_purposes", ArrayField(models.TextField(), blank=True, db_default=[], default=list)
        ),
        migrations.RunPython(cover_marked_fields),
        migrations.AddConstraint(
            "contactfield",
            models.CheckConstraint(
                condition=models.Q(opt_out_value="", opt_out_purposes=[])
                | ~models.Q(opt_out_value="") & ~models.Q(opt_out_purposes=[]),
                name="ck_contact_fields_opt_out_purposes",
            ),
        ),
        migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")),
    ]
