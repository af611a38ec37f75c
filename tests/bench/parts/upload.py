"""One gibibyte to OpenSSH on loopback, against OpenSSH's own client.

The partner's directory is in memory where the machine has such a place: we ask for each file to reach the disk and the
client, at its defaults, does not, so that on a disk two different things would be compared. There it is asked to.
"""

import time
from collections.abc import Iterator
from pathlib import Path
from statistics import median

from exports.delivery.session import OpenFile
from exports.delivery.verdicts.evidence import Reply
from tests.bench.bench import Bench
from tests.bench.places import run_partner
from tests.bench.programs import run as run_program
from tests.bench.results import Figure, format_rounds
from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import require_program, write_private

ROUNDS = 5
MEGABYTES = 1024
SIZE = MEGABYTES * 2**20
MEMORY = Path("/dev/shm")  # noqa: S108 - Linux's place for files in memory; what is made in it has a name of its own
GCM = "-oCiphers=aes128-gcm@openssh.com"
Clients = dict[str, tuple[tuple[str, ...], float | None]]
"""The client's runs: what each is called, its options, and how much of its speed must be reached."""
IN_MEMORY: Clients = {"sftp at its defaults": ((), 1.1), "sftp with aes128-gcm": ((GCM,), 0.7)}
ON_DISK: Clients = {"sftp -f with aes128-gcm, on disk": ((GCM, "-f"), None)}


def run(_bench: Bench) -> Iterator[Figure]:
    """Yield our speed beside the client's, rounds taken in turn."""
    yield from _compare(MEMORY if MEMORY.is_dir() else None, IN_MEMORY)
    yield from _compare(None, ON_DISK)


def _compare(memory: Path | None, clients: Clients) -> Iterator[Figure]:
    """Yield one figure for each of the client's runs."""
    with run_partner(memory) as partner:
        source = partner.root.parent / "source"
        with source.open("wb") as file:
            file.truncate(SIZE)
        write_private(partner.root.parent / "identity", partner.secret.private_key)
        _upload(partner, source)  # the first to read the file is slower, whoever it is
        rounds = [
            [_upload(partner, source), *(_run_client(partner, source, options) for options, _ in clients.values())]
            for _ in range(ROUNDS)
        ]
    ours, *others = zip(*rounds, strict=True)
    for (name, (_, must)), theirs in zip(clients.items(), others, strict=True):
        ratios = [their / our for our, their in zip(ours, theirs, strict=True)]
        words = f"{MEGABYTES / median(ours):.0f} MiB/s, {name} {MEGABYTES / median(theirs):.0f}"
        words += f"; {format_rounds(ratios)}"
        yield Figure("1 GiB uploaded", median(ratios), f"of {name}", at_least=must, beside=words)


def _upload(partner: TestPartner, source: Path) -> float:
    """Upload by the worker's own code, connecting included; return seconds."""
    began = time.monotonic()
    with partner.session() as session, source.open("rb") as stream:
        file = session.create("ours")
        assert isinstance(file, OpenFile), file
        assert session.write(file, stream, SIZE)().reply is Reply.ACCEPTED
        seconds = time.monotonic() - began
        session.remove("ours")
    return seconds


def _run_client(partner: TestPartner, source: Path, options: tuple[str, ...]) -> float:
    """Upload by OpenSSH's client; return seconds."""
    contract, target = partner.contract, partner.root / "theirs"
    known = ["-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null", "-oIdentitiesOnly=yes"]
    login = ["-i", str(source.with_name("identity")), "-P", str(contract.port), f"{contract.user}@{contract.host}"]
    began = time.monotonic()
    run_program([require_program("sftp"), "-q", "-b", "-", *options, *known, *login], text=f"put {source} {target}\n")
    seconds = time.monotonic() - began
    target.unlink()
    return seconds
