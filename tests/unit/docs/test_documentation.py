"""Tests that the documentation is consistent with the code."""

import re
from enum import StrEnum
from pathlib import Path

import pytest
from django.apps import apps
from django.core.management import get_commands, load_command_class

from config.env import VARIABLES
from exports.access import GROUPS
from exports.actions.partner_format import NamedRecently, ScheduleTerms
from exports.choices import HoldCause, Operator
from exports.contacts.conditions import Condition, OneRowPer
from exports.contracts.column_formats import ColumnFormat
from exports.contracts.contract import Contract
from exports.contracts.delivery import ControlFile
from exports.contracts.selection import Column
from exports.files.campaign_terms import RowLimit
from exports.models import ClientScope
from exports.operations.prometheus import GAUGES
from exports.states import TRANSITIONS, CancellationOutcome, FailureReason, Status
from exports.support.program import BASE_DIR
from exports.transports.link.terms import LinkTerms
from exports.transports.s3.terms import S3Terms
from exports.transports.sftp.terms import SftpTerms
from tests.support.docs.generated import TABLES, update_tables
from tests.support.docs.pages import DOCS, PAGES, find_commands, find_inline_code, get_example

for_each_page = pytest.mark.parametrize("page", PAGES, ids=[str(page.relative_to(BASE_DIR)) for page in PAGES])
PATH_SUFFIXES = (".py", ".md", ".sql", ".yml", ".in", ".txt", ".service", "Dockerfile", "/")


@for_each_page
def test_generated_documentation_tables_are_up_to_date(page: Path) -> None:
    assert page.read_text() == update_tables(page.read_text()), "Run: python -m tests.support.docs.generated"


def test_documentation_contains_each_generated_table_exactly_once() -> None:
    text = "".join(page.read_text() for page in PAGES)

    assert {name: text.count(f"<!-- begin {name} -->") for name in TABLES} == dict.fromkeys(TABLES, 1)


@for_each_page
def test_relative_links_point_to_existing_files(page: Path) -> None:
    links = re.findall(r"\]\(([^)#:\s]+)(?:#[^)]*)?\)", page.read_text())

    assert [link for link in links if not (page.parent / link).exists()] == []


@for_each_page
def test_documentation_mentions_only_existing_paths(page: Path) -> None:
    paths = [code for code in find_inline_code(page) if re.fullmatch(r"[\w.-]+/[\w./-]*", code)]

    assert [path for path in paths if path.endswith(PATH_SUFFIXES) and not (BASE_DIR / path).exists()] == []


@for_each_page
def test_documented_commands_and_options_exist(page: Path) -> None:
    for command in find_commands(page):
        name, *arguments = command.split()
        options = {argument for argument in arguments if argument.startswith("--")}
        parser = load_command_class(get_commands()[name], name).create_parser("manage.py", name)

        assert options <= set(re.findall(r"--[\w-]+", parser.format_usage())), command


@for_each_page
def test_documented_settings_exist(page: Path) -> None:
    variables = re.findall(r"\b(?:EXPORT_(?!TEST_)\w+|LOG_\w+|[A-Z_]+_(?:URL|KEYS?|SECRET))\b", page.read_text())

    assert set(variables) <= VARIABLES.keys()


@pytest.mark.parametrize("codes", [Status, FailureReason, CancellationOutcome, HoldCause])
def test_status_documentation_lists_every_status_and_reason_code(codes: type[StrEnum]) -> None:
    text = (DOCS / "reference/exports.md").read_text()

    assert [code for code in codes if f"| `{code}` |" not in text] == []


def test_command_reference_lists_every_command() -> None:
    documented = {command.split()[0] for command in find_commands(DOCS / "commands.md")}

    assert documented == {
        name for name, app in get_commands().items() if app in ("config", "exports", "reconciliation")
    }


def test_metric_reference_lists_every_gauge() -> None:
    assert {f"exports_{name}" for name in GAUGES} <= set(find_inline_code(DOCS / "runbook.md"))


def test_team_reference_lists_every_role_and_scope() -> None:
    page = DOCS / "reference/team.md"

    assert [role for role in GROUPS if f"| {role} |" not in page.read_text()] == []
    assert set(ClientScope.values) <= set(find_inline_code(page))


def test_state_diagram_matches_allowed_transitions() -> None:
    arrows = re.findall(r"(\S+) --> (\w+)", get_example("design.md", "stateDiagram", "mermaid"))

    assert set(arrows) == {(source or "[*]", target) for source, target in TRANSITIONS}


def test_partner_file_reference_lists_every_key() -> None:
    parts = (
        Contract,
        SftpTerms,
        S3Terms,
        LinkTerms,
        ControlFile,
        Column,
        Condition,
        OneRowPer,
        ScheduleTerms,
        NamedRecently,
        RowLimit,
    )
    keys = {key for part in parts for key in part.model_fields} - {"connection", "credential_id"}

    assert keys - set(find_inline_code(DOCS / "reference/partner-files.md")) == set()


@pytest.mark.parametrize("codes", [Operator, ColumnFormat])
def test_partner_reference_lists_every_comparison_and_format(codes: type[StrEnum]) -> None:
    assert set(codes) - set(find_inline_code(DOCS / "reference/partners.md")) == set()


def test_guides_use_the_words_of_the_console() -> None:
    navigation = (BASE_DIR / "mkdocs.yml").read_text()
    guides = re.findall(r"\S+\.md", navigation.partition("- Guides:")[2].partition("- Operation:")[0])
    prose = {name: re.sub(r"```.*?```|`[^`]*`", "", (DOCS / name).read_text(), flags=re.DOTALL) for name in guides}

    assert guides
    assert {name: found for name, text in prose.items() if (found := re.findall(r"(?i)\btenants?\b", text))} == {}


def test_feature_table_lists_every_table_and_only_existing_tests() -> None:
    text = (DOCS / "architecture.md").read_text()
    features = text.partition("## Features")[2].partition("\n## ")[0]
    rows = [line.split("|") for line in features.splitlines() if line.startswith("|")]
    tests = {name for row in rows for name in re.findall(r"`(\w+)`", row[4])}
    tables = {model._meta.db_table for model in apps.get_app_config("exports").get_models()}

    assert {table for table in tables if f"`{table}`" not in text} == set()
    assert {name for name in tests if not any(BASE_DIR.glob(f"tests/*/{name}/test_*.py"))} == set()
