"""Compares the upload speed of the application with that of the `sftp` command.

Both upload a large file to a local OpenSSH server. The application requests an fsync, but `sftp`
does not. To keep the comparison fair, the server stores its files in memory if possible.
"""

import time
from collections.abc import Iterator
from pathlib import Path

from exports.delivery.evidence import Reply
from exports.transports.sftp.session import OpenFile
from tests.bench.bench import Bench
from tests.bench.programs import run_program
from tests.bench.results import Figure, compare
from tests.bench.workload import run_partner
from tests.support.dependencies import require_program
from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import write_private

MEMORY = Path("/dev/shm")  # noqa: S108 - only the parent of a private temporary directory
MIN_SPEED_OF_SFTP = 1.0


def run(bench: Bench) -> Iterator[Figure]:
    """Benchmark upload speed against OpenSSH's `sftp` client.

    The `sftp` client is measured both with its default cipher and with the cipher that the application uses.
    """
    default_rounds = []
    gcm_rounds = []
    with run_partner(MEMORY if MEMORY.is_dir() else None) as partner:
        source = partner.root.parent / "source"
        with source.open("wb") as file:
            file.truncate(bench.sizes.megabytes * 2**20)
        write_private(partner.root.parent / "identity", partner.secret.private_key)
        _time_upload(partner, source)  # warms up the page cache
        for _ in range(bench.rounds):
            seconds = _time_upload(partner, source)
            default_rounds.append((_time_sftp(partner, source), seconds))
            gcm_rounds.append((_time_sftp(partner, source, "-oCiphers=aes128-gcm@openssh.com"), seconds))
    size = f"{bench.sizes.megabytes:,} MiB"
    yield compare(size, "of sftp's speed", default_rounds, at_least=MIN_SPEED_OF_SFTP)
    yield compare(f"{size}, both with AES-GCM", "of sftp's speed", gcm_rounds)


def _time_upload(partner: TestPartner, source: Path) -> float:
    """Return the seconds that the application's SFTP client takes to connect and upload a file."""
    start = time.monotonic()
    with partner.session() as session, source.open("rb") as stream:
        file = session.create("ours")
        assert isinstance(file, OpenFile), file
        assert session.write(file, stream, source.stat().st_size)().reply is Reply.ACCEPTED
        seconds = time.monotonic() - start
        session.remove("ours")
    return seconds


def _time_sftp(partner: TestPartner, source: Path, *options: str) -> float:
    """Return how many seconds the `sftp` command takes to connect and upload a file."""
    terms = partner.terms
    target = partner.root / "theirs"
    key_options = ["-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null", "-oIdentitiesOnly=yes"]
    login = ["-i", str(source.with_name("identity")), "-P", str(terms.port), f"{terms.user}@{terms.host}"]
    start = time.monotonic()
    run_program(
        [require_program("sftp"), "-q", "-b", "-", *options, *key_options, *login], text=f"put {source} {target}\n"
    )
    seconds = time.monotonic() - start
    target.unlink()
    return seconds
