"""What the documents claim in a form that can be checked is so."""

from __future__ import annotations

import re
import shlex
from typing import TYPE_CHECKING

import pytest
from django.core.management import get_commands, load_command_class

from config.dev.processes import PROJECT
from config.env import VARIABLES
from exports.states import CancellationOutcome, FailureReason, HoldCause, Status
from tests.support.docs.generated import DOCS, PARTS, filled
from tests.support.docs.pages import PAGES, commands, named

if TYPE_CHECKING:
    from pathlib import Path

pages = pytest.mark.parametrize("page", PAGES, ids=[page.name for page in PAGES])
SUFFIXES = (".py", ".md", ".sql", ".yml", ".txt", ".service", "Dockerfile", "/")


@pages
def test_each_part_made_from_the_code_is_what_the_code_says_now(page: Path) -> None:
    assert page.read_text() == filled(page.read_text()), "run: python -m tests.support.docs.generated"


def test_every_part_stands_in_one_document() -> None:
    text = "".join(page.read_text() for page in DOCS.glob("*.md"))

    assert {name: text.count(f"<!-- begin {name} -->") for name in PARTS} == dict.fromkeys(PARTS, 1)


@pages
def test_every_link_between_documents_leads_somewhere(page: Path) -> None:
    links = re.findall(r"\]\(([^)#:\s]+)(?:#[^)]*)?\)", page.read_text())

    assert [link for link in links if not (page.parent / link).exists()] == []


@pages
def test_every_path_named_is_there(page: Path) -> None:
    paths = [
        name for name in named(page) if re.fullmatch(r"[\w./-]+", name) and "/" in name and name.endswith(SUFFIXES)
    ]
    ours = [name for name in paths if not name.startswith(("/", "DIR/"))]

    assert [name for name in ours if not (PROJECT / name).exists()] == []


@pages
def test_every_command_named_exists_with_its_options(page: Path) -> None:
    for line in commands(page):
        command = re.sub(r'^([^"(]*)\)".*', r"\1", line)  # Drop the text after a command substitution.
        name, *rest = shlex.split(command.rstrip(".,;:)"))
        options = [word for word in rest if word.startswith("--")]
        parser = load_command_class(get_commands()[name], name).create_parser("manage.py", name)
        known = {option for action in parser._actions for option in action.option_strings}

        assert set(options) <= known, line


def test_guide_names_only_existing_variables() -> None:
    text = (DOCS / "running.md").read_text()
    variables = set(re.findall(r"\b((?:EXPORT|LOG)_[A-Z_]+|[A-Z]+_DATABASE_URL|BROKER_URL|CREDENTIAL_KEYS)\b", text))

    assert variables - set(VARIABLES) == set()


def test_every_status_failure_hold_and_answer_is_explained() -> None:
    architecture, operating = (DOCS / "architecture.md").read_text(), (DOCS / "operating.md").read_text()

    assert [status for status in Status if f"| {status} |" not in architecture] == []
    assert [word for word in FailureReason if f"`{word}`" not in architecture] == []
    assert [word for word in (*HoldCause, *CancellationOutcome) if f"`{word}`" not in operating] == []
