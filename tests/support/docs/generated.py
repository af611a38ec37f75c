"""Generate documentation tables from the code. Run `python -m tests.support.docs.generated` to update the pages.

Each table is written between the markers `<!-- begin NAME -->` and `<!-- end NAME -->`.
"""

import ast
import inspect
import re
from collections.abc import Callable, Iterable
from itertools import pairwise

import yaml

from config.env import VARIABLES, Environment
from config.processes import PROCESSES
from exports.conf import ExportSettings
from exports.delivery.proof_rules import RULES, UNPROVEN
from exports.feed_kinds import FeedKind
from exports.support.program import BASE_DIR
from tests.support.docs.pages import DOCS, format_table, replace_block

UNSTABLE_SETTINGS = {
    "DEBUG",
    "EXPORT_BROKER_TIMEOUT_SECONDS",
    "EXPORT_CANCEL_LOCK_TIMEOUT_MS",
    "EXPORT_CLEAN_UP_EVERY_SECONDS",
    "EXPORT_DISPATCH_BATCH",
    "EXPORT_DISPATCH_DEPTH",
    "EXPORT_DISPATCH_POLL_MS",
    "EXPORT_FAILPOINTS",
    "EXPORT_HEARTBEAT_SECONDS",
    "EXPORT_LEASE_SECONDS",
    "EXPORT_RECOVER_EVERY_SECONDS",
    "EXPORT_RENEW_SECONDS",
    "EXPORT_SERVER_BUILDS",
    "EXPORT_STOP_POLL_SECONDS",
    "EXPORT_SWEEP_AFTER_SECONDS",
    "EXPORT_SWEEP_BATCH",
    "EXPORT_SWEEP_EVERY_SECONDS",
}
"""The settings for tuning and development, which a release does not promise to keep."""


def render_verdicts() -> str:
    """Return the documentation table of the rules that decide whether a file was delivered."""
    rows = [(row.name, row.verdict) for row in RULES] + [("anything else", UNPROVEN)]
    return format_table(("Rule", "Verdict", "Reason"), ((name, each.conclusion, each.reason) for name, each in rows))


def _join_sorted(values: Iterable[object]) -> str:
    return ", ".join(sorted(str(value) for value in values))


def _read_field_docstrings(cls: type) -> dict[str, str]:
    (definition,) = ast.parse(inspect.getsource(cls)).body
    assert isinstance(definition, ast.ClassDef)
    return {
        ast.unparse(field.target): " ".join(ast.literal_eval(docstring.value).split())
        for field, docstring in pairwise(definition.body)
        if isinstance(field, ast.AnnAssign) and isinstance(docstring, ast.Expr)
    }


def render_settings() -> str:
    """Return the table of the stable environment variables for the documentation.

    Raise KeyError if a setting has no docstring.
    """
    docstrings = _read_field_docstrings(Environment) | _read_field_docstrings(ExportSettings)
    rows = []
    for variable, name in VARIABLES.items():
        if variable in UNSTABLE_SETTINGS:
            continue
        field = Environment.model_fields.get(name)
        default = field.default if field else getattr(ExportSettings(), name)
        rows.append((f"`{variable}`", "" if default in ("", (), None) else f"`{default}`", docstrings[name]))
    return format_table(("Variable", "Default", "Description"), rows)


def render_unstable_settings() -> str:
    return _join_sorted(f"`{variable}`" for variable in UNSTABLE_SETTINGS)


def render_processes() -> str:
    """Return the documentation table that lists the application's processes."""
    rows = (
        (f"`{name}`", process.purpose, _join_sorted(f"`exports_{role}`" for role in process.roles))
        for name, process in PROCESSES.items()
    )
    return format_table(("Process", "Purpose", "Database roles"), rows)


def render_stable_metrics() -> str:
    """Return the list of the metrics that the shipped alerts use."""
    groups = yaml.safe_load((BASE_DIR / "deploy/alerts.yml").read_text())["groups"]
    expressions = " ".join(rule["expr"] for group in groups for rule in group["rules"])
    return _join_sorted(f"`{name}`" for name in set(re.findall(r"exports_\w+", expressions)))


def render_events() -> str:
    rows = (
        (
            f"`{kind}`",
            kind.label,
            "Yes" if kind.is_problem else "",
            " or ".join(f"`{name}`" for name in kind.duty.permissions),
        )
        for kind in FeedKind
    )
    return format_table(("Type", "In the console", "A problem", "Permission to act"), rows)


TABLES: dict[str, Callable[[], str]] = {
    "events": render_events,
    "processes": render_processes,
    "settings": render_settings,
    "stable metrics": render_stable_metrics,
    "unstable settings": render_unstable_settings,
    "verdicts": render_verdicts,
}
"""Maps the name of each generated documentation table to the function that renders it."""


def update_tables(text: str) -> str:
    """Return the text of a documentation page after regenerating its tables."""
    for name, render in TABLES.items():
        if f"<!-- begin {name} -->" in text:
            text = replace_block(text, name, render())
    return text


if __name__ == "__main__":
    for page in DOCS.rglob("*.md"):
        page.write_text(update_tables(page.read_text()))
