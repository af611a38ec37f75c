"""The three ways in which a request can fail. Each message is shown to users."""

from typing import Final

from exports.errors import PartnerUnavailableError


class RequestError(PartnerUnavailableError):
    """A request to the partner's server failed."""


class NotSentError(RequestError):
    """No byte of the request was sent."""

    is_outage = True


class NoResponseError(RequestError):
    """The request may have taken effect: its response was lost, made no sense, or reported a passing fault."""

    is_outage = True


class RefusedError(RequestError):
    """The server refused the request. `code` is S3's name for the error, such as AccessDenied."""

    def __init__(self, message: str, status: int, code: str = "") -> None:
        super().__init__(message)
        self.status: Final = status
        self.code: Final = code
