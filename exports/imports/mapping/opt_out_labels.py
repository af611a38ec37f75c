"""Reads the label of a yes/no field: which value is an opt-out, and which purposes it covers.

All results are suggestions, which a user reviews in an import's mapping, on the field's page or in a contract.
"""

import re
from typing import Final

from exports.choices import OptOutValue
from exports.contacts.normalization import fold
from exports.imports.reading.aliases import simplify
from exports.purposes import MARKETING, Purpose, read_purposes

_CHANNEL: Final = (
    "(e?mail(ing)?s?|post(al)?|(tele)?phone|calls?|sms|texts?|fax(es)?|contact|solicit|share|trade"
    "|marketing|newsletters?|communications?|werbung|werbe)"
)
_NEUTRAL: Final = f"({_CHANNEL}|is|has|of|to|for|from|all|direct|bulk|double|gdpr|given|flag|status)*"
_REFUSAL: Final = (
    f"opt(ed)?out|unsubscribed?|deceased|abgemeldet|widerspruch|{_CHANNEL}(block|stop|sperre)"
    f"|(no|donot|dont|block|stop|suppress|keine)(allow|send)?(direct|bulk)?{_CHANNEL}"
)
_CONSENT: Final = (
    f"opt(ed)?in|consent(ed|s)?|subscribed|einwilligung|(accepts?|allows?|okto){_CHANNEL}|{_CHANNEL}permission"
)
# Salesforce appends `__c` to the name of a custom field.
_LABELS: Final = {
    OptOutValue.YES: re.compile(f"{_NEUTRAL}({_REFUSAL}){_NEUTRAL}c?"),
    OptOutValue.NO: re.compile(f"{_NEUTRAL}({_CONSENT}){_NEUTRAL}c?"),
}

_FORBIDS_MAIL: Final = re.compile(
    r"(^no|donot|dont|block|stop|suppress)(direct|postal)?(mail|post|contact|solicit)"
    r"|((?<!e)mail(ing)?|post(al)?)(opt(ed)?out|block|stop)|opt(ed)?out(direct|postal)?(mail|post)"
    r"|^opt(ed)?out$|deceased|badaddress|goneaway"
)
_ALLOWS_MAIL: Final = re.compile(r"((?<!e)mail(ing)?|post(al)?)(consent|optin)")

# Some systems run the words of a label together, as in "donotbulkemail". "Excludemail" must not be read that way.
_JOINED: Final = (
    "(is|has|do|not?|dont|ok|to|of|bulk|send|allow|accepts?|opt(ed)?(in|out)|consent|marketing|werbung|sperre)*"
)
_CHANNELS: Final = {
    re.compile(f"{_JOINED}({names}){_JOINED}"): purposes
    for names, purposes in {
        "post(al)?|letters?": {Purpose.POST},
        "mail(ing)?s?": {Purpose.POST, Purpose.EMAIL},
        "email(ing)?s?|e?newsletters?": {Purpose.EMAIL},
        "(tele)?phones?|telefon|call(ing|s)?": {Purpose.PHONE},
        "sms|text(ing|s)?|fax(es)?": {Purpose.PHONE, Purpose.OTHER_MARKETING},
    }.items()
}
_POST: Final = re.compile("mail|post|letter|print|paper|brief|courrier|correo")
_EXCLUSIVE: Final = re.compile(
    r"\b(only|solely|exclusively|just|except|but|unless|other than|apart from|besides|instead|prefer(s|red)?"
    r"|nur|ausser|ausschliesslich|seulement|uniquement|sauf|solo|alleen)\b"
)
"""A label such as "Email only" names one channel in order to forbid all others."""
_CONJUNCTION: Final = re.compile(r"[,/&+]|\b(?:and|n?or|und|oder|et|ou)\b")
_CAMEL_CASE: Final = re.compile(r"(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])")


def suggest_opt_out_value(label: str) -> OptOutValue | None:
    """Return the value to mark a field with, if all words of its label are known.

    The wrong value would let old consents undo newer withdrawals, and one word can reverse a label, as in "Consent
    revoked".
    """
    for value, pattern in _LABELS.items():
        if pattern.fullmatch(simplify(label)):
            return value
    return None


def suggest_postal_opt_out(label: str) -> OptOutValue | None:
    """Return the value that forbids letters, if a label reads like "Do not mail" or "Postal consent"."""
    if _FORBIDS_MAIL.search(simplify(label)):
        return OptOutValue.YES
    if mentions_postal_consent(label):
        # Taken for a consent, "Postal consent revoked" would select exactly those who must not get mail.
        return suggest_opt_out_value(label)
    return None


def mentions_postal_consent(label: str) -> bool:
    return _ALLOWS_MAIL.search(simplify(label)) is not None


def suggest_purposes(label: str) -> list[str]:
    """Return the channels that a label names, or all marketing if it is unclear, as "Do not call or write" is.

    Service is never suggested: nobody should lose their cover or pay by a guess.
    """
    text = fold(_CAMEL_CASE.sub(" ", label)).replace("_", " ")
    text = re.sub(r"\be\W?mail", "email", text)
    text = re.sub(r"(do ?not|direct|postal) ?mail", " post", text)
    alternatives = filter(None, (re.findall(r"[^\W\d]+", part) for part in _CONJUNCTION.split(text)))
    named = [_find_channels(words) for words in alternatives]
    if _EXCLUSIVE.search(text) or not named or not all(named):
        return read_purposes(MARKETING)
    return read_purposes(purpose for channels in named for purpose in channels)


def _find_channels(words: list[str]) -> set[Purpose]:
    """Return the purposes that the words name, or none if an unknown word may be about letters."""
    found: set[Purpose] = set()
    for word in words:
        named = [purposes for pattern, purposes in _CHANNELS.items() if pattern.fullmatch(word)]
        if not named and _POST.search(word):
            return set()
        found.update(*named)
    return found
