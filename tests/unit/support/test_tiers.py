"""Tests for the checks that keep `make test` the same on every machine."""

import re
import subprocess
import sys
import xml.etree.ElementTree as ET

import pytest

from exports.support.program import BASE_DIR
from tests.support.tiers import read_folders

CASES = {
    "starts_python": "def test(): subprocess.run([sys.executable, '-V'])",
    "starts_a_program": "def test(): subprocess.run(['true'])",
    "has_a_fixture_that_starts_a_program": (
        "@pytest.fixture(scope='session')\ndef server(): subprocess.run(['true'])\ndef test(server): pass"
    ),
    "skips": "def test(): pytest.skip()",
    "has_a_skip_mark": "@pytest.mark.skip\ndef test(): pass",
    "skips_its_module": "pytest.importorskip('missing')",
}


@pytest.fixture(scope="module")
def failures(tmp_path_factory: pytest.TempPathFactory) -> dict[str, str]:
    """Run each case in a project whose `make test` has the folder `fast`. Return the failure messages by file."""
    project = tmp_path_factory.mktemp("project")
    (project / "pyproject.toml").write_text('[tool.pytest.ini_options]\ntestpaths = ["fast"]\n')
    for folder in ("fast", "slow"):
        (project / folder).mkdir()
        for name, source in CASES.items():
            (project / folder / f"test_{name}.py").write_text(f"import subprocess, sys, pytest\n{source}\n")

    options = ["--disable-plugin-autoload", "-p", "tests.support.plugins.tiers", "--import-mode=importlib"]
    options += ["--continue-on-collection-errors", f"--junitxml={project}/report.xml", "-o", "junit_family=xunit1"]
    command = [sys.executable, "-m", "pytest", *options, str(project / "fast"), str(project / "slow")]
    subprocess.run(command, cwd=BASE_DIR, capture_output=True, check=False, timeout=60)

    cases = ET.parse(project / "report.xml").findall(".//testcase")  # noqa: S314 - pytest wrote it
    assert len(cases) == 2 * len(CASES)
    return {case.attrib["file"]: str(part.text) for case in cases for part in case if part.tag != "skipped"}


def test_make_test_fails_a_test_that_skips_or_needs_another_program(failures: dict[str, str]) -> None:
    assert set(failures) == {f"fast/test_{name}.py" for name in CASES if name != "starts_python"}


def test_failure_says_where_the_test_belongs(failures: dict[str, str]) -> None:
    assert [file for file, message in failures.items() if "only `make test-all` runs" not in message] == []


def test_ci_runs_every_folder() -> None:
    folders = {file.relative_to(BASE_DIR).parts[1] for file in BASE_DIR.glob("tests/**/test_*.py")}
    (command,) = re.findall(r'make test-all ARGS="(.*)"', (BASE_DIR / ".ci/run").read_text())
    in_ci = {*read_folders(BASE_DIR), *(BASE_DIR / argument for argument in command.split())}

    assert {BASE_DIR / "tests" / folder for folder in folders} <= in_ci
