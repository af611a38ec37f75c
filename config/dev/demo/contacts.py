"""Generates fictitious contacts that have addresses and consent fields.

The same tenant always gets the same contacts.
"""

import random
import unicodedata
from collections.abc import Iterator
from datetime import date, timedelta
from typing import Final

CONSENT_FIELDS: Final = {"postal_consent": "Postal consent", "email_consent": "Email consent"}

_GIVEN_NAMES: Final = ("Anna", "Jonas", "Leyla", "Felix", "Ingrid", "Mateo", "Sophie", "Jürgen", "Mia", "Emre", "Clara")
_FAMILY_NAMES: Final = ("Müller", "Schmidt", "Kaya", "Larsson", "Weber", "Novak", "Huber", "Rossi", "Becker", "Krüger")
_STREETS: Final = ("Hauptstraße", "Lindenallee", "Am Markt", "Gartenweg", "Bahnhofstraße", "Schulgasse", "Uferring")
_COMPANIES: Final = ("", "", "", "Weiß & Söhne", "Elbwerk GmbH", "Alpenblick AG")
_CITIES: Final = (
    ("10115", "Berlin", "DE", "+49 30 2312"),
    ("20095", "Hamburg", "DE", "+49 40 6696"),
    ("80331", "München", "DE", "+49 89 9999"),
    ("01067", "Dresden", "DE", "+49 351 555"),
    ("1010", "Wien", "AT", "+43 1 555"),
    ("8001", "Zürich", "CH", "+41 44 555"),
)
_EDGE_CASES: Final = (
    {"given_name": "Seán", "family_name": "O'Brien", "company": "Comma, Inc."},
    {"given_name": "محمد", "family_name": "الفاسي", "notes": "called twice\nwill call back"},
    {"given_name": "Łukasz", "family_name": 'von "Tann"', "company": "Semi;colon Ltd"},
    {"given_name": "美咲", "family_name": "李", "company": "🚀 Raketen AG", "notes": "=1+1 is no formula"},
    {"given_name": "שרה", "family_name": "כהן", "company": "Tab\tWorks"},
)
"""Sample values that are easy to export incorrectly: quotes, separators, line breaks, right-to-left text and emoji."""
_EDGE_CASE_INTERVAL: Final = 20


def make_contacts(tenant_slug: str, count: int) -> Iterator[dict[str, str]]:
    rng = random.Random(tenant_slug)  # noqa: S311 - sample data
    for number in range(1, count + 1):
        given_name = rng.choice(_GIVEN_NAMES)
        family_name = rng.choice(_FAMILY_NAMES)
        postal_code, city, country, phone_prefix = rng.choice(_CITIES)
        mailbox = unicodedata.normalize("NFKD", f"{given_name}.{family_name}").encode("ascii", "ignore").decode()
        row = {
            "external_id": f"{tenant_slug}-{number:06}",
            "email": f"{mailbox.lower()}{number}@{tenant_slug}.example",
            "given_name": given_name,
            "family_name": family_name,
            "phone": f"{phone_prefix}{number % 10_000:04}",
            "company": rng.choice(_COMPANIES),
            "street": f"{rng.choice(_STREETS)} {rng.randint(1, 120)}",
            "postal_code": postal_code,
            "city": city,
            "country": country,
            "birthday": str(date(1950, 1, 1) + timedelta(days=rng.randrange(20_000))),
            "postal_consent": rng.choice(("yes", "yes", "yes", "no")),
            "email_consent": rng.choice(("yes", "yes", "no")),
            "notes": "",
        }
        if number % _EDGE_CASE_INTERVAL == 0:
            row |= rng.choice(_EDGE_CASES)
        yield row
