"""A real SFTP server with the everyday troubles that the console's pages must explain."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from unittest.mock import patch

import asyncssh

from exports.models import Destination, Tenant
from tests.support.factories import DestinationFactory
from tests.support.sftp.flaky_server import Behaviour, FlakyFiles, run_flaky_server
from tests.support.sftp.partner import TestPartner

QUOTA_EXCEEDED = "Quota exceeded"


@dataclass
class TroubledServer:
    """The test switches each trouble on and off.

    Attributes:
        breaks_at_rename: The connection breaks when a file gets its final name, and the partner's system takes it.
        loses_files: In that case, the file is lost instead.
        keeps_files: In that case, the file stays in the folder instead.
        refuses_renames: No file gets its final name.
        picked_up: The content of the files that the partner's system has taken, by name.
    """

    server: TestPartner
    behaviour: Behaviour
    is_full: bool = False
    breaks_at_rename: bool = False
    loses_files: bool = False
    keeps_files: bool = False
    refuses_renames: bool = False
    picked_up: list[tuple[str, bytes]] = field(default_factory=list)

    def add_partner(self, tenant: Tenant, name: str, **terms: Any) -> Destination:
        connection = self.server.terms.model_dump(include={"host", "port", "user", "host_keys", "folder"})
        terms = connection | {"file_name": "{export}-{key}.csv"} | terms
        return DestinationFactory.create(
            tenant=tenant, name=name, approved=True, terms=terms, contract__secret=self.server.secret
        )

    def list_received(self) -> list[tuple[str, bytes]]:
        """Return every complete file that the partner has got, whether or not it is still in the folder."""
        return self.picked_up + [(path.name, path.read_bytes()) for path in self._list_complete_files()]

    def _list_complete_files(self) -> list[Path]:
        return sorted(self.server.root.glob("[!.]*.csv"), key=lambda path: path.stat().st_mtime_ns)

    async def before(self, request: str, _files: FlakyFiles) -> None:
        if self.is_full and request == "write":
            raise asyncssh.SFTPFailure(QUOTA_EXCEEDED)
        if self.refuses_renames and request.endswith("rename"):
            raise asyncssh.SFTPPermissionDenied("Permission denied")

    async def after(self, request: str, files: FlakyFiles) -> None:
        if self.breaks_at_rename and request.endswith("rename"):
            if not self.keeps_files:
                self._remove_latest_file()
            await files.drop()

    def _remove_latest_file(self) -> None:
        path = self._list_complete_files()[-1]
        if not self.loses_files:
            self.picked_up.append((path.name, path.read_bytes()))
        path.unlink()


@contextmanager
def run_troubled_server(root: Path) -> Iterator[TroubledServer]:
    """Run the server. Meanwhile a worker retries ten times a second, and gives up right at the contract's deadline."""
    behaviour = Behaviour()
    with (
        run_flaky_server(root, behaviour) as server,
        patch("exports.transports.remote.retries.BACKOFF_SECONDS", (0.1,)),
        patch("exports.transports.sftp.delivery_connection.GRACE_SECONDS", 0),
        patch("exports.transports.sftp.final_names.MIN_RENAME_WAIT_SECONDS", 0),
    ):
        troubled = TroubledServer(server, behaviour)
        behaviour.before = troubled.before
        behaviour.after = troubled.after
        yield troubled
