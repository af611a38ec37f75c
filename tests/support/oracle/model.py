"""A reference model of a company's contacts and of the rows that may be exported under a contract.

The model imports no application code.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from hashlib import sha256

Values = dict[str, str]
"""A contact's raw CRM values, keyed by field."""
Row = dict[str, str]
"""One row of an exported file, as a mapping from column header to cell value."""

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
    """A simplified partner contract for the reference model.

    `key` is the name of the column that identifies each contact in a delta file. If `has_removals` is true,
    delta files also list the contacts that the partner must remove.
    """

    key: str = "id"
    other_columns: tuple[str, ...] = ("email", "notes")
    brand: str = "acme"
    """The constant value of the `brand` column in every exported row."""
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
        """The column headers of the exported file, in order."""
        marker = ["change"] if self.is_delta and self.has_removals else []
        return list(dict.fromkeys([self.key, *self.other_columns, "brand", *marker]))

    @property
    def has_unique_names(self) -> bool:
        """Whether the contract's file name pattern gives every delivery a different name."""
        return "{key}" in self.file_name or "{n" in self.file_name

    @property
    def may_reject(self) -> bool:
        """Whether the partner can report a rejected file. This is possible only if file names are unique."""
        return self.reports_rejections and self.has_unique_names

    def matches(self, values: Values) -> bool:
        """Return whether a contact passes the contract's country filter.

        A contact with an empty or invalid country passes only if the contract has no filter.
        """
        country = COUNTRIES[values["country"]]
        if self.country.startswith("not "):
            return country not in ("", self.country.removeprefix("not "))
        return self.country in ("", country)

    def write_row(self, person: str, values: Values) -> Row:
        """Return the row that an exported file should contain for a contact, without the `change` column."""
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
    """An active privacy request in the reference model, with the contacts and email addresses that it covers."""

    people: set[str]
    addresses: set[str]
    is_erasure: bool


class TenantModel:
    """An in-memory model of one tenant's contacts and privacy requests."""

    def __init__(self) -> None:
        self.contacts: dict[str, Values] = {}
        self.known_addresses: dict[str, set[str]] = {}
        """The current and former email addresses of every contact that was ever imported.

        The contacts are ordered by their first import.
        """
        self.requests: list[Request] = []
        self.ever_erased: set[str] = set()

    def import_contacts(self, rows: Mapping[str, Values], *, is_full: bool) -> None:
        """Import contacts into the reference model, skipping people whose data was erased."""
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
        """Delete the given contacts from the reference model, ignoring unknown IDs."""
        for person in people:
            self.contacts.pop(person, None)

    def get_addresses(self, people: Iterable[str]) -> set[str]:
        """Return the current, valid email addresses of the given contacts."""
        return {EMAILS[self.contacts[person]["email"]] for person in people if person in self.contacts} - {""}

    def search(self, text: str) -> set[str]:
        """Return the contacts that match `text`, which is a contact ID or an email address.

        An address matches every contact that has ever used it. An ID matches the contact with that ID, plus
        all matches for that contact's current address.
        """
        addresses = {EMAILS[text]} if text in EMAILS else self.get_addresses([text])
        return {person for person, known in self.known_addresses.items() if person == text or known & addresses}

    def suppress(self, text: str, confirmed: set[str], *, is_erasure: bool) -> Request:
        """Record a privacy request in the reference model.

        The request covers the contact ID or email address in `text`, and the contact IDs in `confirmed`.
        """
        addresses = (self.get_addresses(confirmed) | {EMAILS.get(text, "")}) - {""}
        request = Request(confirmed | ({text} & set(IDS)), addresses, is_erasure)
        self.requests.append(request)
        if is_erasure:
            self.delete(confirmed)
            self.ever_erased |= confirmed
        return request

    def is_suppressed(self, person: str) -> bool:
        """Return whether any privacy request covers the given contact, by contact ID or by email address."""
        own = self.get_addresses([person])
        return any(
            person in each.people or own & (each.addresses | self.get_addresses(each.people)) for each in self.requests
        )

    def select(self, terms: Terms) -> dict[str, Row]:
        """Return the rows that a partner should have, keyed by contact ID.

        If the partner receives delta files, omit each row whose key is empty or repeats an earlier key.
        """
        rows: dict[str, Row] = {}
        for person in self.known_addresses:
            if person in self.contacts and terms.matches(self.contacts[person]) and not self.is_suppressed(person):
                row = terms.write_row(person, self.contacts[person])
                if not terms.is_delta or row[terms.key] not in ("", *(each[terms.key] for each in rows.values())):
                    rows[person] = row
        return rows

    def count_matching(self, terms: Terms) -> int:
        """Count the contacts that match the contract's filters and are not suppressed."""
        return sum(terms.matches(values) and not self.is_suppressed(who) for who, values in self.contacts.items())
