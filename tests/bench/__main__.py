"""Run benchmarks and print each result next to its target.

If a result is a ratio of two measurements, both were taken in the same run.
"""

import argparse
import os
import signal
import sys
import time
import traceback
from collections.abc import Sequence
from importlib import import_module
from pathlib import Path

import pytest

from config.dev.stack import Stack
from config.embedded.processes import DevstackError
from tests.bench import parts
from tests.bench.bench import DURABLE, Bench, Sizes, load_console, set_up_django
from tests.bench.chart import draw_chart, find_speeds
from tests.bench.results import PartResult, format_table, write_results

INTERRUPTED = 130
"""The conventional exit status after SIGINT."""


def main(arguments: Sequence[str]) -> int:
    """Run the selected benchmarks and return the exit status.

    If a benchmark misses its target, this is reported but does not count as an error.
    """
    options = _parse(arguments)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    file = options.results / f"bench-{time.strftime('%Y%m%d-%H%M%S')}.json"
    results = []
    try:
        with Stack(options.directory, postgres_options=DURABLE, report=_print) as stack:
            sizes = Sizes(options.jobs, options.rows, options.small_rows or options.rows // 20, options.megabytes)
            bench = Bench(stack, stack.prepare(), sizes, options.rounds, _print)
            set_up_django(bench.values)
            if parts.CONSOLE in options.parts:
                load_console()
            for name in options.parts or parts.DEFAULT:
                results.append(_measure(name, bench))
                # A full run takes over an hour, so one that is interrupted keeps its finished parts.
                machine = write_results(file, results, sizes)
    except DevstackError as error:
        _print(str(error))
        return 1
    except KeyboardInterrupt:
        return INTERRUPTED
    _print(f"\n{machine}\n\n{format_table(results)}\n\n{file}")
    if speeds := find_speeds(results):
        chart = file.with_suffix(".svg")
        chart.write_text(draw_chart(speeds), encoding="utf-8")
        _print(str(chart))
    return int(any(result.failed for result in results))


def _parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="make bench", description=__doc__)
    parser.add_argument("parts", nargs="*", choices=[*parts.ALL, []], metavar="PART", help=", ".join(parts.ALL))
    parser.add_argument("--directory", type=Path, default=Path("bench-data"), help="caches servers and data sets")
    parser.add_argument("--results", type=Path, default=Path("bench-results"), help="receives the report and the chart")
    parser.add_argument("--rounds", type=int, default=3, help="repetitions of each comparison")
    parser.add_argument("--jobs", type=int, default=67_000, help="exports in the long history of the console part")
    parser.add_argument("--rows", type=int, default=1_000_000, help="contacts in the large data set")
    parser.add_argument("--small-rows", type=int, help="contacts in the small data set (default: 5%% of --rows)")
    parser.add_argument("--megabytes", type=int, default=1_024, help="file size for the packing and upload parts")
    return parser.parse_args(arguments)


def _measure(name: str, bench: Bench) -> PartResult:
    _print(f"measuring {name}")
    result = PartResult(name)
    start = time.monotonic()
    try:
        bench.delete_exports()
        with bench.session() as admin:  # Processes would work through those that an earlier part recorded.
            admin.execute("TRUNCATE privacy_requests CASCADE")
        if name == parts.CONSOLE:  # its data set starts as a copy of this database
            bench.delete_tenants()
        result.figures.extend(import_module(f"tests.bench.parts.{name}").run(bench))
    except pytest.skip.Exception as reason:
        result.skipped = str(reason)
    except (Exception, pytest.fail.Exception) as error:  # noqa: BLE001 - reported, and the remaining parts still run
        traceback.print_exc()
        result.failed = f"{type(error).__name__}: {error}"
    result.seconds = time.monotonic() - start
    result.load_after = os.getloadavg()[0]
    _print(format_table([result]))
    return result


def _print(line: str) -> None:
    print(line, flush=True)  # noqa: T201 - command output


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
