"""Whoever answers a warning after a colleague is told that their answer was not recorded, and whose was."""

import pytest

from exports.admin.exports.urls import export_url
from exports.models import DuplicateClosure, DuplicateState, Recall, RecallState
from tests.support import situations
from tests.support.console.pages import find_link, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

REFUSED = "Your answer was not recorded, because olga answered at"


@pytest.fixture
def colleague(tenant):
    return sign_in_as("Export operators", tenant, username="otto")


@pytest.fixture
def cancelled_too_late(operator, approved_destination):
    job = situations.delivered(approved_destination)
    submit_form(operator, export_url(job.id, "cancel"))
    return job


def answer(web_client, job, state, page="cancel_recall"):
    return web_client.post(export_url(job.id, page), {"state": state}, follow=True)


def test_second_answer_can_be_given_again_after_its_author_is_told(operator, colleague, cancelled_too_late):
    answer(operator, cancelled_too_late, RecallState.NOT_NEEDED)

    page = answer(colleague, cancelled_too_late, RecallState.ASKED)

    assert REFUSED in text_of(page)
    assert "that the file may be used. If it should be deleted" in text_of(page)
    submit_form(colleague, find_link(page, "It was a mistake"))
    answer(colleague, cancelled_too_late, RecallState.ASKED)
    assert Recall.objects.get(closed_by="user:otto").state == RecallState.ASKED


@pytest.mark.parametrize("state", [RecallState.ASKED, RecallState.NOT_NEEDED])
def test_colleague_learns_that_deletion_was_asked_for(operator, colleague, cancelled_too_late, state):
    answer(operator, cancelled_too_late, RecallState.ASKED)

    text = text_of(answer(colleague, cancelled_too_late, state))

    assert REFUSED in text
    assert ("Talk to them" in text) == (state is RecallState.NOT_NEEDED)


def test_double_click_is_no_late_answer(operator, cancelled_too_late):
    answer(operator, cancelled_too_late, RecallState.ASKED)

    assert "not recorded" not in text_of(answer(operator, cancelled_too_late, RecallState.ASKED))


def test_second_answer_about_a_file_sent_twice_is_reported_too(operator, colleague, approved_destination):
    original = situations.unknown(approved_destination)
    replacement = ExportFactory.create(original=original, completed=True)
    situations.save_yes(original)
    answer(operator, replacement, DuplicateState.NOT_NEEDED, "sent_twice")

    text = text_of(answer(colleague, replacement, DuplicateState.ASKED, "sent_twice"))

    assert REFUSED in text
    assert "there is no need to ask the partner" in text
    assert DuplicateClosure.objects.get().state == DuplicateState.NOT_NEEDED
