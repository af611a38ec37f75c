"""Benchmarks the compression and encryption of a large file against `gzip | gpg`."""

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

MAX_MEMORY_GROWTH_MIB = 20


def run(bench: Bench) -> Iterator[Figure]:
    """Compare the speed of our compression and encryption with `gzip | gpg`, and measure memory growth."""
    rows = _make_rows()
    blocks = [rows[index : index + BLOCK_BYTES] for index in range(0, len(rows), BLOCK_BYTES)]
    repetitions = max(1, bench.sizes.megabytes * 2**20 // len(rows))
    with run_gnupg() as partner:
        key = partner.make_key("partner@example.org")
    key_file = bench.directory / "partner.asc"
    target = bench.directory / "packed"
    key_file.write_text(key)

    before = peak = psutil.Process().memory_info().rss
    start = time.monotonic()
    contract = make_contract(pgp_keys=key, compression="gzip")
    with target.open("wb") as file, pack(file, contract, "contacts.csv.gz.pgp") as packed:
        for _ in range(repetitions):
            packed.writelines(blocks)
            peak = max(peak, psutil.Process().memory_info().rss)
    seconds = time.monotonic() - start
    size = target.stat().st_size

    start = time.monotonic()
    command = (
        f"gzip | gpg --batch --no-options --compress-algo none --recipient-file '{key_file}' --encrypt > '{target}'"
    )
    with subprocess.Popen(["/bin/sh", "-c", command], stdin=subprocess.PIPE) as pipe:
        assert pipe.stdin
        for _ in range(repetitions):
            pipe.stdin.writelines(blocks)
    shell_seconds = time.monotonic() - start
    shell_size = target.stat().st_size
    target.unlink()

    detail = f"{seconds:.1f} s, gzip | gpg {shell_seconds:.1f} s; the file is {size / shell_size:.2f} times as large"
    yield Figure(
        f"{bench.sizes.megabytes:,} MiB with gzip and PGP",
        shell_seconds / seconds,
        "of gzip | gpg",
        at_least=1.0,
        detail=detail,
    )
    yield Figure("memory growth", (peak - before) / 1024**2, "MiB", at_most=MAX_MEMORY_GROWTH_MIB)


def _make_rows() -> bytes:
    """Return 200,000 CSV rows that compress to about a quarter of their size, like real contacts."""
    generator = random.Random(1)  # noqa: S311 - test data
    names = ("Zoe", "Jurgen", "Lukasz", "Ann Lee", "Ingrid", "Paul")
    return "".join(
        f"C-{index:07},{generator.choice(names)}.{generator.randrange(10**6)}@example.org,{generator.choice(names)},"
        f"M{generator.randrange(999)},+49 30 {generator.randrange(10**7)},Acme {generator.randrange(9999)},DE,\n"
        for index in range(200_000)
    ).encode()
