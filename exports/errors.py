"""The application's base exception and the errors shared between packages."""

INTERNAL_ERROR = "An internal error occurred ({}). It is retried; see the log."


class ExportError(Exception):
    """The export operation failed."""

    def __init__(self, message: str | None = None) -> None:
        """Use the class docstring as the default message."""
        super().__init__(message or (type(self).__doc__ or "").strip())


class ArchivedError(ExportError):
    """This partner is archived, so it cannot be changed."""


class NoSpaceError(ExportError):
    """Other uploads or imports take up the available space. Try again when they have finished."""

    def __init__(self, message: str | None = None, *, is_permanent: bool = False) -> None:
        """`is_permanent` means that the data would not fit even if nothing else took up space."""
        super().__init__(message)
        self.is_permanent = is_permanent


class ExportBuildError(ExportError):
    """The file could not be built. Nothing was sent."""

    def __init__(self, cause: str, advice: str = "") -> None:
        """Build the error message from `cause` and `advice`.

        Only `cause` is shown on pages that list exports.
        """
        super().__init__(f"{cause} {advice}" if advice else cause)
        self.cause = cause


class SelectionError(ExportBuildError):
    """Raised when a column or filter condition is not valid for the tenant's contact fields."""


class BuildInterruptedError(ExportError):
    """Raised when a temporary failure, such as a transient database error, interrupts building an export file.

    The next export attempt may succeed.
    """


class BuildStoppedError(ExportError):
    """The build was stopped on request; its partial file is removed."""


class PartnerUnavailableError(ExportError):
    """The partner's server cannot be reached, or refuses what every export needs. The message is shown to users."""

    is_credential_rejected = False
    is_outage = False
    """The server does not respond, which says nothing against the connection details."""
    has_new_identity = False
    """The server is not the one that the contract pins; see `exports.choices.Traits.identity`."""

    @property
    def is_access_refused(self) -> bool:
        """Whether the server responded, but one side did not accept the other. It takes a person to mend that."""
        return self.is_credential_rejected or self.has_new_identity


class DirectWriteError(ExportError):
    """This table cannot be written with save() or delete(). Use the statement methods of its manager."""


class NewerDataError(ExportError):
    """Raised for stored data of a newer release, so that a stale process decides nothing from it.

    An upgrade needs all processes to be stopped, so only one that was frozen or cut off at the time can meet such
    data. Let the exception end the task or the request.
    """

    def __init__(self, subject: str) -> None:
        super().__init__(
            f"This {subject} was saved by a newer release of the application. Upgrade and restart every process."
        )


class RedactedError(Exception):
    """Stands in for an exception in the log, with its type and traceback but without its message."""


def redact(error: Exception) -> RedactedError:
    """Return a stand-in to log as `exc_info`, for an exception whose message may quote a contact."""
    return RedactedError(type(error).__name__).with_traceback(error.__traceback__)


def describe_internal_error(error: Exception) -> str:
    """Return the text to record on the item of background work that raised `error`."""
    if isinstance(error, NewerDataError):
        return str(error)
    return INTERNAL_ERROR.format(type(error).__name__)
