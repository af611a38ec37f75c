"""Whoever approves a replacement is shown what our records say of each earlier file, and any news of it (I8)."""

from collections.abc import Callable
from functools import partial
from typing import Any

import pytest

from exports.access import APPROVERS
from exports.admin.base.stale_forms import STALE_FORM
from exports.admin.exports.urls import export_url
from exports.delivery.evidence import Acknowledged, Binding, Found, LaterCheck, StatResult
from exports.models import ExportJob, Tenant
from exports.queries.mailings import MAX_REPEATS
from exports.states import Status
from reconciliation.remote_file_checks import check_remote_files
from tests.support import decisions, transitions
from tests.support.console.banners import fetch_banner, read_banner
from tests.support.console.pages import REPLACEMENT_ANSWERS, fields_of, sign_in_as, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory
from tests.support.faults.originals import arrive_unseen, deny, die_at, get_lost, publish_late, replace
from tests.support.queries import count_replacements, reload
from tests.support.recovery import recover
from tests.support.roles import RoleClient
from tests.support.s3.gateway import FAULTS
from tests.support.s3.partner import MakePartner
from tests.support.sftp.scripted import ScriptedServer, allow, fail, hang_up, poll
from tests.support.situations import save_acknowledgment, save_cannot_tell, save_no, save_rejection, save_yes
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]

ACCEPTANCE = "Their server accepted c1.csv."
SIGHTING = "We saw a file named c1.csv in their folder."
DENIAL = "Print shop says that it never arrived (“mail of 2 May”, recorded by rosa)."


@pytest.fixture(autouse=True)
def _slow_partner(server: ScriptedServer) -> None:
    server.collects_at_once = False


@pytest.fixture
def approver(tenant: Tenant) -> RoleClient:
    return sign_in_as(APPROVERS, tenant, username="ruth")


def open_form(user: RoleClient, job: ExportJob) -> Any:
    return user.get(export_url(job.id, "replace"))


def read_explanation(page: Any) -> str:
    _heading, explanation, *_advice = read_banner(page).split(" | ")
    return explanation


def read_our_records(page: Any) -> str:
    return read_explanation(page).partition("From our own records: ")[2]


def submit(user: RoleClient, job: ExportJob, form: Any, **values: str) -> Any:
    return user.post(export_url(job.id, "replace"), fields_of(form) | REPLACEMENT_ANSWERS | values, follow=True)


def correct_to_not_delivered(job: ExportJob) -> ExportJob:
    decisions.correct(save_no(reload(job)), Status.FAILED)
    return reload(job)


# What the pages show


