"""Mutation tests for the proof rules, which decide whether a file was delivered.

If any one condition is removed from the rules, at least one unit test must fail.
"""

import ast
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from exports.delivery.verdicts import proof_rules

SOURCE = Path(proof_rules.__file__).read_text(encoding="utf-8")


def make_mutants() -> Iterator[tuple[str, str]]:
    """Yield (label, source code) for each mutant of the module under test.

    Each mutant disables one operand of an `and` or `or` expression. For example, `a and b` becomes `a and True`.
    """
    count = sum(len(node.values) for node in ast.walk(ast.parse(SOURCE)) if isinstance(node, ast.BoolOp))
    for number in range(count):
        tree = ast.parse(SOURCE)
        parts = [(node, part) for node in ast.walk(tree) if isinstance(node, ast.BoolOp) for part in node.values]
        node, part = parts[number]
        node.values[node.values.index(part)] = ast.Constant(isinstance(node.op, ast.And))
        yield f"{part.lineno}: {ast.unparse(part)}", ast.unparse(ast.fix_missing_locations(tree))


MUTANTS = dict(make_mutants())


@pytest.mark.mutants
@pytest.mark.parametrize("name", MUTANTS)
def test_removing_any_proof_condition_fails_the_unit_tests(name: str, tmp_path: Path) -> None:
    mutant = tmp_path / "proof_rules.py"
    mutant.write_text(MUTANTS[name], encoding="utf-8")
    options = ["-c", os.devnull, "--noconftest", "-p", "tests.support.mutants.mutated_table", "-qx"]
    done = subprocess.run(
        [sys.executable, "-m", "pytest", *options, "tests/unit/delivery/test_proof_rules.py"],
        env=os.environ | {"EXPORT_TEST_VERDICT_TABLE": str(mutant), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"},
        capture_output=True,
        text=True,
        check=False,
        timeout=300,
    )
    assert done.returncode == pytest.ExitCode.TESTS_FAILED, f"No test detects that {name} is missing:\n{done.stdout}"
