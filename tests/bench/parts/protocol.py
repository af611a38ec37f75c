"""Lives per second, delivered nowhere, against pgbench and plain psycopg sending the same statements."""

import re
import secrets
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from statistics import median
from threading import local
from typing import Any
from uuid import UUID

import psycopg
from django.db import connections

from tests.bench.bench import Bench
from tests.bench.deliveries import live, repeat_side_by_side
from tests.bench.places import BenchDestination, make_place
from tests.bench.programs import Child, find_postgres_client, get_login, run_child
from tests.bench.programs import run as run_program
from tests.bench.results import Figure, format_rounds
from tests.support.database.capture import capture_statements

AT_ONCE = (1, 4, 16)
THREADS_A_PROCESS = 4
"""Slots of one worker process in the documented deployment."""
ROUNDS = 5
SECONDS = 3
MUST = 0.75
MUST_OF_PLAIN = 0.81
"""The same target, where plain psycopg threads reach 0.86 of pgbench."""
LOWEST, HIGHEST = 10**17, 9 * 10**17
"""Bounds of the random numbers that stand for ids; all of them are bigint to the driver."""


def run(bench: Bench) -> Iterator[Figure]:
    """Yield lives per second at 1, 4 and 16 at once, each round of ours beside one of the others'."""
    pgbench, place = find_postgres_client("pgbench"), make_place()
    statements = record_life(place)
    script, plain = bench.directory / "protocol.pgbench", bench.directory / "protocol.plain"
    script.write_text(_write_script(statements))
    plain.write_text("\n".join(statements))
    for at_once in AT_ONCE:
        with _run_lives(bench, at_once, "deliveries.run_lives", str(place.contract_id)) as ours:
            rounds = [(_count(ours), _run_pgbench(bench, pgbench, script, at_once)) for _ in range(ROUNDS)]
        yield _compare(at_once, "pgbench", rounds, MUST if at_once == max(AT_ONCE) else None)
    with (
        _run_lives(bench, at_once, "deliveries.run_lives", str(place.contract_id)) as ours,
        _run_lives(bench, at_once, "parts.protocol.replay_lives", str(plain)) as theirs,
    ):
        rounds = [(_count(ours), _count(theirs)) for _ in range(ROUNDS)]
    yield _compare(at_once, "plain psycopg", rounds, MUST_OF_PLAIN)


def _compare(at_once: int, other: str, rounds: list[tuple[float, float]], bound: float | None) -> Figure:
    ours, theirs = (median(each) for each in zip(*rounds, strict=True))
    ratios = [mine / their for mine, their in rounds]
    words = f"{ours:.0f} lives/s, {other} {theirs:.0f}; {format_rounds(ratios)}"
    return Figure(f"lives at once: {at_once}", median(ratios), f"of {other}", at_least=bound, beside=words)


@contextmanager
def _run_lives(bench: Bench, at_once: int, function: str, argument: str) -> Iterator[list[Child]]:
    """Run as many processes as that many lives at once take in a deployment."""
    threads = min(at_once, THREADS_A_PROCESS)
    with ExitStack() as stack:
        arguments = (function, str(threads), str(SECONDS), argument)
        children = [stack.enter_context(run_child(bench, *arguments)) for _ in range(at_once // threads)]
        for child in children:
            assert child.hear() == "ready"
        yield children


def _count(children: list[Child]) -> float:
    """Let all of them run at the same time; return lives per second."""
    for child in children:
        child.tell("go")
    return sum(int(child.hear()) for child in children) / SECONDS


def _run_pgbench(bench: Bench, program: str, script: Path, at_once: int) -> float:
    # Statements prepared once a session, as ours are: planned each time, pgbench would be slower than it can be.
    command = [program, "-n", "-M", "prepared", "-c", str(at_once), "-j", str(min(at_once, 2)), "-T", str(SECONDS)]
    output = run_program([*command, "-f", str(script)], **get_login(bench.url()))
    match = re.search(r"^tps = ([\d.]+)", output, re.MULTILINE)
    assert match is not None, output
    return float(match[1])


def record_life(place: BenchDestination) -> list[str]:
    """Return one life's statements, each after its role and a space, with {job} and {attempt} for its two ids."""
    live(place)  # the first opens the sessions
    with capture_statements("api") as created, capture_statements("worker") as worked:
        writes = live(place)
    ids = {"job": writes.job_id, "attempt": writes.attempt_id}
    sent = [f"api {each}" for each in created] + [f"worker {each}" for each in worked]
    return [_insert_ids(" ".join(re.sub(r"--.*", "", each).split()), ids) for each in sent]


def _insert_ids(text: str, ids: dict[str, UUID]) -> str:
    """Replace a life's ids by numbers that are told; they stand in longer texts too, which are put together then."""

    def compose(literal: re.Match[str]) -> str:
        # pgbench reads a colon followed by a name as a variable. JSON needs the colon after each key.
        found = composed = literal[0].replace(":", "-").replace('"-', '": ')
        for name, value in ids.items():
            number = f"' || lpad({{{name}}}::text, 32, '0') || '"
            composed = composed.replace(value.hex, number).replace(str(value), number)
        return found if composed == found else f"({composed})"

    return re.sub(r"'[^']*'", compose, text)


def _write_script(statements: list[str]) -> str:
    """Return the life as pgbench sends it. SET ROLE rides in the same round trip as the first statement of a role."""
    lines, last = [rf"\set {name} random({LOWEST}, {HIGHEST})" for name in ("job", "attempt")], ""
    for role, text in (each.split(" ", 1) for each in statements):
        line = text.rstrip(";").replace("{job}", ":job").replace("{attempt}", ":attempt") + ";"
        lines += [line] if role == last else ["\\startpipeline", f"SET ROLE exports_{role};", line, "\\endpipeline"]
        last = role
    return "\n".join(lines) + "\n"


def replay_lives(orders: Iterator[str], threads: str, seconds: str, file: str) -> Iterator[object]:
    """Send the statements by the driver alone, with nothing of ours around them (a measuring process)."""
    statements = []
    for role, text in (line.split(" ", 1) for line in Path(file).read_text().splitlines()):
        named = text.replace("%", "%%").replace("{job}", "%(job)s").replace("{attempt}", "%(attempt)s")
        statements.append((role, named.encode()))
    own, opened = local(), ExitStack()

    def replay() -> None:
        if not hasattr(own, "sessions"):
            own.sessions = {role: opened.enter_context(_connect(role)) for role in ("api", "worker")}
        ids = {name: LOWEST + secrets.randbelow(HIGHEST - LOWEST) for name in ("job", "attempt")}
        for role, text in statements:
            own.sessions[role].execute(text, ids, prepare=True)

    with opened:
        yield from repeat_side_by_side(orders, replay, int(threads), float(seconds))


def _connect(role: str) -> psycopg.Connection[Any]:
    parameters = connections[role].get_connection_params()
    return psycopg.connect(**parameters | {"cursor_factory": psycopg.Cursor}, autocommit=True)
