"""Reads the label of a yes/no field: which value is an opt-out, and which purposes it covers.

An import marks a refusal without asking anyone, so only plain labels belong here. `refusal_hints` finds the others.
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
_NAMESPACE: Final = re.compile(r"^(hs_|[a-z][a-z0-9]*(_[a-z0-9]+)?__(?=.+__c$))")
"""The prefix of a property of HubSpot, or of a field of a Salesforce package."""
_FILLER: Final = re.compile(f"(?P<channel>{_CHANNEL})(by|via)(?={_CHANNEL})")
"""Elsewhere these words say who refused or how, as in "Unsubscribed by" and "Opted out by phone"."""
_OTHER_NO: Final = re.compile(r"(?<![a-z])no ?[.:#°]|^[\W_]*no[\W_]*((tele)?phone|fax)[\W_]*$|has[\W_]?no(?!t)")
"""A "no" that may stand for "number", or say that something is missing."""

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
CAMEL_CASE: Final = re.compile(r"(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])")


def suggest_opt_out_value(label: str) -> OptOutValue | None:
    """Return the value to mark a field with, if all words of its label are known.

    The wrong value would let old consents undo newer withdrawals, and one word can reverse a label, as in "Consent
    revoked".
    """
    # Folding would turn "Nº" and "№" into a plain "no".
    text = _NAMESPACE.sub("", fold(label.replace("º", "o.").replace("№", "no.")).strip())
    if _OTHER_NO.search(text):
        return None
    # Any other information may be a missing one, as in "No contact information".
    text = simplify(text).replace("marketinginformation", "marketing")
    text = _FILLER.sub(r"\g<channel>", text)
    for value, pattern in _LABELS.items():
        if pattern.fullmatch(text):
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
    text = fold(CAMEL_CASE.sub(" ", label)).replace("_", " ")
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
