"""A real SFTP server at which a test decides the fate of each request, and the steps around a delivery to it."""

import os
from collections import defaultdict
from collections.abc import Awaitable, Callable
from typing import Any

import asyncssh

from exports.models import Destination, ExportJob, Tenant
from reconciliation.polling import poll_destination
from tests.support.factories import ExportFactory
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.sftp.flaky_server import FlakyFiles
from tests.support.sftp.troubles import TroubledServer
from tests.support.transitions import expire_lease

Hook = Callable[[FlakyFiles], Awaitable[None]]


async def allow(_files: FlakyFiles) -> None:
    pass


async def refuse(_files: FlakyFiles) -> None:
    raise asyncssh.SFTPPermissionDenied("Permission denied")


async def fail(_files: FlakyFiles) -> None:
    raise asyncssh.SFTPFailure("Failure")


hang_up = FlakyFiles.drop


class ScriptedServer:
    """`before` and `after` list what happens to the next requests of each kind, before and after their effect."""

    def __init__(self, troubled: TroubledServer, tenant: Tenant) -> None:
        self.root = troubled.server.root
        self.before: dict[str, list[Hook]] = defaultdict(list)
        self.after: dict[str, list[Hook]] = defaultdict(list)
        self.requests: list[str] = []
        """The kind of each request that has arrived, such as "open" or "write"."""
        self.collects_at_once = True
        self.collected: list[str] = []
        self.data: list[bytes] = []
        """The content of each data file that was collected."""
        self._troubled = troubled
        self._tenant = tenant
        troubled.behaviour.before = self._before
        troubled.behaviour.after = self._after

    def add_partner(self, **terms: Any) -> Destination:
        return self._troubled.add_partner(self._tenant, "Print shop", **{"file_name": "c{n}.csv"} | terms)

    def add_export(self, **terms: Any) -> ExportJob:
        return ExportFactory.create(destination=self.add_partner(**terms))

    def collect(self, response: str = "") -> None:
        """Take all files. Respond to each data file by writing `response`, a pattern such as "done/{name}"."""
        for path in sorted(self.root.glob("c*")):
            self.collected.append(path.name)
            if path.suffix == ".csv":
                self.data.append(path.read_bytes())
                if response:
                    self.respond(response.format(name=path.name))
            path.unlink()

    def collect_and_hang_up(self, response: str = "") -> Hook:
        """Return a hook that calls `collect()`, and then loses the reply to the request."""

        async def hook(files: FlakyFiles) -> None:
            self.collect(response)
            await hang_up(files)

        return hook

    def respond(self, name: str, content: bytes = b"") -> None:
        path = self.root / name
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(content)

    async def shorten_first_file(self, _files: FlakyFiles) -> None:
        """Keep only the first five bytes of the first export's file. Use it as a hook."""
        os.truncate(self.root / "c1.csv", 5)

    async def _before(self, request: str, files: FlakyFiles) -> None:
        self.requests.append(request)
        if self.before[request]:
            await self.before[request].pop(0)(files)

    async def _after(self, request: str, files: FlakyFiles) -> None:
        if self.collects_at_once and request in ("close", "rename"):
            self.collect()
        if self.after[request]:
            await self.after[request].pop(0)(files)


def die() -> None:
    raise SystemExit


def in_turn(*actions: Callable[[], object] | None) -> Callable[[], None]:
    """Return a failpoint's action that takes the next of `actions` each time."""
    remaining = iter(actions)

    def act() -> None:
        if action := next(remaining, None):
            action()

    return act


def take_over(job: ExportJob) -> None:
    expire_lease(job)
    assert recover().outcome_unknown == 1


def poll(job: ExportJob) -> None:
    Destination.objects.update(polled_at=None)
    run_as("acknowledger", poll_destination, job.destination_id)
