"""Contract terms that identify the partner's SFTP server and our account on it."""

from typing import Annotated
from uuid import UUID

from pydantic import AfterValidator, BeforeValidator, Field

from exports.contracts import checks
from exports.contracts.base import Folder, Line, Terms

Host = Annotated[str, AfterValidator(checks.check_host)]
HostKey = Annotated[str, AfterValidator(checks.check_host_key)]


class ConnectionTerms(Terms):
    """The server, account and folder to which files are sent."""

    host: Host
    """Host name or IP address of the partner's SFTP server."""
    port: int = Field(22, ge=1, le=65_535)
    """Usually 22."""
    user: Line = Field(min_length=1)
    """Our user name on the partner's server."""
    credential_id: UUID | None = Field(None, title="Password or key")
    """The stored password or private key. It is encrypted and kept outside the contract."""
    host_keys: Annotated[tuple[HostKey, ...], BeforeValidator(checks.split_host_keys)] = Field(
        min_length=1, max_length=10
    )
    """Public keys that identify the server. Add a new key before the partner switches to it."""
    folder: Folder = Field(min_length=1)
    """The folder in which the partner expects the files."""
    contact: Line = Field("", title="Contact at the partner")
    """Shown to operators when a problem needs the partner's help."""
    test_writes_files: bool = Field(default=True, title="The connection test uploads files")
    """Clear this if the partner processes every upload and has no test folder. The test then only authenticates."""
    test_folder: Folder = ""
    """The folder for the connection test's files. Leave empty to use the delivery folder."""
    timeout_seconds: int = Field(60, ge=1, le=600, title="Response timeout (seconds)")
    """How long to wait for one response from the server."""

    def add_contact(self, message: str) -> str:
        """Return `message` followed by the partner's contact details, if the contract includes them."""
        return f"{message} Ask {self.contact}." if self.contact else message
