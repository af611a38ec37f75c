"""Cancelling several exports names the replacements that it misses, before and after the request."""

import pytest

from exports.admin.exports.urls import export_url
from exports.models import Recall
from exports.states import Status
from tests.support import transitions
from tests.support.console.pages import EXPORTS, find_link, run_bulk_actions, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory
from tests.support.queries import reload

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

MISSED = "Replacements that are not cancelled"


@pytest.fixture
def failed(approved_destination):
    return ExportFactory.create(destination=approved_destination, failed=True)


def cancel_several(operator, *jobs):
    """Return the pages before and after the confirmation."""
    url = operator.post(f"{EXPORTS}many/?kind=cancel", {"job": [job.id for job in jobs]})["Location"]
    plan = operator.get(url)
    submit_form(operator, url)
    run_bulk_actions()
    return plan, operator.get(url)


@pytest.mark.parametrize("is_a_replacement", [False, True])
def test_waiting_replacement_can_be_cancelled_from_both_pages(operator, failed, is_a_replacement):
    selected = ExportFactory.create(original=failed, failed=True) if is_a_replacement else failed
    replacement = ExportFactory.create(original=failed)

    plan, result = cancel_several(operator, selected)

    assert "Already ended" not in text_of(plan)
    assert find_link(plan, "Its replacement") == export_url(replacement.id)
    assert find_link(plan, "Cancel the replacement") == find_link(result, "Cancel the replacement")
    submit_form(operator, find_link(result, "Cancel the replacement"))
    assert reload(replacement).status == Status.CANCELED
    assert MISSED not in text_of(operator.get(result.request["PATH_INFO"]))


def test_delivered_replacement_leads_to_a_request_for_its_deletion(operator, failed):
    replacement = ExportFactory.create(original=failed, completed=True)

    plan, result = cancel_several(operator, failed)

    for page in (plan, result):
        assert "Its replacement was delivered. If it should not have gone" in text_of(page)
    submit_form(operator, find_link(result, "record the mistake"))
    assert Recall.objects.get().job_id == replacement.id


@pytest.mark.parametrize("state", [{}, {"completed": True}])
def test_replacement_that_is_selected_too_is_not_missed(operator, failed, state):
    replacement = ExportFactory.create(original=failed, **state)

    assert not any(MISSED in text_of(page) for page in cancel_several(operator, failed, replacement))


def test_cancelled_replacement_is_not_missed(operator, failed):
    transitions.cancel(ExportFactory.create(original=failed))

    assert not any(MISSED in text_of(page) for page in cancel_several(operator, failed))
