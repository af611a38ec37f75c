"""Generates banners.md and forms.txt, so that every change to the console's advice shows in a diff."""

import os
import re
from pathlib import Path
from uuid import uuid4

import pytest

from exports.access import TenantScope
from exports.admin.exports.next_steps import ACTIONS
from exports.admin.exports.urls import export_url
from exports.admin.status_text import Badge
from exports.models import Destination, Tenant
from exports.queries.attention import find_undecided_exports
from tests.support import situations
from tests.support.console.banners import read_banner
from tests.support.console.pages import find_suggested, sign_in_with_all_roles
from tests.support.docs.banner_situations import bring_about_chapters
from tests.support.docs.banners import (
    BYSTANDER,
    INTRODUCTION,
    TEAM,
    TeamView,
    describe_situation,
    show_to_team,
    sign_in_team,
)
from tests.support.docs.forms import describe_forms
from tests.support.factories import UserFactory
from tests.support.roles import RoleClient, role

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

PAGE = Path(__file__).with_name("banners.md")
FORMS = Path(__file__).with_name("forms.txt")
UPDATE = "EXPORT_TEST_WRITE_BANNERS"


def assert_named_colleagues_can_act(title: str, view: TeamView) -> None:
    sentence = view.banners[BYSTANDER].todo.sentence
    for names in re.findall(r"(?i)\b(?:ask|tell) ([a-z, ]+?)(?<! not)(?: to | when |, who )", sentence):
        for name in TEAM.keys() & re.findall(r"\w+", names):
            assert view.steps[name].suggested or len(view.banners[name].todo.buttons) > 1, (title, name)


@pytest.mark.timeout(600)
def test_page_of_banners_is_up_to_date(tenant: Tenant) -> None:
    requests = sign_in_team(tenant)

    parts = [INTRODUCTION]
    forms: list[str] = []
    for chapter, by_title in bring_about_chapters(tenant):
        parts.append(f"## {chapter}\n")
        with role("api"):
            listed = find_undecided_exports(TenantScope(None))
            assert find_undecided_exports(TenantScope(frozenset({uuid4()}))) == [], "Another tenant sees them."
            views = {title: show_to_team(situation, requests) for title, situation in by_title.items()}
            for title, view in views.items():
                assert_named_colleagues_can_act(title, view)
                parts.append(describe_situation(title, view, is_listed=view.situation.job.id in listed))
            forms += describe_forms(views, requests["olga"], listed)

    for path, text in ((PAGE, "\n".join(parts)), (FORMS, "\n".join(forms))):
        if os.environ.get(UPDATE):
            path.write_text(text, encoding="utf-8")
        assert text.splitlines() == path.read_text(encoding="utf-8").splitlines(), f"Run this test with {UPDATE}=1."


def test_team_without_reconciliation_staff_is_told_the_way_out(
    viewer: RoleClient, approved_destination: Destination
) -> None:
    job = situations.unknown(approved_destination)

    banner = read_banner(viewer.get(export_url(job.id)))

    assert "Nobody in the team can record the answer. Whoever runs this installation can add an owner" in banner


def test_approver_who_also_reconciles_is_not_sent_to_a_colleague(approved_destination: Destination) -> None:
    job = situations.mark_as_not_delivered(situations.unknown(approved_destination))

    page = sign_in_with_all_roles(job.tenant).get(export_url(job.id, "replace"))

    assert "Then record their answer." in read_banner(page)


def test_answer_is_recorded_for_the_file_that_they_have_not_denied(approved_destination: Destination) -> None:
    job = situations.add_replacement(situations.denied(approved_destination), reconciled_to_failed=True)

    page = sign_in_with_all_roles(job.tenant).get(export_url(job.id, "replace"))

    assert list(find_suggested(page).values()) == [export_url(situations.its_replacement(job).id, "answer")]


def test_process_that_cannot_correct_still_advises_a_correction(
    viewer: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    job = situations.save_yes(situations.denied(approved_destination))
    UserFactory.create(username="rudi", tenants=[job.tenant], role="Reconciliation staff")
    monkeypatch.delitem(ACTIONS, "correct")

    assert "Ask rudi to correct the record." in read_banner(viewer.get(export_url(job.id)))


def test_advice_does_not_depend_on_the_badge(
    viewer: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    job = situations.save_yes(situations.denied(approved_destination))
    UserFactory.create(username="rudi", tenants=[job.tenant], role="Reconciliation staff")
    monkeypatch.setattr("exports.admin.exports.situations.choose_badge", lambda *_: Badge("grey", "Another label"))

    assert "Ask rudi to correct the record." in read_banner(viewer.get(export_url(job.id)))
