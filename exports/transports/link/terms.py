"""The terms of a partner that collects its files with a link."""

import re
from typing import Annotated, Final, Literal

from pydantic import AfterValidator, Field

from exports.choices import TransportKind
from exports.contracts.base import Line
from exports.contracts.checks import is_email
from exports.contracts.connection import Collectors
from exports.transports.stored.terms import StoredTerms

MAX_ADDRESSES: Final = 5


def _split(text: str) -> tuple[str, ...]:
    return tuple(dict.fromkeys(re.findall(r"[^\s,;]+", text.lower())))


def _check_addresses(text: str) -> str:
    addresses = _split(text)
    if not 1 <= len(addresses) <= MAX_ADDRESSES or not all(map(is_email, addresses)):
        raise ValueError(f"Enter up to {MAX_ADDRESSES} email addresses, without names, and with commas between them.")
    return ", ".join(addresses)


class LinkTerms(StoredTerms):
    method = "with a link"

    kind: Literal[TransportKind.LINK] = TransportKind.LINK
    addresses: Annotated[Line, AfterValidator(_check_addresses)] = Field(title="Email addresses")
    """The people at the partner who may collect its files: up to five addresses, with commas between them."""
    link_days: int = Field(6, ge=1, le=30, title="Days for which a link works")
    """An export that is not collected by then is rejected. Let the link end before a schedule's next run."""

    @property
    def collectors(self) -> Collectors:
        return Collectors(_split(self.addresses), self.link_days)

    @property
    def account(self) -> str:
        """The addresses' domains. A new colleague at the partner is no new partner."""
        return ", ".join(sorted({address.rpartition("@")[2] for address in self.collectors.addresses}))

    @property
    def address(self) -> str:
        return self.addresses


TERMS: Final = LinkTerms
