"""Tests for log messages: event names must be snake_case constants, and variable data goes in fields."""

import ast
import re
from collections.abc import Iterator

import pytest

from config.dev.processes import PROJECT

FILES = sorted(path for app in ("config", "exports", "reconciliation") for path in (PROJECT / app).rglob("*.py"))
LEVELS = {"debug", "info", "warning", "error", "exception", "critical", "log"}
NAME = re.compile(r"[a-z]+(_[a-z0-9]+)*")


def find_log_calls(source: str) -> Iterator[ast.Call]:
    """Yield every logger call in the source code."""
    if "getLogger" not in source:
        return
    tree = ast.parse(source)
    loggers = {
        target.id
        for node in ast.walk(tree)
        if isinstance(node, ast.Assign) and "getLogger" in ast.dump(node.value)
        for target in node.targets
        if isinstance(target, ast.Name)
    }
    for node in ast.walk(tree):
        match node:
            case ast.Call(func=ast.Attribute(value=ast.Name(id=name), attr=level)) if name in loggers:
                if level in LEVELS:
                    yield node


def find_violations(source: str) -> list[int]:
    """Return the line numbers of log calls without a valid event name."""
    return [call.lineno for call in find_log_calls(source) if not _is_named(call)]


def _is_named(call: ast.Call) -> bool:
    match call.args:
        case [ast.Constant(value=str(event))]:
            return NAME.fullmatch(event) is not None
        case _:
            return False


def test_all_log_events_have_constant_snake_case_names() -> None:
    found = {str(path.relative_to(PROJECT)): find_violations(path.read_text(encoding="utf-8")) for path in FILES}
    assert {path: lines for path, lines in found.items() if lines} == {}
    assert sum(len(list(find_log_calls(path.read_text(encoding="utf-8")))) for path in FILES) > 40


@pytest.mark.parametrize(
    "line",
    ['log.info("No grants for %s", who)', 'log.info(f"swept {n}")', 'log.info("Swept")', "log.warning(message)"],
)
def test_log_messages_must_be_event_names(line: str) -> None:
    assert find_violations(f'import logging\nlog = logging.getLogger("x")\n{line}\n') == [3]
    assert find_violations('import logging\nlog = logging.getLogger("x")\nlog.info("swept", extra={"n": 1})\n') == []