def test_late_acceptance_is_on_the_exports_page_and_on_the_form(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = publish_late(local_worker, server.add_export())

    assert f"interrupted while sending. From our own records: {ACCEPTANCE}" in fetch_banner(approver, job)
    assert read_our_records(open_form(approver, job)) == ACCEPTANCE


def test_form_sets_an_acceptance_against_the_partners_no_and_draws_no_conclusion(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = server.add_export()
    local_worker.run(job)
    server.collect()

    form = open_form(approver, correct_to_not_delivered(job))

    risk = "If so, they would get these people twice."
    assert read_explanation(form) == f"{risk} {DENIAL} From our own records: {ACCEPTANCE}"
    assert "| Compare their answer with our own records above." in read_banner(form)


def test_control_file_is_no_sighting(server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient) -> None:
    job = get_lost(local_worker, server.add_export(control_files=[{"suffix": ".fin"}]))
    same_size = StatResult(found=Found.PRESENT, size=job.expected_file_bytes)
    files = {"c1.csv": StatResult(found=Found.ABSENT), "c1.csv.fin": same_size}
    transitions.append_evidence(job, LaterCheck(files=files))

    assert "our own records" not in read_banner(open_form(approver, deny(job)))


def test_form_shows_the_sighting_that_had_proved_the_delivery(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = server.add_export()
    die_at("delivery.after_publish", local_worker, job)
    transitions.expire_lease(job)
    assert recover().completed == 1

    assert read_our_records(open_form(approver, correct_to_not_delivered(job))) == SIGHTING


def test_form_shows_a_sighting_although_the_server_reported_an_error(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    server.after["rename"] = [fail]
    job = server.add_export()
    local_worker.run(job)

    assert read_our_records(open_form(approver, correct_to_not_delivered(job))) == SIGHTING


def test_form_shows_a_rejection_beside_the_acknowledgment(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = server.add_export(acknowledgment_name="done/{name}", rejection_name="bad/{name}")
    local_worker.run(job)
    server.collect("done/{name}")
    poll(job)
    server.respond("bad/c1.csv")
    poll(job)

    records = read_our_records(open_form(approver, correct_to_not_delivered(job)))

    assert records == f"{ACCEPTANCE} Print shop acknowledged the file. Print shop rejected the file."


def test_form_says_which_of_two_files_was_accepted(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = deny(get_lost(local_worker, server.add_export()))
    deny(publish_late(local_worker, replace(job)))

    about_first, about_second = read_explanation(open_form(approver, job)).split("About a replacement:")

    assert "our own records" not in about_first
    assert ACCEPTANCE in about_second


def test_form_of_a_disputed_failure_shows_each_record_once(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = server.add_export()
    save_rejection(publish_late(local_worker, job, meanwhile=partial(deny, job)))

    explanation = read_explanation(open_form(approver, job))

    rejection = "Print shop rejected the file: “Bad header”."
    assert explanation.endswith(f"But later: {ACCEPTANCE} From our own records: {rejection}")


def test_acceptance_of_a_damaged_file_keeps_its_caveat(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    server.after["rename"] = [server.shorten_first_file]
    job = server.add_export()
    local_worker.run(job)

    records = read_our_records(open_form(approver, job))

    assert records == "Their server accepted the file, but we could not confirm that it arrived."


def test_form_shows_a_missing_control_file_and_then_its_repair(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    server.before["rename"] = [allow, hang_up]
    job = server.add_export(control_files=[{"suffix": ".fin"}], immediate_pickup=True)
    local_worker.run(job)
    caveat = "Their server accepted the file, but did not confirm its control file."
    assert read_our_records(open_form(approver, job)) == caveat

    poll(save_yes(reload(job), lacks_control_files=True))

    assert read_our_records(open_form(approver, job)) == f"{caveat} Their server accepted c1.csv.fin. {SIGHTING}"


@pytest.mark.parametrize("s3_server", ["moto"], indirect=True)
def test_lost_control_file_in_a_bucket_casts_no_doubt_on_the_data_file(make_bucket_partner: MakePartner) -> None:
    bucket = make_bucket_partner(has_gateway=True, file_name="c{n}.csv", control_files=[{"suffix": ".fin"}])
    bucket.gateway.inject("complete", FAULTS["lost_request"], 2)
    job = bucket.run()

    assert read_our_records(open_form(sign_in_as(APPROVERS, job.tenant), job)) == ACCEPTANCE


def test_partners_words_are_escaped_and_shown_once(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = arrive_unseen(local_worker, server.add_export())
    rejection = Acknowledged(binding=Binding.ATTEMPT, accepted=False, text="<b>No</b>")
    transitions.append_evidence(job, rejection, rejection)

    for page in (approver.get(export_url(job.id)), open_form(approver, job)):
        assert read_banner(page).count("rejected the file: “<b>No</b>”") == 1


# News while the form is open


def test_yes_while_the_form_is_open_refuses_it_once_and_is_shown(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = arrive_unseen(local_worker, server.add_export())
    form = open_form(approver, job)
    save_yes(job)

    refusal = submit(approver, job, form)

    assert count_replacements() == 0
    assert STALE_FORM in text_of(refusal)
    assert "Print shop says that it arrived" in read_banner(refusal)

    submit(approver, job, open_form(approver, job))
    assert count_replacements() == 1


def test_acceptance_while_the_form_is_open_refuses_it(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = server.add_export()
    forms = []
    publish_late(local_worker, job, meanwhile=lambda: forms.append(open_form(approver, job)))

    refusal = submit(approver, job, forms[0])

    assert count_replacements() == 0
    assert STALE_FORM in text_of(refusal)
    assert ACCEPTANCE in read_banner(refusal)


@pytest.mark.parametrize(
    "store_news",
    [
        pytest.param(lambda job: check_remote_files([job], "recovery"), id="sighting"),
        pytest.param(save_acknowledgment, id="acknowledgment"),
        pytest.param(save_rejection, id="rejection"),
        pytest.param(lambda job: save_no(save_yes(job)), id="yes that is taken back"),
    ],
)
def test_other_news_of_the_file_refuses_the_form(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient, store_news: Callable[[ExportJob], object]
) -> None:
    job = arrive_unseen(local_worker, server.add_export())
    form = open_form(approver, job)
    store_news(job)

    assert STALE_FORM in text_of(submit(approver, job, form))
    assert count_replacements() == 0


def test_news_of_a_replacements_file_refuses_the_form(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = deny(get_lost(local_worker, server.add_export()))
    replacement = deny(arrive_unseen(local_worker, replace(job)))
    form = open_form(approver, job)
    save_rejection(replacement)

    assert STALE_FORM in text_of(submit(approver, job, form))
    assert count_replacements() == 1


def test_rejection_of_a_part_refuses_the_form_and_is_shown(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    server.before["write"] = [hang_up]
    job = server.add_export(publishing="direct")
    local_worker.run(job)
    form = open_form(approver, job)
    assert "The file may be incomplete" in read_banner(form)
    save_rejection(reload(job))

    refusal = submit(approver, job, form)

    assert count_replacements() == 0
    assert STALE_FORM in text_of(refusal)
    assert "Print shop rejected the file" in read_our_records(open_form(approver, job))


def test_yes_that_begins_a_dispute_refuses_the_form_once_and_keeps_the_reason(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = deny(publish_late(local_worker, server.add_export()))
    form = open_form(approver, job)
    save_yes(job)

    refusal = submit(approver, job, form)

    assert count_replacements() == 0
    assert "But later: Print shop says that it arrived" in read_banner(refusal)
    assert fields_of(refusal)["reason"] == REPLACEMENT_ANSWERS["reason"]

    submit(approver, job, refusal, send_again="on")
    assert count_replacements() == 1


def test_yes_refuses_a_form_on_which_an_earlier_dispute_was_accepted(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = server.add_export()
    publish_late(local_worker, job, meanwhile=partial(deny, job))
    form = open_form(approver, job)
    save_yes(reload(job))

    refusal = submit(approver, job, form, send_again="on")

    assert count_replacements() == 0
    assert STALE_FORM in text_of(refusal)
    assert "Print shop says that it arrived" in read_banner(refusal)


def test_yes_refuses_the_form_if_later_exports_crowd_the_dispute_out_of_the_warning(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = deny(arrive_unseen(local_worker, server.add_export()))
    ExportFactory.create_batch(MAX_REPEATS, destination=job.destination)
    form = open_form(approver, job)
    save_yes(job)

    refusal = submit(approver, job, form, send_again="on")

    assert count_replacements() == 0
    assert STALE_FORM in text_of(refusal)


@pytest.mark.parametrize("store_answer", [save_no, deny, save_cannot_tell])
def test_answer_other_than_yes_does_not_refuse_the_form(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient, store_answer: Callable[[ExportJob], object]
) -> None:
    job = publish_late(local_worker, server.add_export())
    form = open_form(approver, job)
    store_answer(job)

    submit(approver, job, form)

    assert count_replacements() == 1


def test_repeated_sightings_and_an_empty_folder_do_not_refuse_the_form(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = arrive_unseen(local_worker, server.add_export())
    check_remote_files([job], "recovery")
    form = open_form(approver, job)
    check_remote_files([job], "acknowledger")
    server.collect()
    check_remote_files([job], "recovery")

    submit(approver, job, form)

    assert read_our_records(form) == SIGHTING
    assert count_replacements() == 1


def test_lost_file_is_replaced_with_one_submission_despite_a_poll_and_a_double_click(
    server: ScriptedServer, local_worker: LocalWorker, approver: RoleClient
) -> None:
    job = get_lost(local_worker, server.add_export(acknowledgment_name="done/{name}"))
    form = open_form(approver, job)
    poll(job)

    pages = [submit(approver, job, form), submit(approver, job, form)]

    assert "our own records" not in read_banner(form)
    assert all("The replacement was created." in text_of(page) for page in pages)
    assert count_replacements() == 1
