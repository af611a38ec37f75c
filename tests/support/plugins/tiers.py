"""Makes `make test` run the same tests on every machine.

In its folders, a test fails if it skips, or if it starts a program that the README does not ask for. The second rule
catches such a test on the machine of its author, who has the program.
"""

import os
import shutil
import sys
import tempfile
from collections.abc import Generator
from pathlib import Path
from typing import Any

import pytest

from tests.support.tiers import is_in_make_test

_ALLOWED_PROGRAMS = {Path(sys.executable).resolve(), Path("/bin/sh").resolve()}  # make itself needs sh
_ADVICE = "Move the test to a folder that only `make test-all` runs. See tests/support/README.md."


class ProgramCheck:
    """Fails a test of `make test` that starts anything but Python, `sh` or a script in the temporary directory."""

    def __init__(self) -> None:
        self._is_active = False
        sys.addaudithook(self._check)

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> Generator[None, object, object]:
        self._is_active = is_in_make_test(item)
        try:
            return (yield)
        finally:
            self._is_active = False

    def _check(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event != "subprocess.Popen" or not self._is_active:
            return
        name = os.fsdecode(arguments[0])
        program = Path(shutil.which(name) or name).resolve()
        if program not in _ALLOWED_PROGRAMS and not program.is_relative_to(Path(tempfile.gettempdir()).resolve()):
            pytest.fail(f"`make test` must not need {name}. {_ADVICE}")


def pytest_configure(config: pytest.Config) -> None:
    config.pluginmanager.register(ProgramCheck())


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: pytest.Collector) -> Generator[None, Any, Any]:
    report = yield
    _refuse_skip(report, collector)
    return report


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, Any]:
    report = yield
    _refuse_skip(report, item)
    return report


def _refuse_skip(report: pytest.CollectReport | pytest.TestReport, node: pytest.Item | pytest.Collector) -> None:
    if report.skipped and is_in_make_test(node):
        report.outcome = "failed"
        report.longrepr = f"`make test` skips nothing. {_ADVICE}\n{report.longrepr}"
