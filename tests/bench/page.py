"""Put a report of `make bench`, tests/bench/reports/report.json, into docs/performance.md, and draw its chart."""

import json
from collections.abc import Sequence
from pathlib import Path
from typing import Any, NamedTuple

from tests.bench import parts
from tests.bench.chart import draw_chart, find_speeds
from tests.bench.results import Figure, PartResult, find_figure
from tests.support.docs.pages import DOCS, format_table, replace_block


class Row(NamedTuple):
    """A line of the page. `measure` is a pattern for `find_figure()`."""

    label: str
    part: str
    measure: str


TABLES = {
    "needs": (
        Row("CPU time of the first import", "imports", "first import *, CPU time"),
        Row("CPU time on the best night", "imports", "daily *, CPU time"),
        Row("CPU time on the worst night", "imports", "* every row, CPU time"),
        Row("The same, compared with the plain script", "imports", "* every row"),
        Row("Peak memory of an import", "imports", "worker's peak memory"),
        Row("Database space for the contacts", "imports", "database space *"),
        Row("Further space after the worst night", "imports", "database growth *"),
        Row("Memory of the idle application, without its servers", "idle", "4 *: application memory"),
    ),
    "capacity": (
        Row("CPU time per export, on loopback", "end_to_end", "loopback: CPU per export"),
        Row("CPU time per export, 100 ms away", "end_to_end", "100 ms: CPU per export"),
        Row("Time until an idle installation starts an export, p99", "latency", "idle, p99"),
        Row("The same, at half of the measured capacity", "latency", "at half *"),
        Row("Response to a cancellation at that load, p99", "cancel", "response at half *"),
    ),
    "campaigns": (
        Row("Not sent recently", "campaigns", "not sent recently"),
        Row("The same, with one row per household", "campaigns", "the same for households"),
        Row("A tenth of the contacts, by date", "campaigns", "a tenth, by date"),
        Row("The preview of a plain file", "campaigns", "preview: everyone"),
        Row("The preview of the best 5,000 households that were not sent recently", "campaigns", "preview: all three"),
    ),
    "matching": (
        Row("FEBRL 4: found by a register", "matching", "FEBRL 4, register: left out"),
        Row("FEBRL 4: found by objections", "matching", "FEBRL 4, objections: left out"),
        Row("City: found by a register", "matching", "city, register: left out"),
        Row("City: found by objections", "matching", "city, objections: left out"),
        Row("City: others left out by a register", "matching", "city, register: others left out"),
        Row("City: others left out by objections", "matching", "city, objections: others left out"),
        Row("The same, among English names", "matching", "city, English names, objections: others left out"),
        Row("The same, among Punjabi names", "matching", "city, Punjabi names, objections: others left out"),
    ),
    "doubts": (
        Row("Sent after moving", "doubts", "moved: objectors sent"),
        Row("Sent without a street", "doubts", "no street: objectors sent"),
        Row("Strangers left out by letters that find nobody", "doubts", "unmatched requests: strangers left out"),
        Row("Strangers left out by the other requests", "doubts", "other requests: strangers left out"),
        Row("Listed, but sent", "doubts", "phone register: listed people sent"),
        Row("Left out for a listed number in their notes", "doubts", "phone register: others left out at home"),
        Row("Left out in London by an American register", "doubts", "phone register: others left out abroad"),
    ),
}
BESIDE_PLAIN_TASK = {
    "200 exports; 5% of requests break; the partner collects files at once": "files are collected",
    "The same, but the files stay": "files stay",
    "100 cancellations at random moments": "cancellations",
    "CPU time per export": "CPU time per export",
}
SENDERS = ("this application", "the plain task")
MOVERS = {
    "A former address, in a file": "former address, in a file",
    "A former address, in a single request": "former address",
    "A former number": "former number",
    "A number in a note": "labelled number",
    "An email address in a note": "labelled email",
    "A present number": "present number",
    "An outsider's number that a contact has dropped": "outsider with a dropped number",
}
MOVER_COUNTS = ("objectors sent", "strangers left out", "strangers confirmed")
REPORT = Path(__file__).with_name("reports") / "report.json"


def publish(file: Path, docs: Path = DOCS) -> None:
    report = json.loads(file.read_text(encoding="utf-8"))
    results = [_read_result(stored) for stored in report["parts"]]

    blocks = {name: _render_rows(rows, results) for name, rows in TABLES.items()}
    blocks["missed targets"] = _render_missed(results)
    blocks["plain task"] = _render_plain_task(results)
    blocks["movers"] = _render_movers(results)
    measured = {result.part for result in results if result.is_complete}
    blocks["run"] = _describe_run(report)
    if missing := [part for part in parts.ALL if part not in measured]:
        blocks["run"] += f"\n\nThese parts were not measured: {', '.join(missing)}."

    page = docs / "performance.md"
    text = page.read_text(encoding="utf-8")
    for name, content in blocks.items():
        text = replace_block(text, name, content)
    (docs / "pictures/comparisons.svg").write_text(draw_chart(find_speeds(results)), encoding="utf-8")
    page.write_text(text, encoding="utf-8")


def _describe_run(report: dict[str, Any]) -> str:
    machine = report["machine"]
    sizes = report["sizes"]
    return (
        f"These figures come from `make bench` with version {report['release']}, "
        f"{sizes['contacts']:,} contacts and uploads of {sizes['megabytes']:,} MiB. "
        f"The machine ran {machine['system']} and Python {machine['python']}, with "
        f"{machine['cores']} logical processors and {machine['memory_gb']} GB of memory."
    )


def _read_result(stored: dict[str, Any]) -> PartResult:
    return PartResult(**stored | {"figures": [Figure(**figure) for figure in stored["figures"]]})


def _render_rows(rows: Sequence[Row], results: Sequence[PartResult]) -> str:
    lines = []
    for row in rows:
        if figure := find_figure(results, row.part, row.measure):
            lines.append((row.label, figure.format_value(), figure.detail))
        else:
            lines.append((row.label, "not measured", ""))
    return format_table(("Measurement", "Result", "Details"), lines)


def _render_plain_task(results: Sequence[PartResult]) -> str:
    lines = []
    for label, measure in BESIDE_PLAIN_TASK.items():
        cells = [label]
        for sender in SENDERS:
            figure = find_figure(results, "plain_task", f"{sender}: {measure}")
            cells.append(f"**{figure.format_value()}** ({figure.detail})" if figure else "not measured")
        lines.append(cells)
    return format_table(("", *map(str.capitalize, SENDERS)), lines)


def _render_movers(results: Sequence[PartResult]) -> str:
    lines = []
    for label, group in MOVERS.items():
        figures = [find_figure(results, "movers", f"{group}: {count}") for count in MOVER_COUNTS]
        lines.append([label, *(figure.format_value() if figure else "not measured" for figure in figures)])
    return format_table(("The objection gives", *map(str.capitalize, MOVER_COUNTS)), lines)


def _render_missed(results: Sequence[PartResult]) -> str:
    lines = [
        (parts.TITLES[result.part], figure.measure, figure.format_value(), figure.format_target())
        for result in results
        for figure in result.figures
        if figure.is_missed
    ]
    if not lines:
        return "No measurement missed its target."
    return format_table(("Subject", "Measurement", "Result", "Target"), lines)


if __name__ == "__main__":
    publish(REPORT)
