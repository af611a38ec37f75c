"""Tests that no module in tests/ imports a test module or a conftest.

This rule allows each test module to be moved or deleted on its own.
"""

import ast
from collections.abc import Iterator

import pytest

from config.dev.processes import PROJECT

TEST_PACKAGES = ("tests.unit", "tests.integration", "tests.e2e", "tests.conftest", "conftest")


def find_forbidden_imports(source: str) -> Iterator[int]:
    """Yield the line number of each relative import, and of each import of a test module or conftest."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import | ast.ImportFrom):
            prefix = f"{'.' * node.level}{node.module}." if isinstance(node, ast.ImportFrom) else ""
            if any((prefix + alias.name).startswith((".", *TEST_PACKAGES)) for alias in node.names):
                yield node.lineno


def test_no_module_imports_a_test_module_or_conftest() -> None:
    paths = sorted((PROJECT / "tests").rglob("*.py"))
    violations = [f"{path}:{line}" for path in paths for line in find_forbidden_imports(path.read_text("utf-8"))]

    assert paths
    assert violations == [], "Move the shared code to tests/support."


@pytest.mark.parametrize(
    "source",
    [
        "import tests.unit.test_files",
        "from tests import conftest",
        "from . import test_files",
        "if TYPE_CHECKING: from tests.integration.api.conftest import caller",
    ],
)
def test_importing_a_test_file_is_forbidden(source: str) -> None:
    assert list(find_forbidden_imports(source)) == [1]
