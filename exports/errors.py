"""One family of errors; a docstring is the message when none is given."""

from __future__ import annotations


class ExportError(Exception):
    """Something about an export could not be done."""

    def __init__(self, message: str | None = None) -> None:
        super().__init__(message or (type(self).__doc__ or "").strip())


class ExportBuildError(ExportError):
    """The file could not be built; nothing has left the process."""


class SelectionError(ExportBuildError):
    """A column or condition does not fit the tenant's contact fields."""


class BuildInterruptedError(ExportError):
    """The database ended the build; the next attempt may succeed."""


class BuildStoppedError(ExportError):
    """The build was stopped on request; its partial file is removed."""


class DirectWriteError(ExportError):
    """Rows of this table are written by statements of exports/sql only, and never changed."""
