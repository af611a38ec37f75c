"""The three ways in which a request can fail. Each message is shown to users."""

from http import HTTPStatus
from typing import Final

from exports.errors import PartnerUnavailableError

_KEY_ERRORS: Final = frozenset({"InvalidAccessKeyId", "SignatureDoesNotMatch"})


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
        # Some compatible servers, such as Cloudflare R2, refuse a key with 401.
        self.is_credential_rejected = code in _KEY_ERRORS or status == HTTPStatus.UNAUTHORIZED

    @property
    def is_access_refused(self) -> bool:
        """Whether the key is refused, or may no longer do what it did."""
        return self.is_credential_rejected or self.status == HTTPStatus.FORBIDDEN
