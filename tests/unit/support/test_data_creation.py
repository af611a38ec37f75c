"""Checks that tests insert ORM rows only through factories.

This way, adding a required column to a model means updating just one factory.
"""

import ast
from collections.abc import Iterator

import pytest
from django.apps import apps

from config.dev.processes import PROJECT

FACTORIES = PROJECT / "tests" / "support" / "factories"
INSERT_METHODS = {"create", "bulk_create", "get_or_create", "update_or_create", "create_user", "create_superuser"}
MODELS = {model.__name__ for model in apps.get_models()}
MANAGERS = {"objects"} | {
    relation.get_accessor_name() for model in apps.get_models() for relation in model._meta.related_objects
}


def find_direct_inserts(node: ast.AST) -> Iterator[int]:
    """Yield the line number of each ORM insert outside a `pytest.raises()` block."""
    if isinstance(node, ast.With) and any(ast.unparse(item).startswith("pytest.raises(") for item in node.items):
        return
    match node:
        case ast.Call(func=ast.Attribute(attr="save", value=ast.Call(func=ast.Name(id=name)))) if name in MODELS:
            yield node.lineno
        case ast.Call(func=ast.Attribute(attr=method, value=receiver)) if method in INSERT_METHODS:
            if any(isinstance(part, ast.Attribute) and part.attr in MANAGERS for part in ast.walk(receiver)):
                yield node.lineno
    for child in ast.iter_child_nodes(node):
        yield from find_direct_inserts(child)


def test_only_factories_insert_rows_through_the_orm() -> None:
    paths = sorted(path for path in (PROJECT / "tests").rglob("*.py") if FACTORIES not in path.parents)
    violations = [f"{path}:{line}" for path in paths for line in find_direct_inserts(ast.parse(path.read_bytes()))]

    assert paths
    assert violations == [], "Use or add a factory in tests/support/factories."


@pytest.mark.parametrize(
    ("source", "lines"),
    [
        ("Tenant.objects.create()", [1]),
        ("Hold.objects.using('api').bulk_create([])", [1]),
        ("destination.secrets.create()", [1]),
        ("Tenant(slug='acme').save()", [1]),
        ("TenantFactory.create(name=Tenant.objects.get().name)", []),
        ("tenant.save()", []),
        ("with pytest.raises(IntegrityError): Tenant.objects.create()", []),
    ],
)
def test_linter_detects_direct_orm_inserts(source: str, lines: list[int]) -> None:
    assert list(find_direct_inserts(ast.parse(source))) == lines
