"""Disables the branches of loaded modules one at a time, so that many mutants can share a costly set-up."""

import ast
import inspect
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cached_property
from types import CodeType, FunctionType, ModuleType
from typing import Any, NamedTuple

import pytest

_HOOK = "_is_branch_taken"


class Branch(NamedTuple):
    function: str
    line: int
    condition: str


class BranchSwitch:
    """Decides each `if`, conditional expression and `case` of the modules that it has instrumented.

    Attributes:
        taken: The branches that have run since the caller last emptied this set.
    """

    def __init__(self) -> None:
        self.branches: list[Branch] = []
        self.taken: set[Branch] = set()
        self._disabled: Branch | None = None

    def instrument(self, module: ModuleType, monkeypatch: pytest.MonkeyPatch) -> None:
        """Replace the code of the module's functions, because other modules have already imported them by name."""
        tree = ast.parse(inspect.getsource(module))
        for definition in ast.walk(tree):
            if isinstance(definition, ast.FunctionDef):
                self._add_hooks(definition)

        compiled = compile(ast.fix_missing_locations(tree), inspect.getfile(module), "exec")
        codes = {code.co_qualname: code for code in _list_codes(compiled)}
        monkeypatch.setattr(module, _HOOK, self._decide, raising=False)
        for function in _list_functions(module, module):
            monkeypatch.setattr(function, "__code__", codes[function.__qualname__])

    @contextmanager
    def disable(self, branch: Branch) -> Iterator[None]:
        self._disabled = branch
        try:
            yield
        finally:
            self._disabled = None

    def _add_hooks(self, function: ast.FunctionDef) -> None:
        for node in list(ast.walk(function)):
            if isinstance(node, ast.If | ast.IfExp):
                node.test = self._hook(Branch(function.name, node.lineno, ast.unparse(node.test)), node.test)
            elif isinstance(node, ast.match_case) and "assert_never" not in ast.unparse(node):
                heading = ast.unparse(node).splitlines()[0]
                node.guard = self._hook(
                    Branch(function.name, node.pattern.lineno, heading), node.guard or ast.Constant(value=True)
                )

    def _hook(self, branch: Branch, condition: ast.expr) -> ast.Call:
        self.branches.append(branch)
        return ast.Call(ast.Name(_HOOK, ast.Load()), [ast.Constant(len(self.branches) - 1), condition], [])

    def _decide(self, number: int, condition: object) -> bool:
        branch = self.branches[number]
        if not condition or branch == self._disabled:
            return False
        self.taken.add(branch)
        return True


def _list_codes(parent: CodeType) -> Iterator[CodeType]:
    for constant in parent.co_consts:
        if isinstance(constant, CodeType):
            yield constant
            yield from _list_codes(constant)


def _list_functions(owner: Any, module: ModuleType) -> Iterator[FunctionType]:
    """Yield the functions, methods and properties that are written in the module."""
    for member in vars(owner).values():
        match member:
            case type() if owner is module and member.__module__ == module.__name__:
                yield from _list_functions(member, module)
            case property(fget=function) | cached_property(func=function) | function:
                if isinstance(function, FunctionType) and function.__code__.co_filename == module.__file__:
                    yield function
