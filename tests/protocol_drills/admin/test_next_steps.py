"""What each role is offered for an export, and which step is suggested."""

import re
import uuid
from collections.abc import Callable, Iterable
from functools import partial
from typing import Any, NamedTuple

import pytest
from django.contrib.auth.models import Permission

from config.dev.partner import PartnerAccount
from exports.access import APPROVERS, GROUPS
from exports.admin.exports.next_steps import ACTIONS
from exports.admin.exports.urls import export_url
from exports.choices import HoldCause
from exports.models import (
    Destination,
    Dismissal,
    ExportJob,
    Hold,
    Recall,
    RewindScan,
    Tenant,
)
from exports.states import Status
from reconciliation.actions import count_evidence
from tests.support import decisions, transitions
from tests.support import valid_histories as histories
from tests.support.console.pages import (
    EXPORTS,
    REPLACEMENT_ANSWERS,
    SOME,
    fields_of,
    find_suggested,
    list_export_ids,
    run_bulk_actions,
    sign_in_as,
    sign_in_with_all_roles,
    signed_in,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES, SHA256
from tests.support.factories import (
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    HoldFactory,
    OverwriteAgreementFactory,
    Recipient,
    UserFactory,
)
from tests.support.queries import reload
from tests.support.rewinds import rewind_database
from tests.support.roles import RoleClient
from tests.support.situations import (
    being_replaced,
    cancelled_replacement,
    corrected_against_proof,
    delay,
    delayed,
    delivered,
    found_by_replacement,
    name_occupied,
    partner_disabled,
    replacement_dismissed,
    replacement_disputed,
    selects_missing_field,
    sent_again,
    unproved_and_moved,
)
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

OPERATORS = "Export operators"
STAFF = "Reconciliation staff"
ACTING_ROLES = (OPERATORS, APPROVERS, STAFF)
BYSTANDERS = sorted(GROUPS.keys() - ACTING_ROLES)
RUN_AGAIN = {OPERATORS: "Run again", "Downloaders": "Run again"}
REPLACE = {OPERATORS: "Replace", APPROVERS: "Replace"}
EMAIL = "Copy an email for them"
ASK_THE_PARTNER = dict.fromkeys(GROUPS, EMAIL)
RECONCILE = ASK_THE_PARTNER | {STAFF: "Reconcile"}
WHO_CAN = r"[Aa]sk [^.]+ to (replace|run|correct|dismiss|enable)|, who can record the answer|Nobody in the team can"


class Case(NamedTuple):
    """How to create an export, the step that each role should be suggested, and whether anyone may run it again."""

    create: Callable[[Destination], ExportJob]
    suggested: dict[str, str]
    runs_again: bool = False


EVERY_STATUS = {
    "delayed": Case(delayed, {}),
    "running": Case(histories.running, {}),
    "delivering": Case(histories.delivering, {}),
    "delivered": Case(delivered, {}, runs_again=True),
    "cancelled": Case(histories.canceled, RUN_AGAIN, runs_again=True),
    "stopped": Case(histories.stopped, RUN_AGAIN, runs_again=True),
    "rejected": Case(histories.rejected, RUN_AGAIN, runs_again=True),
    "unknown": Case(histories.unknown, RECONCILE),
    "proved unsent": Case(histories.build_failed, REPLACE),
    "failed on a person's word": Case(histories.reconciled, {APPROVERS: "Replace"}),
}
FURTHER_CASES = {
    "queued": Case(histories.queued, {}),
    "cancelled too late": Case(histories.completed, ASK_THE_PARTNER, runs_again=True),
    "replacement disputed": Case(replacement_disputed, dict.fromkeys(GROUPS, "Open the disputed replacement")),
    "replacement dismissed": Case(replacement_dismissed, dict.fromkeys(GROUPS, "Open the dismissed export")),
    "stopping": Case(histories.stop_requested, {}),
    "never published": Case(histories.failed_by_recovery, REPLACE),
    "not replaceable": Case(name_occupied, RUN_AGAIN, runs_again=True),
    "unproved and not replaceable": Case(unproved_and_moved, ASK_THE_PARTNER, runs_again=True),
    "sent again": Case(sent_again, dict.fromkeys(GROUPS, "Open omar's export")),
    "partner disabled": Case(partner_disabled, {"Export administrators": "Open partner settings"}),
    "replaced": Case(partial(being_replaced, histories.build_failed), dict.fromkeys(GROUPS, "Open its replacement")),
    "unknown and replaced": Case(partial(being_replaced, histories.unknown), RECONCILE),
    "cancelled replacement": Case(partial(cancelled_replacement, histories.build_failed), REPLACE),
    "cancelled replacement of an unknown": Case(
        partial(cancelled_replacement, histories.unknown), ASK_THE_PARTNER | {STAFF: "Reconcile the original"}
    ),
    "found": Case(partial(found_by_replacement, histories.reconciled), {STAFF: "Correct the record"}),
    "found after a correction": Case(partial(found_by_replacement, corrected_against_proof), {OPERATORS: "Dismiss"}),
}


def shown_name(job: ExportJob) -> str:
    return f"contacts-{job.delivery_key[:8]}….csv"


def list_offered(page: Any, job: ExportJob) -> set[str]:
    return set(re.findall(rf'"{EXPORTS}{job.id}/(\w+)/"', page.content.decode())) & ACTIONS.keys()


def is_accepted(web_client: RoleClient, job: ExportJob, action: str) -> bool:
    """Return whether an action's page leads to a form that has an effect."""
    if action == "send_now":  # It is only a button, so it is pressed, and its effect is then undone.
        web_client.post(export_url(job.id, action))
        ended = Hold.objects.filter(job_id=job.id).exclude(ended_at=None)
        if not ended.exists():
            return False
        delay(job)
        ended.delete()
        return True

    if action == "cancel" and Recall.objects.filter(job_id=job.id).exists():
        return False  # A second request is recorded, and changes nothing.

    page = web_client.get(export_url(job.id, action), follow=True)
    assert page.status_code in {200, 403}, (action, page.status_code)
    return b'id="action-form"' in page.content and b"Record my request" not in page.content


@pytest.mark.soak_except("statuses")
@pytest.mark.parametrize(
    ("cases", "roles"),
    [
        pytest.param(EVERY_STATUS, ACTING_ROLES, id="statuses"),
        pytest.param(EVERY_STATUS, BYSTANDERS, id="statuses, bystanders"),
        pytest.param(FURTHER_CASES, ACTING_ROLES, id="further"),
        pytest.param(FURTHER_CASES, BYSTANDERS, id="further, bystanders"),
    ],
)
def test_every_role_is_offered_exactly_what_is_accepted(
    cases: dict[str, Case], roles: Iterable[str], tenant: Tenant
) -> None:
    jobs = {name: case.create(DestinationFactory.create(tenant=tenant, approved=True)) for name, case in cases.items()}
    if cases is EVERY_STATUS:
        assert {job.status for job in jobs.values()} == set(Status)

    for role in roles:
        web_client = sign_in_as(role, tenant)
        listed = web_client.get(EXPORTS)
        rows = listed.content.decode().split("<tr>")
        # A page whose own permission the role lacks is refused before the status matters, so once is enough.
        forbidden = {name for name in ACTIONS if not ACTIONS[name].is_allowed(listed.wsgi_request)}
        assert not any(is_accepted(web_client, list(jobs.values())[-1], name) for name in forbidden)

        for name, job in jobs.items():
            page = web_client.get(export_url(job.id))
            accepted = {action for action in ACTIONS.keys() - forbidden if is_accepted(web_client, job, action)}
            assert list_offered(page, job) == accepted, (role, name)
            assert ("again" in accepted) == (cases[name].runs_again and role in RUN_AGAIN), (role, name)

            suggested = find_suggested(page)
            assert next(iter(suggested), None) == cases[name].suggested.get(role), (role, name)
            if set(cases[name].suggested.values()) - {EMAIL} and not any(suggested.values()):
                assert re.search(WHO_CAN, text_of(page)), (role, name)
            (row,) = (row for row in rows if re.search(rf'"row"[^>]*>\s*<a href="{export_url(job.id)}"', row))
            assert re.findall(r'data-suggested href="([^"]*)"', row) == list(filter(None, suggested.values()))


def fill_in_answer(job: ExportJob) -> dict[str, Any]:
    """Return an answer, and the button with which it changes the recorded outcome."""
    answer = {
        "attempt_id": job.attempt_id or uuid.uuid4(),
        "recorded_status": job.status,
        "evidence_count": count_evidence(job.id, job.attempt_id),
        "evidence_ref": "Ticket 1",
    }
    if job.status == Status.COMPLETED:
        decision = {"resolution": Status.FAILED, "reason": "Not in their log", "against_proof": "on"}
        return answer | decision | {"statement": "missing"}
    file = {"name": job.expected_file_name or "", "sha256": SHA256.hex()}
    return answer | file | {"statement": "received", "named_outcomes": f"received:{Status.COMPLETED}"}


def fill_in_form(action: str, job: ExportJob, other_partner: Destination) -> dict[str, Any]:
    """Return valid values for the form of an action, with every warning ticked."""
    if action in {"reconcile", "correct"}:
        return fill_in_answer(job)
    if action == "answer":
        return fill_in_answer(job) | {"resolution": "", "reason": "", "named_outcomes": ""}

    exports = ExportJob.objects.filter(destination__in=(job.destination, other_partner))
    return REPLACEMENT_ANSWERS | {
        "request_id": uuid.uuid4(),
        "send_again": "on",
        "shown_exports": " ".join(str(export.id) for export in exports),
        "destination": other_partner.id,
        "expected_version": job.version,
        "confirmed": "yes",
    }


def read_records(job: ExportJob) -> dict[str, object]:
    """Return, for each action that takes a POST, the records that it is meant to change."""
    job = reload(job)
    return {
        "answer": count_evidence(job.id, job.attempt_id),
        "cancel": (job.status, job.stop_request_id, Recall.objects.filter(job_id=job.id).exists()),
        "correct": job.status,
        "dismiss": Dismissal.objects.count(),
        "reconcile": job.status,
        "replace": ExportJob.objects.count(),
        "send_now": Hold.objects.filter(ended_at=None).count(),
        "terms": job.destination_id,
    }


@pytest.mark.soak_except("Export viewers")
@pytest.mark.parametrize(
    ("role", "cases"),
    [
        *(pytest.param(role, EVERY_STATUS, id=role) for role in GROUPS),
        *(pytest.param(role, FURTHER_CASES, id=f"{role}, further", marks=pytest.mark.soak) for role in ACTING_ROLES),
    ],
)
def test_post_takes_effect_exactly_if_it_is_offered(
    role: str, cases: dict[str, Case], tenant: Tenant, approved_destination: Destination
) -> None:
    web_client = sign_in_as(role, tenant)
    actions = sorted(ACTIONS.keys() - {"again", "file"})  # One is only a link, and the other is for downloads.
    if role not in ACTING_ROLES:
        # Between them, these states allow every action.
        cases = {name: cases[name] for name in ("delayed", "unknown", "delivered", "proved unsent")}

    for name, case in cases.items():
        job = case.create(DestinationFactory.create(tenant=tenant, approved=True))
        offered = list_offered(web_client.get(export_url(job.id)), job)
        for action in actions:
            before = read_records(job)
            web_client.post(export_url(job.id, action), fill_in_form(action, job, approved_destination))
            after = read_records(job)

            if action in offered:
                assert after[action] != before[action], (name, action)
                job = case.create(DestinationFactory.create(tenant=tenant, approved=True))
            else:
                assert after == before, (name, action)


def test_restore_suggests_sending_nothing_that_it_may_have_forgotten(
    tenant: Tenant, approved_destination: Destination
) -> None:
    partner = approved_destination
    older = [histories.canceled(partner), histories.build_failed(partner), name_occupied(partner)]
    rewind = rewind_database()
    retried = histories.canceled(partner)
    RewindScan.objects.update_or_create(
        rewind=rewind, destination=partner, defaults={"files": [f"{retried.delivery_key}.csv"]}
    )
    newer = histories.canceled(partner)
    user = sign_in_with_all_roles(tenant)

    for job in (*older, retried):
        page = user.get(export_url(job.id))
        assert find_suggested(page) == {}
        advice = "whether they received a file of this export. Send it again only if they did not"
        assert (f"Ask {partner.name} {advice}" in text_of(page)) is (job in older)
        assert list_offered(page, job) & {"again", "replace"}
    assert list(find_suggested(user.get(export_url(newer.id)))) == ["Run again"]


def test_new_selection_is_not_suggested_if_the_file_may_have_arrived(
    tenant: Tenant, approved_destination: Destination
) -> None:
    original = selects_missing_field(approved_destination, reconciled_to_failed=True)
    rejected = ExportFactory.create(original=original, rejected=True)
    user = sign_in_with_all_roles(tenant)

    for job in (original, rejected):
        page = user.get(export_url(job.id))
        assert find_suggested(page) == {EMAIL: ""}
        assert f"Ask {approved_destination.name} whether they received {shown_name(original)}." in text_of(page)
        assert "Send it again only if they did not." in text_of(page)
        assert "Choose the contacts again" in text_of(page)


def test_contacts_of_a_failure_are_chosen_again_only_once(
    operator: RoleClient, approved_destination: Destination
) -> None:
    job = selects_missing_field(approved_destination, failed=True)
    url = find_suggested(operator.get(export_url(job.id)))["Choose the contacts again"]

    condition = {"filters-0-field": "city", "filters-0-operator": "is", "filters-0-value": "Ulm"}
    assert submit_form(operator, url, confirmed="yes", **condition, **SOME).status_code == 302

    assert find_suggested(operator.get(EXPORTS)) == {}


def test_dismissal_does_not_hide_a_later_dispute(
    operator: RoleClient, staff: RoleClient, approved_destination: Destination
) -> None:
    job = histories.reconciled(approved_destination)
    submit_form(operator, export_url(job.id, "dismiss"), reason="Not needed.")

    transitions.append_evidence(job, decisions.build_partner_statement(job))
    assert list(find_suggested(staff.get("/admin/attention/"))) == ["Correct the record"]

    submit_form(operator, export_url(job.id, "dismiss"), reason="Known.")
    assert list_export_ids(staff, "/admin/attention/") == []


def test_outage_does_not_blame_the_connection_details(
    partner: PartnerAccount, recipient: Recipient, local_worker: LocalWorker
) -> None:
    ContractFactory.create(destination=recipient.destination, active=True, account=partner, terms={"port": 1})
    job = histories.queued(recipient.destination)
    local_worker.run(job)

    page = sign_in_as("Export administrators", recipient.tenant).get("/admin/attention/")

    assert "Connection failed" in text_of(page)
    assert "Check connection details" not in text_of(page)


def test_operator_cannot_replace_what_may_have_arrived(operator: RoleClient, tenant: Tenant) -> None:
    def contradicted(partner: Destination) -> ExportJob:
        job = histories.failed_by_recovery(partner)
        transitions.append_evidence(job, decisions.build_partner_statement(job))
        return job

    def replaced_in_doubt(partner: Destination) -> ExportJob:
        job = histories.build_failed(partner)
        ExportFactory.create(original=job, reconciled_to_failed=True)
        return job

    creators = (histories.unknown, histories.reconciled, corrected_against_proof, contradicted, replaced_in_doubt)
    jobs = [create(DestinationFactory.create(tenant=tenant, approved=True)) for create in creators]
    everything = REPLACEMENT_ANSWERS | {"send_again": "on"}

    for job in jobs:
        response = operator.post(export_url(job.id, "replace"), everything | {"request_id": str(uuid.uuid4())})
        assert response.status_code == 403
        assert APPROVERS in text_of(response)

    plan = operator.post(f"{EXPORTS}many/?kind=replace", {"job": [job.id for job in jobs]})["Location"]
    assert submit_form(operator, plan, **everything).status_code == 400
    run_bulk_actions()

    assert "Left out (5)" in text_of(operator.get(plan))
    assert not ExportJob.objects.filter(created_by="user:olga").exists()


def test_operator_cannot_overwrite(operator: RoleClient, approved_destination: Destination) -> None:
    job = histories.failed_by_recovery(approved_destination)
    OverwriteAgreementFactory.create(destination=approved_destination, ref="letter 12")
    url = export_url(job.id, "replace")
    assert "overwrit" not in text_of(operator.get(url)).lower()

    assert APPROVERS in text_of(submit_form(operator, url, reason="fixed", agreement="letter 12"))
    assert submit_form(operator, url, reason="fixed").status_code == 302

    assert ExportJob.objects.get(replaces_job_id=job.id).overwrite_agreement_ref is None


def test_approver_cancels_only_their_own_replacement(tenant: Tenant, approved_destination: Destination) -> None:
    user = UserFactory.create(tenants=[tenant], role="Export viewers")  # with a custom role
    user.user_permissions.add(Permission.objects.get(codename="replace_exportjob"))
    approver = signed_in(user)
    url = export_url(histories.build_failed(approved_destination).id, "replace")
    assert "overwrit" not in text_of(approver.get(url)).lower(), "No file was ever built."
    submit_form(approver, url, reason="fixed")
    job = ExportJob.objects.get(status=Status.QUEUED)
    cancel = export_url(job.id, "cancel")
    form = fields_of(approver.get(cancel))

    assert list_offered(approver.get(export_url(job.id)), job) == {"cancel"}
    assert sign_in_as(APPROVERS, tenant).post(cancel, form).status_code == 403
    assert "Cancelled before sending began" in text_of(approver.post(cancel, form, follow=True))
    assert reload(job).status == Status.CANCELED


def test_unknown_exports_are_told_apart_by_their_files(viewer: RoleClient, approved_destination: Destination) -> None:
    jobs = ExportFactory.create_batch(2, destination=approved_destination, unknown=True)

    text = text_of(viewer.get("/admin/attention/"))

    assert [text.count(shown_name(job)) for job in jobs] == [1, 1]
    assert [list_export_ids(viewer, q=job.expected_file_name) for job in jobs] == [[str(job.id)] for job in jobs]


def test_late_cancellation_says_what_to_do(operator: RoleClient, approved_destination: Destination) -> None:
    job = histories.delivering(approved_destination)

    outcome = operator.get(submit_form(operator, export_url(job.id, "cancel"))["Location"])

    assert f"Ask {approved_destination.name} to delete {shown_name(job)} without using it" in text_of(outcome)


def test_refused_password_leads_to_its_form(tenant: Tenant, approved_destination: Destination) -> None:
    HoldFactory.create(destination=approved_destination, cause=HoldCause.UNREACHABLE)
    administrator = sign_in_as("Export administrators", tenant)

    (url,) = find_suggested(administrator.get(export_url(histories.queued(approved_destination).id))).values()

    assert b'type="password"' in administrator.get(url).content


def test_returned_lease_shows_no_date(viewer: RoleClient, approved_destination: Destination) -> None:
    job = histories.running(approved_destination)
    ExportJob.objects.db_manager("worker").return_lease(job_id=job.id, attempt_id=job.get_attempt_id())

    assert "Jan 1970" not in text_of(viewer.get(export_url(job.id)))


def test_contacts_of_a_rejected_export_are_chosen_again_only_once(
    operator: RoleClient, approved_destination: Destination
) -> None:
    job = selects_missing_field(approved_destination, rejected=True)
    url = find_suggested(operator.get(export_url(job.id)))["Choose the contacts again"]

    condition = {"filters-0-field": "city", "filters-0-operator": "is", "filters-0-value": "Ulm"}
    submit_form(operator, url, confirmed="yes", **condition, **SOME)
    assert find_suggested(operator.get(export_url(job.id))) == {}

    submit_form(operator, export_url(job.id, "dismiss"), undo="yes", reason="That was another mailing.")
    assert list(find_suggested(operator.get(export_url(job.id)))) == ["Choose the contacts again"]


def test_earlier_unknown_outcome_comes_before_replacing(
    operator: RoleClient, approved_destination: Destination
) -> None:
    unknown = histories.unknown(approved_destination)
    failed = histories.build_failed(approved_destination)

    page = operator.get(export_url(failed.id))
    assert find_suggested(page) == {"Open the earlier export": export_url(unknown.id)}
    assert "replace" in list_offered(page, failed)

    decisions.reconcile(unknown, Status.FAILED)
    assert list(find_suggested(operator.get(export_url(failed.id)))) == ["Replace"]
