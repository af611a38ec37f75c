"""`python -m tests.bench [PART …]`: every figure a ratio taken in the same run, its target beside it."""

import argparse
import logging
import os
import signal
import sys
import time
import traceback
from collections.abc import Sequence
from importlib import import_module
from pathlib import Path

import pytest

from config.dev.processes import DevstackError
from config.dev.stack import Stack
from tests.bench import parts
from tests.bench.bench import DURABLE, Bench, Sizes, set_up_django
from tests.bench.results import PartResult, format_table, write_results

INTERRUPTED = 130
"""As a shell calls the end by Ctrl-C."""


def main(arguments: Sequence[str]) -> int:
    """Measure; 0 when every part ran or had a reason not to, whatever its figures say."""
    options = _parse(arguments)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        with Stack(options.directory, postgres_options=DURABLE, report=_say) as stack:
            bench = Bench(
                stack, stack.prepare(), Sizes(finished_jobs=options.jobs, imported_contacts=options.rows), _say
            )
            set_up_django(bench.values)
            logging.disable(logging.ERROR)  # a line for each of a million rows would be measured too
            outcomes = [_measure(name, bench) for name in options.parts or parts.ORDINARY]
    except DevstackError as error:
        _say(str(error))
        return 1
    except KeyboardInterrupt:
        return INTERRUPTED
    file = options.results / f"bench-{time.strftime('%Y%m%d-%H%M%S')}.json"
    _say(f"\n{write_results(file, outcomes)}\n\n{format_table(outcomes)}\n\n{file}")
    return int(any(outcome.failed for outcome in outcomes))


def _parse(arguments: Sequence[str]) -> argparse.Namespace:
    names = [*parts.ORDINARY, parts.CONSOLE]
    parser = argparse.ArgumentParser(prog="make bench", description=__doc__)
    parser.add_argument("parts", nargs="*", choices=[*names, []], metavar="PART", help=", ".join(names))
    parser.add_argument("--directory", type=Path, default=Path("bench-data"), help="servers and data sets, kept")
    parser.add_argument("--results", type=Path, default=Path("bench-results"), help="where the JSON file goes")
    parser.add_argument("--jobs", type=int, default=Sizes().finished_jobs, help="finished jobs in the large data set")
    parser.add_argument("--rows", type=int, default=Sizes().imported_contacts, help="rows of the imported file")
    return parser.parse_args(arguments)


def _measure(name: str, bench: Bench) -> PartResult:
    _say(f"measuring {name}")
    outcome, began = PartResult(name), time.monotonic()
    try:
        bench.empty()
        outcome.figures = list(import_module(f"tests.bench.parts.{name}").run(bench))
    except pytest.skip.Exception as reason:
        outcome.skipped = str(reason)
    except (Exception, pytest.fail.Exception) as error:  # noqa: BLE001 - the other parts' figures are worth having
        traceback.print_exc()
        outcome.failed = f"{type(error).__name__}: {error}"
    outcome.seconds, outcome.load_after = time.monotonic() - began, os.getloadavg()[0]
    _say(format_table([outcome]))
    return outcome


def _say(line: str) -> None:
    print(line, flush=True)  # noqa: T201 - a command speaks


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
