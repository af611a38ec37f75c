"""Finds the application code that a process can run, by reading the source.

A top-level definition is reachable if reachable code names it. A method is reachable if its class is, and if reachable
code uses an attribute of that name. This can find too much, because the type of the attribute's owner is unknown.
"""

import ast
import fnmatch
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import cache

from exports.support.program import BASE_DIR

PACKAGES = ("config", "exports", "reconciliation")


@dataclass
class Definition:
    """A function, method, class or constant, and what its code uses.

    Attributes:
        references: Dotted paths. One that is built at run time has a wildcard.
        methods: For a class, the names of its methods.
    """

    references: set[str] = field(default_factory=set)
    attributes: set[str] = field(default_factory=set)
    methods: set[str] = field(default_factory=set)


@cache
def read_definitions() -> dict[str, Definition]:
    """Return all definitions by dotted path."""
    definitions: dict[str, Definition] = defaultdict(Definition)
    for package in PACKAGES:
        for file in (BASE_DIR / package).rglob("[!0-9]*.py"):  # without the migrations
            module = ".".join(file.relative_to(BASE_DIR).with_suffix("").parts).removesuffix(".__init__")
            _ModuleReader(module, definitions).read(ast.parse(file.read_text()))
    return dict(definitions)


class _ModuleReader:
    def __init__(self, module: str, definitions: dict[str, Definition]) -> None:
        self._module = module
        self._definitions = definitions
        self._imports: dict[str, str] = {}

    def read(self, tree: ast.Module) -> None:
        for node in ast.walk(tree):
            if isinstance(node, ast.ImportFrom):
                for alias in node.names:
                    self._imports[alias.asname or alias.name] = f"{node.module}.{alias.name}"
        if self._module == "exports.models":  # The only package that exports its modules' names.
            for name, origin in self._imports.items():
                self._definitions[f"{self._module}.{name}"].references.add(origin)

        for statement in tree.body:
            match statement:
                case ast.ClassDef():
                    self._read_class(statement)
                case ast.FunctionDef(name) | ast.Assign([ast.Name(name)]) | ast.AnnAssign(ast.Name(name)):
                    self._read_code(name, statement)

    def _read_class(self, node: ast.ClassDef) -> None:
        for part in (*node.bases, *node.body):
            if isinstance(part, ast.FunctionDef):
                self._definitions[f"{self._module}.{node.name}"].methods.add(part.name)
                self._read_code(f"{node.name}.{part.name}", part)
            else:
                self._read_code(node.name, part)

    def _read_code(self, name: str, code: ast.AST) -> None:
        definition = self._definitions[f"{self._module}.{name}"]
        for node in ast.walk(code):
            if isinstance(node, ast.Attribute):
                definition.attributes.add(node.attr)
            path = self._resolve(node)
            if path and not path.endswith("*"):  # A module alone runs nothing.
                definition.references.add(path)

    def _resolve(self, node: ast.AST) -> str:
        match node:
            case ast.Name(name):
                return self._imports.get(name, f"{self._module}.{name}")
            case ast.Attribute(owner, name) if path := self._resolve(owner):
                return f"{path}.{name}"
            case ast.Call(ast.Name("import_module"), [ast.JoinedStr(parts)]):
                return "".join(str(part.value) if isinstance(part, ast.Constant) else "*" for part in parts)
            case ast.Attribute(ast.Call(ast.Name("get_settings")), "policy"):
                return "exports.queue.policy.BuiltInPolicy"
        return ""


def find_reachable(entry_points: Iterable[str]) -> set[str]:
    """Return the dotted paths of the definitions that the entry points, which may have wildcards, can reach."""
    definitions = read_definitions()
    reachable: set[str] = set()
    attributes: set[str] = set()
    found = set(_expand(entry_points))
    while found:
        reachable |= found
        candidates: set[str] = set()
        for path in found:
            attributes |= definitions[path].attributes
            candidates.update(_expand(definitions[path].references))
        for path in reachable:
            for method in definitions[path].methods:
                if method in attributes or method.startswith("__"):
                    candidates.add(f"{path}.{method}")
        found = candidates - reachable
    return reachable


def _expand(patterns: Iterable[str]) -> Iterator[str]:
    definitions = read_definitions()
    for pattern in patterns:
        if pattern in definitions:
            yield pattern
        elif "*" in pattern:
            yield from fnmatch.filter(definitions, pattern)
