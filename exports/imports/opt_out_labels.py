"""Suggests from a yes/no column's label which of its values is an opt-out. A user reviews that in the mapping.

The wrong value would let old consents undo newer withdrawals, and one word can reverse a label, as in "Consent
revoked". So a label gets a suggestion only if all of its words are known.
"""

import re
from typing import Final

from exports.choices import OptOutValue
from exports.imports.reading.aliases import simplify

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


def suggest_opt_out_value(label: str) -> OptOutValue | None:
    for value, pattern in _LABELS.items():
        if pattern.fullmatch(simplify(label)):
            return value
    return None
