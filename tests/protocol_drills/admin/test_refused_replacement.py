"""The partner's yes about a file's name is not taken for a replacement that its server has refused."""

from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path

import pytest

from exports.access import APPROVERS
from exports.admin.exports.urls import export_url
from exports.models import Destination, ExportJob, Tenant
from exports.states import Status
from tests.support import situations
from tests.support.console.banners import fetch_banner, give_answer, read_banner, read_choice
from tests.support.console.bulk_reconciliation import confirm, open_form, preview, tick
from tests.support.console.pages import (
    REPLACEMENT_ANSWERS,
    find_suggested,
    list_export_ids,
    sign_in_as,
    sign_in_with_all_roles,
    submit_form,
)
from tests.support.docs.banner_situations import WRITE_ONLY
from tests.support.factories import ContactFactory, DestinationFactory, ExportFactory
from tests.support.letter_shop import run_queued_exports
from tests.support.queries import get_file_hash, reload
from tests.support.rewinds import rewind_database
from tests.support.roles import RoleClient
from tests.support.sftp.troubles import TroubledServer, run_troubled_server
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

ATTENTION = "/admin/attention/"
YES = {"statement": "received", "evidence_ref": "Pia by phone"}
NO = {"statement": "missing", "evidence_ref": "Pia by phone"}
MAX_STEPS = 6


@pytest.fixture
def server(tmp_path: Path) -> Iterator[TroubledServer]:
    with run_troubled_server(tmp_path) as troubled:
        yield troubled


@pytest.fixture
def clerk(tenant: Tenant) -> RoleClient:
    return sign_in_with_all_roles(tenant)


def follow_advice(clerk: RoleClient, server: TroubledServer, worker: LocalWorker) -> None:
    """Take each step that "Needs attention" suggests. The partner knows only whether it has a file of that name."""
    for _step in range(MAX_STEPS):
        if not list_export_ids(clerk, ATTENTION):
            return
        ((label, url),) = find_suggested(clerk.get(ATTENTION)).items()
        if label == "Replace":
            submit_form(clerk, url, **REPLACEMENT_ANSWERS)
            run_queued_exports(worker)
        else:
            give_answer(clerk, url, **(YES if server.list_received() else NO))
    pytest.fail("The advice goes in circles.")


@pytest.mark.soak_except("True-False")
@pytest.mark.usefixtures("check_invariants")
@pytest.mark.parametrize("was_denied", [False, True])
@pytest.mark.parametrize("has_arrived", [True, False])
def test_clerk_who_follows_the_advice_records_the_file_that_the_partner_has(
    tenant: Tenant,
    clerk: RoleClient,
    server: TroubledServer,
    local_worker: LocalWorker,
    *,
    has_arrived: bool,
    was_denied: bool,
) -> None:
    harbour = server.add_partner(tenant, "Harbour", console_cancellation_seconds=0, **WRITE_ONLY)
    ContactFactory.create(tenant=tenant)
    original = ExportFactory.create(destination=harbour)
    server.breaks_at_rename = True
    server.keeps_files = has_arrived
    server.loses_files = not has_arrived
    local_worker.run(original)
    if was_denied:
        give_answer(sign_in_as("Reconciliation staff", tenant), export_url(original.id, "reconcile"), **NO)

    # A new contact makes each file differ from the one before.
    ContactFactory.create(tenant=tenant)
    server.breaks_at_rename = False
    server.refuses_renames = not has_arrived  # Otherwise the original's file is in the way.
    submit_form(sign_in_as(APPROVERS, tenant), export_url(original.id, "replace"), **REPLACEMENT_ANSWERS)
    run_queued_exports(local_worker)
    assert situations.its_replacement(original).status == Status.OUTCOME_UNKNOWN
    ContactFactory.create(tenant=tenant)
    server.refuses_renames = False

    follow_advice(clerk, server, local_worker)

    ((_name, content),) = server.list_received()
    (delivered,) = ExportJob.objects.filter(status=Status.COMPLETED)
    assert get_file_hash(delivered) == sha256(content).hexdigest()
    assert reload(original).status == (Status.COMPLETED if has_arrived else Status.FAILED)


