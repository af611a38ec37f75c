"""The oracle's model of a company's contacts, and of the rows that a contract allows. Imports no product code."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from hashlib import sha256

Values = dict[str, str]
"""A contact's values by field key, as the CRM spells them."""
Row = dict[str, str]
"""A line of a file: cells by column header."""

IDS = tuple(f"crm-{letter}" for letter in "abcdef")
# Each table maps a spelling to its normalized value, which is empty if the spelling is empty or invalid.
EMAILS = {
    "ann@example.org": "ann@example.org",
    "n/a": "",
    "ANN@Example.org": "ann@example.org",
    "bob@example.org": "bob@example.org",
    "cy@example.org": "cy@example.org",
    "dee@example.org": "dee@example.org",
    "-": "",
    "": "",
}
PHONES = {"+49 30 1234567": "+49301234567", "+33 1 23 45 67 89": "+33123456789", "unknown": "", "": ""}
COUNTRIES = {"DE": "DE", "Germany": "DE", "FR": "FR", "Atlantis": "", "": ""}
NOTES = ("", "called twice", 'said "Grüße"; left, then\nreturned')
IDENTIFIERS = ("id", "email", "hash", "phone")
"""Headers of the columns that identify a person."""


@dataclass(frozen=True)
class Terms:
    """The model's contract terms. `key` and `has_removals` apply to deltas only."""

    key: str = "id"
    other_columns: tuple[str, ...] = ("email", "notes")
    brand: str = "acme"
    """The text of a constant column."""
    country: str = ""
    """The country filter, such as "DE" or "not DE". Empty if there is no filter."""
    is_delta: bool = False
    has_removals: bool = True
    file_name: str = "people-{key}.csv"
    reports_rejections: bool = True
    account: int = 0
    folder: str = "in"
    delimiter: str = ","
    encoding: str = "utf-8"
    line_end: str = "lf"
    has_header: bool = True
    quotes_all: bool = False
    packaging: str = "none"

    @property
    def columns(self) -> list[str]:
        """The headers, in file order."""
        marker = ["change"] if self.is_delta and self.has_removals else []
        return list(dict.fromkeys([self.key, *self.other_columns, "brand", *marker]))

    @property
    def has_unique_names(self) -> bool:
        """Whether a file name identifies one delivery."""
        return "{key}" in self.file_name or "{n" in self.file_name

    @property
    def may_reject(self) -> bool:
        """Whether the partner can reject a file, which requires unique file names."""
        return self.reports_rejections and self.has_unique_names

    def matches(self, values: Values) -> bool:
        """Apply the filter, which fails closed for empty and invalid values."""
        country = COUNTRIES[values["country"]]
        if self.country.startswith("not "):
            return country not in ("", self.country.removeprefix("not "))
        return self.country in ("", country)

    def write_row(self, person: str, values: Values) -> Row:
        """Return a contact's row, without the change marker."""
        address = EMAILS[values["email"]]
        cells = {
            "id": person,
            "email": values["email"],
            "hash": address and sha256(address.encode()).hexdigest(),
            "phone": PHONES[values["phone"]],
            "notes": values["notes"],
            "brand": self.brand,
        }
        return {header: cells[header] for header in self.columns if header != "change"}


@dataclass(eq=False)
class Request:
    """An active privacy request, with its confirmed contacts and permanently suppressed email addresses."""

    people: set[str]
    addresses: set[str]
    is_erasure: bool


class Company:
    """The contacts and privacy requests of one tenant."""

    def __init__(self) -> None:
        self.contacts: dict[str, Values] = {}
        self.known_addresses: dict[str, set[str]] = {}
        """Current and former addresses of everyone who was ever imported, in order of first import."""
        self.requests: list[Request] = []
        self.ever_erased: set[str] = set()

    def import_contacts(self, rows: Mapping[str, Values], *, is_full: bool) -> None:
        """Apply an import, which skips erased people."""
        erasures = [each for each in self.requests if each.is_erasure]
        for person, values in sorted(rows.items()):
            address = EMAILS[values["email"]]
            is_new = person not in self.contacts
            if not any(person in each.people or (is_new and address in each.addresses) for each in erasures):
                self.contacts[person] = values
                self.known_addresses.setdefault(person, set()).update({address} - {""})
        if is_full:
            self.delete(self.contacts.keys() - rows.keys())

    def delete(self, people: Iterable[str]) -> None:
        """Delete the contacts that exist."""
        for person in people:
            self.contacts.pop(person, None)

    def get_addresses(self, people: Iterable[str]) -> set[str]:
        """Return the valid addresses that these contacts have now."""
        return {EMAILS[self.contacts[person]["email"]] for person in people if person in self.contacts} - {""}

    def search(self, text: str) -> set[str]:
        """Return the contacts that match an ID or email address, including by shared or former addresses."""
        addresses = {EMAILS[text]} if text in EMAILS else self.get_addresses([text])
        return {person for person, known in self.known_addresses.items() if person == text or known & addresses}

    def suppress(self, text: str, confirmed: set[str], *, is_erasure: bool) -> Request:
        """Record a request for an ID or address and for the confirmed contacts."""
        addresses = (self.get_addresses(confirmed) | {EMAILS.get(text, "")}) - {""}
        request = Request(confirmed | ({text} & set(IDS)), addresses, is_erasure)
        self.requests.append(request)
        if is_erasure:
            self.delete(confirmed)
            self.ever_erased |= confirmed
        return request

    def is_suppressed(self, person: str) -> bool:
        """Whether a privacy request covers a contact, directly or through its email address."""
        own = self.get_addresses([person])
        return any(
            person in each.people or own & (each.addresses | self.get_addresses(each.people)) for each in self.requests
        )

    def select(self, terms: Terms) -> dict[str, Row]:
        """Return the rows that a partner should hold, by person. A delta has one row for each non-empty key."""
        rows: dict[str, Row] = {}
        for person in self.known_addresses:
            if person in self.contacts and terms.matches(self.contacts[person]) and not self.is_suppressed(person):
                row = terms.write_row(person, self.contacts[person])
                if not terms.is_delta or row[terms.key] not in ("", *(each[terms.key] for each in rows.values())):
                    rows[person] = row
        return rows

    def count_matching(self, terms: Terms) -> int:
        """Count the selected contacts, including those that a delta leaves out."""
        return sum(terms.matches(values) and not self.is_suppressed(who) for who, values in self.contacts.items())
