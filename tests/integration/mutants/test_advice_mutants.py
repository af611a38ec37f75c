"""Without any one branch of the advice, tests/protocol_drills/admin/banners.md would change, and fail its test."""

from collections.abc import Callable
from functools import partial
from importlib import import_module
from pkgutil import iter_modules
from unittest.mock import patch

import pytest
from django.utils import timezone

from exports.admin.exports import banner, next_steps
from exports.admin.exports.situations import Situation
from exports.models import Tenant
from tests.support.docs.banner_situations import bring_about_chapters
from tests.support.docs.banners import describe_situation, show_to_team, sign_in_team
from tests.support.mutants.branches import Branch, BranchSwitch
from tests.support.roles import role

pytestmark = [pytest.mark.mutants, pytest.mark.django_db(transaction=True, databases="__all__")]

NOT_ON_THE_PAGE = [
    # These need another team or another process. test_banner_page.py has a test for each.
    ("ask_and_pass_on", "step is None"),
    ("ask_and_pass_on", "not names"),
    ("is_correctable", "action is None"),
    # This changes only a button's address, which test_repeated_changes.py follows.
    ("_write_repair_todo", "repair is ListRepair.REPLACE_LIST"),
    # No valid history lacks these records.
    ("_tell_cancelled", "request is None"),
    ("_say_until_when", "history.contract is None or began_at is None"),
    ("say_when_sending_began", "request.found_delivery_authorized_at is None"),
]


def is_changed(describe: Callable[[], str], expected: str) -> bool:
    try:
        return describe() != expected
    except AssertionError, AttributeError, IndexError, KeyError, TypeError, UnboundLocalError, ValueError:
        return True


def find_noticed(switch: BranchSwitch, describe: Callable[[], str], *, skipped: set[Branch]) -> set[Branch]:
    """Return the branches without which `describe()` fails or returns another text."""
    switch.taken.clear()
    expected = describe()

    noticed = set()
    for branch in switch.taken - skipped:
        with switch.disable(branch):
            if is_changed(describe, expected):
                noticed.add(branch)
    assert describe() == expected, "The text has changed by itself."
    return noticed


def test_page_of_banners_notices_each_disabled_branch(tenant: Tenant, monkeypatch: pytest.MonkeyPatch) -> None:
    switch = BranchSwitch()
    banner_modules = [import_module(f"{banner.__name__}.{module.name}") for module in iter_modules(banner.__path__)]
    for module in (next_steps, *banner_modules):
        switch.instrument(module, monkeypatch)
    requests = sign_in_team(tenant)

    def write_section(title: str, situation: Situation) -> str:
        return describe_situation(title, show_to_team(situation, requests), is_listed=False)

    noticed: set[Branch] = set()
    for _chapter, by_title in bring_about_chapters(tenant):
        # No lease may end meanwhile.
        with role("api"), patch.object(timezone, "now", return_value=timezone.now()):
            for title, situation in by_title.items():
                describe = partial(write_section, title, situation)
                noticed |= find_noticed(switch, describe, skipped=noticed)

    unnoticed = [(branch.function, branch.condition) for branch in switch.branches if branch not in noticed]
    assert sorted(unnoticed) == sorted(NOT_ON_THE_PAGE), "Add a situation for each branch to banner_situations.py."
