"""Find all failpoints by parsing the source code, so that a new failpoint cannot go untested."""

import ast
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING

from exports.support.program import BASE_DIR

if TYPE_CHECKING:
    from collections.abc import Iterator

PACKAGES = ("exports", "reconciliation")


@cache
def all_points() -> frozenset[str]:
    """Return the name of every failpoint."""
    sources = (path.read_text() for path in _sources())
    return frozenset(name for source in sources if "failpoint" in source for name in _points_of(ast.parse(source)))


def _sources() -> Iterator[Path]:
    for package in PACKAGES:
        yield from sorted((BASE_DIR / package).rglob("*.py"))


def _points_of(tree: ast.Module) -> Iterator[str]:
    if not _imports_failpoint(tree):
        return  # Any function named `failpoint` here is unrelated.
    for function in ast.walk(tree):
        if isinstance(function, ast.FunctionDef):
            for call in _calls(function, "failpoint"):
                yield from _names(call.args[0], tree)


def _imports_failpoint(tree: ast.Module) -> bool:
    imports = [node for node in ast.walk(tree) if isinstance(node, ast.ImportFrom)]
    return any(node.module == "exports.support.failpoints" for node in imports)


def _names(argument: ast.expr, tree: ast.Module) -> Iterator[str]:
    """Yield every failpoint name that the expression `argument` can evaluate to.

    The expression must be a string literal, or an f-string that consists of one variable and a fixed suffix.
    """
    if isinstance(argument, ast.Constant):
        yield str(argument.value)
        return
    assert isinstance(argument, ast.JoinedStr), "A failpoint name must be a literal or an f-string"
    parameter, end = argument.values
    assert isinstance(parameter, ast.FormattedValue)
    assert isinstance(parameter.value, ast.Name)
    assert isinstance(end, ast.Constant)
    assert isinstance(end.value, str)
    yield from (f"{start}{end.value}" for start in _literals_for(parameter.value.id, tree))


def _literals_for(parameter: str, tree: ast.Module) -> Iterator[str]:
    for function in ast.walk(tree):
        if isinstance(function, ast.FunctionDef) and parameter in (names := [a.arg for a in function.args.args]):
            index = names.index(parameter) - (names[0] == "self")
            for call in _calls(tree, function.name):
                value = call.args[index]
                assert isinstance(value, ast.Constant), f"{function.name} must be called with a literal failpoint name"
                yield str(value.value)


def _calls(within: ast.AST, name: str) -> Iterator[ast.Call]:
    for node in ast.walk(within):
        if isinstance(node, ast.Call):
            called = node.func.attr if isinstance(node.func, ast.Attribute) else getattr(node.func, "id", None)
            if called == name:
                yield node
