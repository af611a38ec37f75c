"""Validators for single contract values. Each returns the cleaned value or raises ValueError."""

import ipaddress
import re
import zoneinfo
from functools import cache
from typing import Final

from django.core.exceptions import ValidationError
from django.core.validators import validate_email

from exports.contracts import name_patterns
from exports.support.printable import CONTROL_CHARACTER

_LABEL: Final = re.compile(r"(?!-)[A-Za-z0-9_-]{1,63}(?<!-)", re.ASCII)
_URL: Final = re.compile(r"https?://\S+")
_URL_WITH_CREDENTIALS: Final = re.compile(r"https?://[^/?#]*@")
_NAME_CHARACTERS: Final = re.compile(r"[A-Za-z0-9._-]*", re.ASCII)
_MAX_HOST_LENGTH: Final = 253  # RFC 1035
_MAX_PATH_BYTES: Final = 1024
_OTHER_FORMAT: Final = re.compile(
    r"(\.(?:xls[mb]?|ods|numbers|docx?|pdf|xml|jsonl?|parquet|avro|vcf|dbf|7z|rar|tar|tgz|bz2|xz))"
    r"(?:\.(?:gz|zip|pgp|gpg|asc))*$",
    re.IGNORECASE,
)
"""The extension of a format that we do not write. Others, such as .DAT, may be required by the partner."""
_MAX_PATTERN_LENGTH: Final = 120  # Keeps expanded temporary names below the usual limit of 255 bytes.


def check_host(value: str) -> str:
    """Require a syntactically valid DNS name or IP address, without resolving it."""
    try:
        ipaddress.ip_address(value)
    except ValueError:
        labels = value.removesuffix(".").split(".")
        # Resolvers parse a numeric last label, as in 127.1, as a legacy IPv4 notation.
        if len(value) > _MAX_HOST_LENGTH or not all(map(_LABEL.fullmatch, labels)) or labels[-1].isdigit():
            raise ValueError("Enter a host name or an IP address.") from None
    return value


def check_folder(value: str) -> str:
    """Validate a folder path, and return it without a trailing slash.

    The path must be normalized, and must not contain '..' segments, empty segments or control characters.
    """
    if value != "/":
        value = value.removesuffix("/")
    parts = value.removeprefix("/").split("/")
    if len(value.encode()) > _MAX_PATH_BYTES or CONTROL_CHARACTER.search(value) or "\\" in value:
        raise ValueError(f"Enter a path of at most {_MAX_PATH_BYTES} bytes without control characters and backslashes.")
    if value not in ("", "/", ".") and any(part in ("", ".", "..") for part in parts):
        raise ValueError("Enter a path without empty parts, '.' and '..'.")
    return value


def is_email(value: str) -> bool:
    try:
        validate_email(value)
    except ValidationError:
        return False
    return "://" not in value  # A quoted local part may contain it, and it would then be taken for a URL.


def check_notices_to(value: str) -> str:
    """Validate the address to which privacy notices are sent.

    The value must be an email address, an HTTP(S) URL, an absolute folder path, or an empty string.
    """
    if value.startswith("/"):
        return check_folder(value)
    if value and not (_URL.fullmatch(value) or is_email(value)):
        raise ValueError("Enter an email address, an https:// URL, or a folder such as /privacy.")
    if _URL_WITH_CREDENTIALS.match(value):
        raise ValueError("Remove the user name and password. Every user can read a contract, and it is kept forever.")
    return value


def check_suffix(value: str) -> str:
    if not value:
        raise ValueError("Enter the end of the name, such as .ready.")
    return check_pattern(value, "")


def check_file_name(value: str) -> str:
    """Validate a file name pattern.

    Each placeholder must be a supported one, and may appear only once. For portability, the rest of the
    pattern may contain only ASCII letters, digits, dots, hyphens and underscores.
    """
    parts = name_patterns.list_parts(value)
    example = name_patterns.PLACEHOLDER.sub("x", value)
    if not value.strip("."):
        raise ValueError("Enter a file name, such as contacts-{key}.csv.")
    if "{" in example:
        raise ValueError(
            "Use only these placeholders: {export} {key} {nnn} {yyyy} {yy} {mm} {dd} {hh} {mi} {ss} {unix}."
        )
    if len(set(parts)) < len(parts):
        raise ValueError("Use each placeholder only once. {mm} is the month and {mi} is the minute.")
    if "export" in parts and not name_patterns.is_unique(value):
        raise ValueError("Two exports can have the same name. Add {key} or {nnn}.")
    # After a restore, the number or the key is read back from the file's name.
    if re.search(r"[^._-]\{export\}|\{export\}[^._-]", value):
        raise ValueError("Separate {export} from the rest of the name with a hyphen, an underscore or a dot.")
    if other_format := _OTHER_FORMAT.search(value):
        raise ValueError(f"The file would not open as {other_format[1]}. Use .csv or .txt, or .xlsx for a workbook.")
    check_pattern(example, "")
    return value


@cache
def list_time_zones() -> frozenset[str]:
    """Return the names of all time zones. The result is cached, because the lookup opens about 600 files."""
    # "localtime" differs between machines, and some lack it.
    return frozenset(zoneinfo.available_timezones() - {"localtime"})


def check_time_zone(value: str) -> str:
    if value != "UTC" and value not in list_time_zones():
        raise ValueError("Enter a time zone such as Europe/Berlin.")
    return value


def check_pattern(value: str, placeholder: str) -> str:
    """Validate a pattern for file names.

    If `placeholder` is not empty, the pattern must contain it exactly once. All other characters must be
    ASCII letters, digits, dots, hyphens or underscores. The pattern must not contain ".." or be longer
    than `_MAX_PATTERN_LENGTH` characters.
    """
    rest = value.replace(placeholder, "x", 1) if placeholder else value
    if placeholder not in value:
        raise ValueError(f"The name must contain {placeholder}.")
    if len(value) > _MAX_PATTERN_LENGTH or not _NAME_CHARACTERS.fullmatch(rest) or ".." in rest:
        raise ValueError(
            f"Use at most {_MAX_PATTERN_LENGTH} letters, digits, dots, hyphens and underscores, without '..'."
        )
    return value


def find_missing_character(text: str, encoding: str) -> str:
    """Return a description of the first character in `text` that `encoding` cannot represent.

    Return an empty string if all characters can be encoded.
    """
    try:
        text.encode(encoding)
    except UnicodeEncodeError as error:
        return describe_character(text[error.start])
    return ""


def describe_character(character: str) -> str:
    """Return a character with its code point, such as “李” (U+674E)."""
    shown = f"“{character}” " if character.isprintable() else ""
    return f"{shown}(U+{ord(character):04X})"
