"""Each condition of the verdict table is taken away once, and a test of the verdicts has to fail for it."""

import ast
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from exports.delivery.verdicts import proof_rules

SOURCE = Path(proof_rules.__file__).read_text(encoding="utf-8")
EQUIVALENT = frozenset[str]()
"""Conditions whose absence changes no verdict; each with its reason beside it."""


def make_mutants() -> Iterator[tuple[str, str]]:
    """Yield each part of an `and` or `or` with its line, and the module without that part."""
    count = sum(len(node.values) for node in ast.walk(ast.parse(SOURCE)) if isinstance(node, ast.BoolOp))
    for number in range(count):
        tree = ast.parse(SOURCE)
        parts = [(node, part) for node in ast.walk(tree) if isinstance(node, ast.BoolOp) for part in node.values]
        node, part = parts[number]
        node.values[node.values.index(part)] = ast.Constant(isinstance(node.op, ast.And))
        yield f"{part.lineno}: {ast.unparse(part)}", ast.unparse(ast.fix_missing_locations(tree))


MUTANTS = {name: text for name, text in make_mutants() if name.partition(": ")[2] not in EQUIVALENT}


@pytest.mark.mutants
@pytest.mark.parametrize("name", MUTANTS)
def test_each_condition_of_the_verdict_table_is_missed(name: str, tmp_path: Path) -> None:
    mutant = tmp_path / "proof_rules.py"
    mutant.write_text(MUTANTS[name], encoding="utf-8")
    options = ["-c", os.devnull, "--noconftest", "-p", "tests.support.mutants.mutated_table", "-qx"]
    done = subprocess.run(
        [sys.executable, "-m", "pytest", *options, "tests/unit/delivery"],
        env=os.environ | {"EXPORT_TEST_VERDICT_TABLE": str(mutant), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"},
        capture_output=True,
        text=True,
        check=False,
        timeout=300,
    )
    assert done.returncode == pytest.ExitCode.TESTS_FAILED, f"nothing notices that {name} is missing:\n{done.stdout}"
