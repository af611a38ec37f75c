"""Advice about exports that differ from each other. forms.txt has the advice about each one alone."""

import pytest

from exports.admin.exports.bulk_cancel import WILL_ASK_FOR_DELETION
from exports.models import Destination, Dismissal
from exports.support.dates import format_utc
from tests.support import situations, transitions
from tests.support.console.bulk_reconciliation import open_form
from tests.support.console.pages import EXPORTS, run_bulk_actions, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.docs.banner_situations import CONTROL_FILE, let_expire, start_under, stored
from tests.support.factories import ExportFactory
from tests.support.queries import reload
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ATTENTION = "/admin/attention/"


def test_row_gives_both_reasons_to_dismiss(operator: RoleClient, approved_destination: Destination) -> None:
    ExportFactory.create_batch(2, destination=approved_destination, name="Nightly", failed=True)
    ExportFactory.create(destination=approved_destination, name="Nightly", completed=True)
    situations.give_up(situations.cancel(situations.refused(approved_destination)))

    assert "Someone tried to cancel some of them. For the others, a later" in text_of(operator.get(ATTENTION))


@pytest.mark.usefixtures("operator")
def test_row_claims_no_cause_or_proof_for_all_that_only_some_have(
    viewer: RoleClient, approved_destination: Destination
) -> None:
    ExportFactory.create_batch(2, destination=approved_destination, failed=True)
    situations.give_up(situations.refused(approved_destination))
    assert (
        "They failed for different reasons. None was delivered. Those of the same mailing get one replacement. Ask olga"
    ) in text_of(viewer.get(ATTENTION))

    situations.denied(approved_destination)

    text = text_of(viewer.get(ATTENTION))
    assert "says that 1 of them never arrived. We know that the rest did not." in text
    assert "Nobody in the team can replace them." in text


def test_one_file_that_has_gone_is_enough_for_the_warning(
    operator: RoleClient, approved_destination: Destination
) -> None:
    def read_form() -> str:
        return text_of(operator.post(f"{EXPORTS}many/?kind=cancel&matching=yes", follow=True))

    let_expire(stored(approved_destination))
    assert WILL_ASK_FOR_DELETION not in read_form()

    situations.delivered(approved_destination)
    assert WILL_ASK_FOR_DELETION in read_form()


def test_request_for_the_log_covers_every_file(staff: RoleClient, approved_destination: Destination) -> None:
    first = situations.unknown(approved_destination)
    transitions.backdate_authorization(first, 7_200)
    began_at = reload(first).delivery_authorized_at
    assert began_at
    second = start_under(approved_destination, CONTROL_FILE, unknown=True)

    page = staff.get(open_form(staff, first, second)).text

    assert f"from {format_utc(began_at)} until now" in page
    assert (
        f"{second.expected_file_name}\n{second.expected_file_name}{CONTROL_FILE['control_files'][0]['suffix']}\n"
        in page
    )


def test_cancelling_several_warns_of_a_replacement_that_goes_on(
    operator: RoleClient, approved_destination: Destination
) -> None:
    job = situations.add_replacement(ExportFactory.create(destination=approved_destination, failed=True))

    page = operator.post(f"{EXPORTS}many/?kind=cancel", {"job": job.id}, follow=True)

    assert f'{situations.its_replacement(job).id}/change/">Its replacement</a> can still be sent' in page.text


def test_dismissing_several_leaves_a_dispute(operator: RoleClient, approved_destination: Destination) -> None:
    failed = ExportFactory.create(destination=approved_destination, failed=True)
    situations.save_yes(situations.denied(approved_destination))

    submit_form(operator, operator.post(f"{EXPORTS}many/?kind=dismiss&matching=yes")["Location"], reason="Old")
    run_bulk_actions()

    assert Dismissal.objects.get().job_id == failed.id


def test_approver_sees_a_yes_that_the_partner_has_taken_back(approved_destination: Destination) -> None:
    job = situations.save_yes(situations.unknown(approved_destination))
    situations.mark_as_not_delivered(situations.save_no(job))
    approver = sign_in_as("Export replacement approvers", job.tenant)
    form_for_several = approver.post(f"{EXPORTS}many/?kind=replace", {"job": job.id})["Location"]

    for url in (f"{EXPORTS}{job.id}/replace/", form_for_several):
        assert "They said earlier that it arrived (“Pia by phone”)." in text_of(approver.get(url))
