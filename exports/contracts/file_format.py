"""Contract terms that define a file's name, CSV dialect and packaging."""

import re
from collections.abc import Iterator
from enum import StrEnum
from typing import Annotated, Final, NamedTuple

from pydantic import AfterValidator, Field

from exports.contracts import checks
from exports.contracts.base import Applies, Line, Terms
from exports.contracts.pgp import check_keys
from exports.contracts.records import check_record

Record = Annotated[Line, AfterValidator(check_record)]


class Delimiter(StrEnum):
    COMMA = ","
    SEMICOLON = ";"
    TAB = "\t"
    PIPE = "|"


class Encoding(StrEnum):
    """The character encoding; `utf-8-sig` begins with a byte order mark."""

    UTF_8 = "utf-8"
    UTF_8_SIG = "utf-8-sig"
    LATIN_1 = "latin-1"
    WINDOWS_1252 = "windows-1252"
    ASCII = "ascii"

    @property
    def is_utf_8(self) -> bool:
        return self in {Encoding.UTF_8, Encoding.UTF_8_SIG}


class LineEnd(StrEnum):
    LF = "lf"
    CRLF = "crlf"


class LineBreaks(StrEnum):
    """How line breaks inside a value are written: kept, or replaced by a space or a comma."""

    KEEP = "keep"
    SPACE = "space"
    COMMA = "comma"


class Compression(StrEnum):
    NONE = "none"
    GZIP = "gzip"
    ZIP = "zip"


_EXTENSIONS: Final[dict[str, str]] = {Compression.GZIP: ".gz", Compression.ZIP: ".zip"}
_PACKED_NAME: Final = re.compile(r"(.*?)(\.gz|\.zip|)(\.pgp|\.gpg|\.asc|)", re.IGNORECASE | re.DOTALL)


def _split_name(file_name: str) -> tuple[str, ...]:
    """Split `x.csv.gz.pgp` into `x.csv`, `.gz` and `.pgp`. The last two parts may be empty."""
    return _PACKED_NAME.fullmatch(file_name).groups()  # type: ignore[union-attr] # always matches


class Packing(NamedTuple):
    compression: str
    is_encrypted: bool


def correct_extensions(file_name: str, *, before: Packing, after: Packing) -> str:
    """Return a file name pattern whose extensions follow a change in how the file is packed, such as `x.csv.gz.pgp`.

    An extension is removed only together with its option. Any other that does not fit is left for `FileTerms` to
    refuse, because whoever enters `.pgp` expects encryption.

    A name with an unknown extension or none, such as `FEED.DAT`, is taken to be required by the partner.
    """
    stem, packed, encrypted = _split_name(file_name)
    if not (packed or encrypted or stem.lower().endswith((".csv", ".tsv", ".txt"))):
        return file_name

    if before.compression != after.compression and packed.lower() == _EXTENSIONS.get(before.compression):
        packed = ""
    if before.is_encrypted and not after.is_encrypted:
        encrypted = ""

    # An extension that already fits keeps its spelling, such as .GZ or .gpg.
    if not packed:
        packed = _EXTENSIONS.get(after.compression, "")
    if after.is_encrypted and not encrypted:
        encrypted = ".pgp"
    return stem + packed + encrypted


class FileTerms(Terms):
    file_name: Annotated[str, AfterValidator(checks.check_file_name)] = "contacts-{key}.csv"
    """Placeholders: {export} (the export's name), {key} (delivery key), {nnn} (sequence number), {yyyy} {yy} {mm} {dd}
    (date), {hh} {mi} {ss} (time) and {unix}. A name without {key} or a number is reusable, so a server gets such files
    one at a time.
    """
    time_zone: Annotated[str, AfterValidator(checks.check_time_zone)] = "UTC"
    """The time zone of the file's date and time, such as Europe/Berlin."""

    delimiter: Delimiter = Delimiter.COMMA
    """The character between columns."""
    encoding: Encoding = Encoding.UTF_8
    """An export fails if a value cannot be represented in this encoding. ASCII writes José as Jose."""
    line_end: LineEnd = Field(LineEnd.LF, title="Line ending")
    """Windows programs usually expect CRLF."""
    header: bool = Field(default=True, title="Header row")
    """Write the column names above the data."""
    spreadsheet_safe: bool = Field(default=False, title="Safe for spreadsheets")
    """Quote every value, and put an apostrophe before those that a spreadsheet would run as formulas."""
    quote_all: Annotated[bool, Applies.unless("spreadsheet_safe")] = Field(default=False, title="Quote every value")
    """Put quotes around every value. By default, values are quoted only where necessary."""
    unquoted_header: Annotated[bool, Applies.when("header"), Applies.when("quote_all", "spreadsheet_safe")] = Field(
        default=False, title="Do not quote the header row"
    )
    """Leave the column names unquoted, even if every value is quoted."""
    line_breaks: LineBreaks = Field(LineBreaks.KEEP, title="Line breaks in values")
    """Replace line breaks inside values if the partner reads the file line by line."""
    header_record: Record = ""
    """An extra first line, such as HDR|{yyyy}{mm}{dd}. It may also contain {name}, {rows} and {tab}."""
    trailer_record: Record = ""
    """An extra last line, such as TRL|{rows}. {rows} counts data rows; {rows:9} pads the count with zeros."""

    compression: Compression = Compression.NONE
    """Adds .gz or .zip to the file name."""
    pgp_keys: Annotated[str, AfterValidator(check_keys)] = Field("", title="The partner's PGP keys")
    """Paste a public key to encrypt files and add .pgp to their name. Verify its fingerprint with the partner."""
    signed: Annotated[bool, Applies.when("pgp_keys")] = Field(default=False, title="Sign with our key")
    """Sign encrypted files, so that the partner can verify their origin. Exports wait until whoever runs this
    installation has set PGP_SIGNING_KEY.
    """

    @property
    def quotes_all(self) -> bool:
        """Whether every value is quoted.

        This is always true if `spreadsheet_safe` is set, because a spreadsheet program may split unquoted values at a
        character other than the file's delimiter.
        """
        return self.quote_all or self.spreadsheet_safe

    @property
    def has_count_in_header(self) -> bool:
        """Whether the number of rows must be known before the first row is written."""
        return "{rows" in self.header_record

    def find_conflicts(self) -> Iterator[tuple[str, str]]:
        yield from super().find_conflicts()
        for name in ("header_record", "trailer_record"):
            if missing := checks.find_missing_character(getattr(self, name), self.encoding):
                yield name, f"{self.encoding} has no {missing}. Choose another encoding or text."
        if self.signed and not self.pgp_keys:
            yield "signed", "Only encrypted files are signed. Enter the partner's key."

        _, packed, encrypted = _split_name(self.file_name)
        if packed and packed.lower() != _EXTENSIONS.get(self.compression):
            yield "file_name", f"The file is not compressed as {packed}. Set that compression, or change the name."
        # .asc is also a traditional extension of plain text.
        if encrypted.lower() in {".pgp", ".gpg"} and not self.pgp_keys:
            yield "file_name", f"The file is not encrypted, although it is named {encrypted}. Add the partner's key."