def test_yes_on_both_forms_delivers_only_the_original(clerk: RoleClient, approved_destination: Destination) -> None:
    original = situations.unknown(approved_destination)
    replacement = situations.refuse_replacement(original)
    form = clerk.get(export_url(replacement.id, "reconcile"))

    for job in (replacement, original, replacement):
        give_answer(clerk, export_url(job.id, "reconcile"), **YES)

    warning = "Their server refused this replacement. If they have a file of this name, it is probably the earlier one."
    assert warning in read_banner(form)
    assert export_url(original.id) in form.text
    assert read_choice(form, "received").button == "Save the answer"
    assert (reload(original).status, reload(replacement).status) == (Status.COMPLETED, Status.OUTCOME_UNKNOWN)
    assert list_export_ids(clerk, ATTENTION) == []


def test_checksum_of_the_replacement_still_marks_it(clerk: RoleClient, approved_destination: Destination) -> None:
    replacement = situations.refuse_replacement(situations.unknown(approved_destination), sha256=bytes(32))

    give_answer(clerk, export_url(replacement.id, "reconcile"), **YES, sha256=bytes(32).hex())

    assert reload(replacement).status == Status.COMPLETED


def test_replacement_of_a_delivered_original_is_marked_as_not_delivered(
    clerk: RoleClient, approved_destination: Destination
) -> None:
    original = situations.unknown(approved_destination)
    replacement = situations.refuse_replacement(original)
    situations.mark_as_delivered(original)
    advice = "If they have only the earlier file, mark this replacement as not delivered."
    assert fetch_banner(clerk, replacement).endswith(advice)
    url = find_suggested(clerk.get(export_url(replacement.id)))["Reconcile"]
    assert "We will not resend this file." in read_choice(clerk.get(url), "missing").consequence

    give_answer(clerk, url, **NO)

    assert reload(replacement).status == Status.FAILED
    assert list_export_ids(clerk, ATTENTION) == []


@pytest.mark.parametrize(("answer", "status"), [("received", Status.OUTCOME_UNKNOWN), ("missing", Status.FAILED)])
def test_form_for_several_skips_a_yes_and_takes_a_denial(
    clerk: RoleClient, approved_destination: Destination, answer: str, status: Status
) -> None:
    replacement = situations.refuse_replacement(situations.unknown(approved_destination), sha256=bytes(32))
    other = situations.unknown(approved_destination)
    path = open_form(clerk, replacement, other)

    preview(clerk, path, **tick(answer, replacement, other))
    confirm(clerk, path)

    assert reload(replacement).status == status
    assert "says that it arrived" not in fetch_banner(clerk, replacement)


def test_needs_attention_does_not_group_refused_replacements(
    clerk: RoleClient, approved_destination: Destination
) -> None:
    originals = [situations.unknown(approved_destination) for _ in range(3)]
    for original in originals:
        situations.refuse_replacement(original)

    page = clerk.get(ATTENTION)

    assert all(export_url(original.id, "reconcile") in page.text for original in originals)


def test_denial_from_before_the_refusal_can_be_repeated_in_the_same_words(
    clerk: RoleClient, approved_destination: Destination
) -> None:
    original = situations.denied(approved_destination)
    replacement = ExportFactory.create(original=original, delivering=True)
    give_answer(clerk, export_url(original.id, "correct"), **NO)
    situations.refuse_rename(replacement)

    give_answer(clerk, find_suggested(clerk.get(ATTENTION))["Ask the partner about the original"], **NO)

    assert find_suggested(clerk.get(ATTENTION)) == {"Reconcile": export_url(replacement.id, "reconcile")}


