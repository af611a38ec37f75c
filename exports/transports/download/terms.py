"""The terms of a partner whose files are downloaded and passed on by hand."""

from typing import Final, Literal

from exports.choices import TransportKind
from exports.transports.stored.terms import StoredTerms


class DownloadTerms(StoredTerms):
    method = "for download"

    kind: Literal[TransportKind.DOWNLOAD] = TransportKind.DOWNLOAD


TERMS: Final = DownloadTerms
