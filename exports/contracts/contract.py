"""The contract: everything that is agreed with one partner.

A contract is immutable; a change creates a new version. Each attempt uses the version under which it was claimed.
"""

import posixpath
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Final
from zoneinfo import ZoneInfo

from pydantic import ValidationError

from exports.contracts import checks, name_patterns
from exports.contracts.connection import ConnectionTerms
from exports.contracts.delivery import AcknowledgedBy, DeliveryTerms, expand_name
from exports.contracts.file_format import FileTerms
from exports.contracts.selection import SelectionTerms

Account = tuple[str, int, str]
"""The host, port and user of an SFTP account."""


@dataclass(frozen=True, slots=True)
class ResponseFile:
    """A file that signals a partner's acknowledgment or rejection of a delivery.

    The partner creates the file or, if `disappears` is true, removes it.
    """

    folder: str
    name: str
    accepted: bool
    disappears: bool

    @property
    def path(self) -> str:
        """The file's remote path, consisting of its folder and name."""
        return posixpath.join(self.folder, self.name)


class Contract(DeliveryTerms, FileTerms, SelectionTerms, ConnectionTerms):
    """A partner's complete contract: the connection, selection, file and delivery terms in one flat model.

    This model adds the validation rules that involve more than one group of terms.
    """

    def find_conflicts(self) -> Iterator[tuple[str, str]]:
        """Yield a (field name, error message) pair for each conflict between the contract's terms."""
        yield from super().find_conflicts()
        yield from self._find_name_conflicts()
        written = "".join(
            column.value + column.separator + (column.title if self.header else "") for column in self.columns
        )
        if missing := checks.find_missing_character(written, self.encoding):
            yield "columns", f"{self.encoding} has no {missing}. Choose another encoding or header."
        titles = "".join(column.title for column in self.columns)
        if self.unquoted_header and {self.delimiter.value, '"'} & set(titles):
            yield "unquoted_header", "A header that contains the delimiter or a quotation mark must be quoted."
        yield from self._find_related_name_conflicts()

    def _find_related_name_conflicts(self) -> Iterator[tuple[str, str]]:
        """Yield naming conflicts for control files, acknowledgment files and rejection files.

        Their names must differ from each other and from the data file's name. Each name must also contain
        every placeholder in the data file's name pattern.
        """
        patterns = [("control_files", control.pattern) for control in self.control_files]
        if self.acknowledgment_name and self.acknowledged_by is AcknowledgedBy.APPEARS:
            patterns.append(("acknowledgment_name", self.acknowledgment_name))
        if self.rejection_name:
            patterns.append(("rejection_name", self.rejection_name))
        taken = {self.file_name}
        for field, pattern in patterns:
            name = expand_name(pattern, self.file_name)
            if name in taken:
                yield field, f"Another file of the delivery is already named {name}. Choose a different name."
            elif name.count("{") < self.file_name.count("{"):
                yield field, "The file name's extension contains a placeholder, so it cannot be replaced."
            taken.add(name)

    def _find_name_conflicts(self) -> Iterator[tuple[str, str]]:
        if self.overwrites and self.only_changes:
            yield "if_name_taken", "Overwriting an uncollected delta would lose its changes. Choose to wait."
        elif self.overwrites and not self.has_reusable_name:
            yield "if_name_taken", "A name with {key} or a sequence number is never overwritten. Choose to wait."
        if self.has_reusable_name and not self.can_check_files:
            yield (
                "existence_check",
                "A reusable name needs a check for the previous file. Allow one, or add {nnn} to the name.",
            )
        if self.has_reusable_name and self.only_changes and self.rejection_name:
            yield "rejection_name", "A rejection must identify one delta. Add {nnn} or {key} to the file name."

    @property
    def has_reusable_name(self) -> bool:
        """Whether the name pattern can give unrelated exports the same file name."""
        return not name_patterns.is_unique(self.file_name)

    @property
    def waits_for_collection(self) -> bool:
        """Whether an export must wait while the previous file with the same name is still on the partner's server.

        The wait ends when the partner downloads and removes that file.
        """
        return self.has_reusable_name and not self.overwrites

    @property
    def is_sequential(self) -> bool:
        """Whether files must arrive in order."""
        return self.only_changes or self.has_reusable_name

    @property
    def concurrency_limit(self) -> int:
        """How many exports may be Running or Delivering at once."""
        return 1 if self.is_sequential else self.max_running

    @property
    def upload_folder(self) -> str:
        """The folder for temporary files: `temporary_folder` if it is set, and otherwise the delivery folder."""
        return self.temporary_folder or self.folder

    @property
    def account(self) -> Account:
        """The SFTP account's host, port and user.

        The same path may refer to a different file in another account.
        """
        return self.host.lower().removesuffix("."), self.port, self.user

    @property
    def account_name(self) -> str:
        """The account as `user@host:port`."""
        host, port, user = self.account
        return f"{user}@{host}:{port}"

    @property
    def location(self) -> str:
        """The remote location as `user@host:folder`. File names must be unique within a location."""
        return f"{self.user}@{self.host.lower()}:{self.folder}"

    @property
    def place(self) -> str:
        """The server and folder, whatever the user. A replacement must go to the same place as its original (I8)."""
        return f"{self.host.lower()}:{self.port}:{self.folder}"

    def final_name(self, delivery_key: str, file_time: datetime | None = None, number: int = 1) -> str:
        """Return the file name generated from the contract's pattern.

        Omit `file_time` and `number` to get an example name for the current time.
        """
        local_time = (file_time or datetime.now(UTC)).astimezone(ZoneInfo(self.time_zone))
        return name_patterns.format_name(self.file_name, delivery_key, local_time, number)

    def list_responses(self, file_name: str) -> Iterator[ResponseFile]:
        """Yield the response files that the partner may use to accept or reject the data file `file_name`.

        There are two kinds: an acknowledgment file and a rejection file. Each is yielded only if the
        contract defines it.
        """
        for pattern, accepted in ((self.acknowledgment_name, True), (self.rejection_name, False)):
            if pattern:
                folder, name = posixpath.split(posixpath.join(self.folder, expand_name(pattern, file_name)))
                disappears = accepted and self.acknowledged_by is AcknowledgedBy.DISAPPEARS
                yield ResponseFile(folder, name, accepted, disappears)


_MESSAGES: Final = {
    "missing": "Fill in this field.",
    "string_too_short": "Fill in this field.",
    "too_short": "Add at least one.",
    "string_too_long": "Enter at most {max_length} characters.",
    "too_long": "Enter at most {max_length}.",
    "int_parsing": "Enter a whole number.",
    "enum": "Enter {expected}.",
    "extra_forbidden": "Unknown field.",
    "greater_than_equal": "Enter {ge} or more.",
    "value_error": "{error}",
    "less_than_equal": "Enter {le} or less.",
}
"""User-facing messages for pydantic's error types."""


def list_problems(error: ValidationError) -> dict[str, list[str]]:
    """Return validation messages by field path, such as `host` or `filters.0.field`."""
    problems: dict[str, list[str]] = {}
    for each in error.errors():
        context = each.get("ctx", {})
        if each["type"] == "conflict":
            found: dict[str, str] = context["fields"]
        else:
            known = _MESSAGES.get(each["type"])
            message = known.format_map(context) if known else each["msg"]
            found = {".".join(map(str, each["loc"])): message}
        for field, text in found.items():
            problems.setdefault(field, []).append(text)
    return problems
