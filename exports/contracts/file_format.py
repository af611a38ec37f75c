"""Contract terms that define a file's name, layout, CSV dialect and packaging."""

import re
from collections.abc import Iterator
from enum import StrEnum
from typing import Annotated, Final, NamedTuple

from pydantic import AfterValidator, Field
from pydantic.fields import FieldInfo

from exports.contracts import checks
from exports.contracts.base import Applies, Line, Terms
from exports.contracts.pgp import check_keys
from exports.contracts.records import check_record

Record = Annotated[Line, AfterValidator(check_record)]


class Layout(StrEnum):
    CSV = "csv"
    WORKBOOK = "workbook"
    FIXED_WIDTH = "fixed_width"

    @property
    def extension(self) -> str:
        return {Layout.CSV: ".csv", Layout.WORKBOOK: ".xlsx", Layout.FIXED_WIDTH: ".txt"}[self]


_ONLY_CSV: Final = Applies.when("layout", pattern=Layout.CSV)
_UNLESS_WORKBOOK: Final = Applies.unless("layout", pattern=Layout.WORKBOOK)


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
_TEXT_EXTENSIONS: Final = (".csv", ".tsv", ".txt")
_KNOWN_EXTENSIONS: Final = (*_TEXT_EXTENSIONS, Layout.WORKBOOK.extension)
_PACKED_NAME: Final = re.compile(r"(.*?)(\.gz|\.zip|)(\.pgp|\.gpg|\.asc|)", re.IGNORECASE | re.DOTALL)


def _split_name(file_name: str) -> tuple[str, ...]:
    """Split `x.csv.gz.pgp` into `x.csv`, `.gz` and `.pgp`. The last two parts may be empty."""
    return _PACKED_NAME.fullmatch(file_name).groups()  # type: ignore[union-attr] # always matches


class Packing(NamedTuple):
    compression: str
    is_encrypted: bool
    layout: Layout = Layout.CSV


def correct_extensions(file_name: str, *, before: Packing, after: Packing) -> str:
    """Return a file name pattern whose extensions follow a change of layout or packing, such as `x.csv.gz.pgp`.

    An extension is removed only together with its option. Any other that does not fit is left for `FileTerms` to
    refuse, because whoever enters `.pgp` expects encryption.

    A name with an unknown extension or none, such as `FEED.DAT`, is taken to be required by the partner.
    """
    stem, packed, encrypted = _split_name(file_name)
    if not (packed or encrypted or stem.lower().endswith(_KNOWN_EXTENSIONS)):
        return file_name

    if before.layout != after.layout and stem.lower().endswith(_KNOWN_EXTENSIONS):
        stem = stem.rpartition(".")[0] + after.layout.extension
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

    layout: Layout = Layout.CSV
    """A workbook keeps the zeros of postal codes in Excel. Fixed width gives each column a number of bytes."""
    delimiter: Annotated[Delimiter, _ONLY_CSV] = Delimiter.COMMA
    """The character between columns."""
    encoding: Annotated[Encoding, _UNLESS_WORKBOOK] = Encoding.UTF_8
    """An export fails if a value cannot be represented in this encoding. ASCII writes José as Jose."""
    line_end: Annotated[LineEnd, _UNLESS_WORKBOOK] = Field(LineEnd.LF, title="Line ending")
    """Windows programs usually expect CRLF."""
    header: Annotated[bool, _UNLESS_WORKBOOK] = Field(default=True, title="Header row")
    """Write the column names above the data."""
    spreadsheet_safe: Annotated[bool, _ONLY_CSV] = Field(default=False, title="Safe for spreadsheets")
    """Quote every value, and put an apostrophe before those that a spreadsheet would run as formulas."""
    quote_all: Annotated[bool, _ONLY_CSV, Applies.unless("spreadsheet_safe")] = Field(
        default=False, title="Quote every value"
    )
    """Put quotes around every value. By default, values are quoted only where necessary."""
    unquoted_header: Annotated[
        bool, _ONLY_CSV, Applies.when("header"), Applies.when("quote_all", "spreadsheet_safe")
    ] = Field(default=False, title="Do not quote the header row")
    """Leave the column names unquoted, even if every value is quoted."""
    line_breaks: LineBreaks = Field(LineBreaks.KEEP, title="Line breaks in values")
    """Replace line breaks inside values if the partner reads the file line by line. Only CSV can keep them; the other
    layouts write spaces.
    """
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
    def needs_count_first(self) -> bool:
        """Whether the number of rows must be known before the first row is written. A sheet may be too small."""
        return "{rows" in self.header_record or self.layout is Layout.WORKBOOK

    @property
    def unused_terms(self) -> dict[str, FieldInfo]:
        """The terms that have no meaning in the chosen layout."""
        return find_unused_terms(self.layout)

    def find_conflicts(self) -> Iterator[tuple[str, str]]:
        yield from super().find_conflicts()
        for name in ("header_record", "trailer_record"):
            if missing := checks.find_missing_character(getattr(self, name), self.encoding):
                yield name, f"{self.encoding} has no {missing}. Choose another encoding or text."
        if self.signed and not self.pgp_keys:
            yield "signed", "Only encrypted files are signed. Enter the partner's key."

        yield from self._find_layout_conflicts()

        _, packed, encrypted = _split_name(self.file_name)
        if packed and packed.lower() != _EXTENSIONS.get(self.compression):
            yield "file_name", f"The file is not compressed as {packed}. Set that compression, or change the name."
        # .asc is also a traditional extension of plain text.
        if encrypted.lower() in {".pgp", ".gpg"} and not self.pgp_keys:
            yield "file_name", f"The file is not encrypted, although it is named {encrypted}. Add the partner's key."

    def _find_layout_conflicts(self) -> Iterator[tuple[str, str]]:
        # A draft leaves these terms out, but a partner file can have them.
        for name, term in self.unused_terms.items():
            if getattr(self, name) != term.default:
                yield name, "This term has no meaning in the chosen layout. Remove it."

        stem = _split_name(self.file_name)[0].lower()
        if self.layout is Layout.WORKBOOK:
            if stem.endswith(_TEXT_EXTENSIONS):
                yield "file_name", "A workbook would not open under this name. Use .xlsx."
            if self.pgp_keys:
                yield "pgp_keys", "A workbook is put together on the disk, unencrypted. For PGP, choose another layout."
            for name in ("header_record", "trailer_record"):
                if getattr(self, name):
                    yield name, "A workbook has only its header row and the contacts. Remove this line."
        elif stem.endswith(Layout.WORKBOOK.extension):
            yield (
                "file_name",
                "The file is text, so it would not open as .xlsx. Use .csv or .txt, or choose a workbook.",
            )
        if self.layout is Layout.FIXED_WIDTH and self.encoding is Encoding.UTF_8_SIG:
            yield "encoding", "A byte order mark would shift the first record. Choose UTF-8 without it."


def find_unused_terms(layout: str) -> dict[str, FieldInfo]:
    broken = [rule for rule in (_ONLY_CSV, _UNLESS_WORKBOOK) if not rule.holds({"layout": layout})]
    terms = FileTerms.model_fields.items()
    return {name: term for name, term in terms if any(rule in term.metadata for rule in broken)}
