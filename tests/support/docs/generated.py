"""The parts of the documentation that are made from the code: `python -m tests.support.docs.generated` writes them.

A part stands between `<!-- begin NAME -->` and `<!-- end NAME -->`; a test holds each equal to what the code says.
"""

import ast
import inspect
import re
from collections.abc import Callable, Iterable
from itertools import pairwise

from config.dev.processes import PROJECT
from config.env import VARIABLES, Environment
from config.processes import PROCESSES
from exports.conf import ExportSettings
from exports.database.roles import DEFAULTS
from exports.delivery.verdicts.proof_rules import RULES, UNPROVEN
from exports.states import TRANSITIONS

DOCS = PROJECT / "docs"


def _table(head: Iterable[str], rows: Iterable[Iterable[str]]) -> str:
    head = list(head)
    lines = [head, ["---"] * len(head), *(list(row) for row in rows)]
    return "\n".join(f"| {' | '.join(cells)} |" for cells in lines)


def verdicts() -> str:
    """Return the table of verdicts."""
    rows = [(row.name, row.verdict) for row in RULES] + [("anything else", UNPROVEN)]
    return _table(("evidence", "outcome", "because"), ((name, each.conclusion, each.reason) for name, each in rows))


def _listed(values: Iterable[object]) -> str:
    return ", ".join(sorted(str(value) for value in values))


def transitions() -> str:
    """Return the table of transitions with the logins that may make them."""
    rows = ((str(before or "(born)"), str(after), _listed(roles)) for (before, after), roles in TRANSITIONS.items())
    return _table(("from", "to", "by"), rows)


def role_defaults() -> str:
    """Return what each login starts with."""
    names = sorted({name for defaults in DEFAULTS.values() for name in defaults})
    rows = ((f"`{role}`", *(defaults.get(name, "") for name in names)) for role, defaults in DEFAULTS.items())
    return _table(("login", *(f"`{name}`" for name in names)), rows)


def _read_field_docstrings(cls: type) -> dict[str, str]:
    (definition,) = ast.parse(inspect.getsource(cls)).body
    assert isinstance(definition, ast.ClassDef)
    return {
        ast.unparse(field.target): " ".join(ast.literal_eval(docstring.value).split())
        for field, docstring in pairwise(definition.body)
        if isinstance(field, ast.AnnAssign) and isinstance(docstring, ast.Expr)
    }


def settings() -> str:
    """Return the table of environment variables. Raises KeyError for a setting without a docstring."""
    docstrings = _read_field_docstrings(Environment) | _read_field_docstrings(ExportSettings)
    rows = []
    for variable, name in VARIABLES.items():
        field = Environment.model_fields.get(name)
        default = field.default if field else getattr(ExportSettings(), name)
        rows.append((f"`{variable}`", "" if default in ("", (), None) else f"`{default}`", docstrings[name]))
    return _table(("variable", "default", "meaning"), rows)


def processes() -> str:
    """Return the table of processes."""
    rows = (
        (f"`{name}`", process.purpose, _listed(f"`exports_{role}`" for role in process.roles))
        for name, process in PROCESSES.items()
    )
    return _table(("process", "purpose", "database roles"), rows)


PARTS: dict[str, Callable[[], str]] = {
    "processes": processes,
    "settings": settings,
    "verdicts": verdicts,
    "transitions": transitions,
    "role defaults": role_defaults,
}
"""Each part by its name in the documents."""


def filled(text: str) -> str:
    """Return a document with every part as the code says it now."""
    for name, make in PARTS.items():
        pattern = rf"(?<=<!-- begin {name} -->\n).*?(?=<!-- end {name} -->)"
        text = re.sub(pattern, lambda _, make=make: f"{make()}\n", text, flags=re.DOTALL)  # type: ignore[misc]
    return text


if __name__ == "__main__":
    for page in DOCS.glob("*.md"):
        page.write_text(filled(page.read_text()))