def test_yes_corrects_nothing_if_the_replacement_saw_another_file(
    clerk: RoleClient, approved_destination: Destination
) -> None:
    original = situations.denied(approved_destination)
    situations.refuse_replacement(original, seen_size=10)

    choice = read_choice(clerk.get(export_url(original.id, "correct")), "received")

    assert choice.button == "Save the answer"
    assert "Ask for the size of their copy." in choice.warnings


def test_yes_corrects_nothing_if_a_refused_replacement_of_another_mailing_has_that_name(
    clerk: RoleClient, tenant: Tenant
) -> None:
    destination = DestinationFactory.create(tenant=tenant, approved=True, terms={"file_name": "people.csv"})
    job = situations.denied(destination)
    situations.refuse_replacement(ExportFactory.create(destination=destination, failed=True), sha256=bytes(32))

    choice = read_choice(clerk.get(export_url(job.id, "correct")), "received")

    assert choice.button == "Save the answer"
    assert "they must confirm the file's SHA-256" in choice.warnings


def test_replacement_that_was_wrongly_marked_as_delivered_is_corrected_before_its_original(
    clerk: RoleClient, approved_destination: Destination
) -> None:
    original = situations.denied(approved_destination)
    replacement = situations.mark_as_delivered(situations.refuse_replacement(original, sha256=bytes(32)))
    url = export_url(original.id, "correct")
    assert read_choice(clerk.get(url), "received").button == "Save the answer"

    correction = {"resolution": Status.FAILED, "reason": "Refused", "failure_reason": "NotDelivered"}
    submit_form(clerk, export_url(replacement.id, "correct"), **NO, **correction)
    give_answer(clerk, url, **YES)

    assert (reload(original).status, reload(replacement).status) == (Status.COMPLETED, Status.FAILED)


def test_original_needs_its_checksum_after_a_restore(clerk: RoleClient, approved_destination: Destination) -> None:
    original = situations.denied(approved_destination)
    replacement = situations.refuse_replacement(original, sha256=bytes(32))
    rewind_database()
    url = find_suggested(clerk.get(export_url(replacement.id)))["Ask the partner about the original"]
    assert "they must confirm the file's SHA-256" in read_choice(clerk.get(url), "received").warnings

    give_answer(clerk, url, **YES, sha256=get_file_hash(original))

    assert reload(original).status == Status.COMPLETED


def test_advice_does_not_end_the_request_to_delete_a_mistake(
    clerk: RoleClient, approved_destination: Destination
) -> None:
    replacement = situations.refuse_replacement(situations.unknown(approved_destination))
    url = export_url(situations.report_mistake(replacement).id)

    give_answer(clerk, find_suggested(clerk.get(url))["Reconcile the original"], **YES)

    assert not any(find_suggested(clerk.get(url)).values())
    assert "to delete" in fetch_banner(clerk, replacement)
    assert set(list_export_ids(clerk, ATTENTION)) == {str(replacement.id)}


def test_earlier_replacement_that_arrived_is_corrected_after_the_refused_one_is_denied(
    clerk: RoleClient, approved_destination: Destination
) -> None:
    other = ExportFactory.create(destination=approved_destination, own_contact=True, failed=True)
    ExportFactory.create(original=other)  # The replacement of another export is no obstacle.
    original = ExportFactory.create(destination=approved_destination, failed=True)
    arrived = situations.mark_as_not_delivered(ExportFactory.create(original=original, publish_timed_out=True))
    situations.refuse_replacement(original)

    steps = {"Ask the partner about the earlier replacement": YES, "Reconcile": NO, "Correct the record": YES}
    for label, answer in steps.items():
        suggested = find_suggested(clerk.get(ATTENTION))
        assert "Dismiss" not in suggested
        give_answer(clerk, suggested[label], **answer)

    assert list(ExportJob.objects.filter(status=Status.COMPLETED)) == [arrived]
    assert list_export_ids(clerk, ATTENTION) == []
