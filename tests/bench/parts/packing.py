"""A gibibyte compressed and encrypted while it is written, against `gzip | gpg` on the same machine."""

import random
import subprocess
import time
from collections.abc import Iterator

import psutil

from exports.files.builder import BLOCK_BYTES
from exports.files.packing import pack
from tests.bench.bench import Bench
from tests.bench.results import Figure
from tests.support.contracts import make_contract
from tests.support.gnupg import run_gnupg

SIZE = 1024**3
MOST_MIB = 20


def run(bench: Bench) -> Iterator[Figure]:
    """Yield how fast the same bytes get through both, and how much memory this process needs for it."""
    rows = _make_rows()
    blocks = [rows[at : at + BLOCK_BYTES] for at in range(0, len(rows), BLOCK_BYTES)]
    rounds = SIZE // len(rows)
    with run_gnupg() as partner:
        key = partner.make_key("partner@example.org")
    key_file, target = bench.directory / "partner.asc", bench.directory / "packed"
    key_file.write_text(key)

    before = most = psutil.Process().memory_info().rss
    began = time.monotonic()
    contract = make_contract(pgp_keys=key, compression="gzip")
    with target.open("wb") as file, pack(file, contract, "contacts.csv.gz.pgp") as packed:
        for _ in range(rounds):
            packed.writelines(blocks)
            most = max(most, psutil.Process().memory_info().rss)
    ours, size = time.monotonic() - began, target.stat().st_size

    began = time.monotonic()
    command = (
        f"gzip | gpg --batch --no-options --compress-algo none --recipient-file '{key_file}' --encrypt > '{target}'"
    )
    with subprocess.Popen(["/bin/sh", "-c", command], stdin=subprocess.PIPE) as pipe:
        assert pipe.stdin
        for _ in range(rounds):
            pipe.stdin.writelines(blocks)
    theirs, their_size = time.monotonic() - began, target.stat().st_size
    target.unlink()

    words = f"{ours:.1f} s, gzip | gpg {theirs:.1f} s; the file is {size / their_size:.2f} times as large"
    yield Figure("1 GiB with gzip and PGP", theirs / ours, "of gzip | gpg", at_least=1.0, beside=words)
    yield Figure("more memory", (most - before) / 1024**2, "MiB", at_most=MOST_MIB)


def _make_rows() -> bytes:
    """Return 200,000 contacts that compress as real ones do: to about a quarter."""
    chance = random.Random(1)  # noqa: S311 - test data
    names = ("Zoe", "Jurgen", "Lukasz", "Ann Lee", "Ingrid", "Paul")
    return "".join(
        f"C-{at:07},{chance.choice(names)}.{chance.randrange(10**6)}@example.org,{chance.choice(names)},"
        f"M{chance.randrange(999)},+49 30 {chance.randrange(10**7)},Acme {chance.randrange(9999)},DE,\n"
        for at in range(200_000)
    ).encode()
