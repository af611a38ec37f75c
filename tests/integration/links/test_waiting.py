"""An export waits for its partner: its emails, its deadline, its cancellation, and what then needs attention."""

import re
from dataclasses import replace
from datetime import timedelta

import pytest
from django.core.management import call_command
from django.db import OperationalError, connections

from exports.actions.holds import EndHoldRequest, end_hold
from exports.admin.exports.remedies import find_remedies
from exports.choices import HoldCause
from exports.contracts.versions import read_contract
from exports.files import narrowing, sizes
from exports.files.source import ContactQuery
from exports.models import (
    Contact,
    Destination,
    Download,
    ExportJob,
    ExportRejection,
    FeedEvent,
    Hold,
    Link,
    LinkCode,
    PrivacyNotice,
    StoredFile,
)
from exports.notifications import watch
from exports.operations.prometheus import Gauges
from exports.queries.attention import find_queued_for
from exports.queries.explanations import explain_for_partners
from exports.queries.history import load_histories
from exports.queue import collection, holds
from exports.queue.policy import Allow, PolicyHold
from exports.sql import execute
from exports.states import Status
from exports.transports.stored import downloading
from exports.worker import counting, rechecks
from tests.support import transitions
from tests.support.audit import find_violations, run_audit
from tests.support.console.pages import (
    EXPORTS,
    find_link,
    sign_in_with_all_roles,
    signed_in,
    start_export,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.downloads import expire, read_body
from tests.support.factories import HoldFactory, RecipientFactory, UserFactory
from tests.support.links import CONTENT, PIA, LinkShop, pass_time
from tests.support.privacy import erase, process_requests, suppress
from tests.support.queries import get_export, reload
from tests.support.recovery import recover
from tests.support.rewinds import REVIEW_URL, finish_review, rewind_database, submit_decisions
from tests.support.roles import run_as
from tests.support.strict_mail import StrictHandler
from tests.support.waiting import is_waiting_for_advisory_lock, wait_until
from tests.support.worker import armed

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ATTENTION = "/admin/attention/"


class AllowsAll:
    def evaluate(self, export):
        return Allow(export.contract_id, read_contract(export.contract_id))


class HoldsAll:
    def evaluate(self, _export):
        return PolicyHold("Not now.")


def use_policy(settings, policy):
    settings.EXPORTS = replace(settings.EXPORTS, policy=f"{__name__}.{policy.__name__}")


def list_subjects(collector):
    return [mail["Subject"] for mail in collector.mails if "code" not in mail["Subject"]]


def count_open_waits():
    return Hold.objects.filter(cause=HoldCause.COLLECTION, ended_at=None).count()


# Emails


def test_link_goes_out_after_the_cancellation_window_with_one_reminder(shop):
    operator = shop.sign_in_as("Export operators")
    job = ExportJob.objects.get(
        id=start_export(operator, destination=shop.destination.id, name="Gala").url.split("/")[-3]
    )
    shop.work(job)
    assert shop.pia.mails == []

    counts = []
    for hours in (1, 70, 4, 60):
        pass_time(hours=hours)
        shop.work(job)
        counts.append(len(shop.pia.mails))

    assert counts == [1, 1, 2, 2]
    assert list_subjects(shop.sam) == [
        "Nordwind has a file for you: Gala",
        "Reminder: Nordwind has a file for you: Gala",
    ]


def test_nobody_is_reminded_of_a_collected_file(shop, job):
    shop.pia.come()
    shop.work(job)
    Link.objects.update(mail_at=job.created_at)

    shop.work(job)

    assert len(shop.sam.mails) == 1


@pytest.mark.parametrize("is_disabled", [False, True])
def test_no_reminder_goes_out_during_a_pause(shop, job, is_disabled):
    if is_disabled:
        Destination.objects.update(is_enabled=False)
    else:
        HoldFactory.create(destination=shop.destination)
    pass_time(days=4)

    shop.work(job)

    assert len(shop.sam.mails) == 1


def test_email_that_fails_needs_attention_and_is_tried_again(shop, settings, mail_server):
    ordinary = mail_server.RequestHandlerClass
    mail_server.RequestHandlerClass = StrictHandler
    settings.EXPORTS = replace(settings.EXPORTS, public_url="https://spam.example")
    operator = shop.sign_in_as("Export operators")
    job = shop.offer()

    page = text_of(operator.get(ATTENTION))
    assert f"The email to {PIA} was not sent" in page
    assert "554 5.7.1 Blocked" in page
    assert str(Link.objects.get(address=PIA).key)[:8] not in page

    mail_server.RequestHandlerClass = ordinary
    pass_time(minutes=6)
    shop.work(job)

    assert len(shop.pia.mails) == 1
    assert "was not sent" not in text_of(operator.get(ATTENTION))


def test_file_that_would_be_too_large_gets_no_link(shop, monkeypatch):
    monkeypatch.setattr(sizes, "MAX_FILE_BYTES", 4)
    form = f"{EXPORTS}start/?destination={shop.destination.id}"
    assert "times as large as the limit" in text_of(sign_in_with_all_roles(shop.tenant).get(form))

    job = shop.offer()

    assert (reload(job).status, shop.pia.mails) == (Status.REJECTED, [])
    assert "times as large as the limit" in ExportRejection.objects.get().reasons[0]


def test_link_goes_out_although_the_rows_cannot_be_counted_in_time(shop, monkeypatch):
    monkeypatch.setattr(counting, "MAX_COUNT_SECONDS", 0.2)
    monkeypatch.setattr(ContactQuery, "count", lambda _: execute("SELECT pg_sleep(10)"))

    shop.offer()

    assert len(shop.pia.mails) == 1


# Cancelling


def test_cancellation_before_the_code_builds_nothing(shop, job):
    code = shop.pia.ask_for_code()
    pass_time(minutes=1)

    assert transitions.cancel(job).outcome == "CanceledWhileQueued"
    shop.pia.press("confirm", code=code)
    shop.work(job)

    assert (reload(job).attempt_count, count_open_waits()) == (0, 0)
    assert "Nordwind has cancelled this file" in shop.pia.read_page()


@pytest.mark.parametrize("point", ["claim.before", "authorize.before"])
def test_cancellation_after_the_code_works_until_authorization(shop, job, point):
    shop.pia.come()

    with armed(point, lambda: transitions.cancel(job)):
        shop.work(job)

    assert not StoredFile.objects.exists()
    assert "has cancelled this file" in shop.pia.read_page()


@pytest.mark.parametrize("point", ["authorize.after", "finished.after"])
def test_recall_refuses_the_download(shop, job, point):
    shop.pia.come()

    with armed(point, lambda: transitions.cancel(job)):
        shop.work(job)

    assert (reload(job).status, shop.pia.download()) == (Status.COMPLETED, None)
    assert "has cancelled this file" in shop.pia.read_page()
    operator = shop.sign_in_as("Export operators")
    assert "Recalled, never downloaded Nothing was disclosed" in text_of(operator.get(f"{EXPORTS}{job.id}/change/"))
    assert "Print shop" not in text_of(operator.get(ATTENTION))


def test_recall_waits_for_a_download_that_has_passed_its_checks(shop, job, local_worker, monkeypatch):
    shop.pia.come()
    shop.work(job)
    seen = []

    def cancel_and_look():
        transitions.cancel(job)
        return Download.objects.exists()

    def cancel_during_the_download(_job):
        if connections["api"].in_atomic_block:
            seen.append(local_worker.call(cancel_and_look, "api"))
            wait_until(lambda: seen[0].done() or execute("SELECT FROM pg_locks WHERE NOT granted") != [])
        return False

    monkeypatch.setattr(downloading, "has_new_opt_outs", cancel_during_the_download)

    assert shop.pia.download() == CONTENT
    assert seen[0].result(timeout=20), "The operator was told that nothing was disclosed."


def test_recall_after_a_download_says_that_the_partner_has_it(shop, job):
    shop.pia.come()
    shop.work(job)
    assert shop.pia.download() == CONTENT

    transitions.cancel(job)

    assert shop.pia.download() is None
    page = text_of(shop.sign_in_as("Export operators").get(f"{EXPORTS}{job.id}/change/"))
    assert "Too late to cancel: the file was downloaded" in page
    assert "Ask Print shop not to use appeal.csv" in page


# Delays and the deadline


def test_code_that_is_entered_while_the_wait_begins_is_not_lost(shop, job, local_worker, monkeypatch):
    """A new contract makes the export begin its wait again."""
    code = shop.pia.ask_for_code()
    shop.change_contract(link_days=5)
    run_as("worker", holds.run)
    load = collection.load_collection
    entering = []

    def load_and_let_her_enter(*arguments):
        loaded = load(*arguments)
        if not entering:
            entering.append(local_worker.call(lambda: shop.pia.press("confirm", code=code), "api"))
            wait_until(lambda: entering[0].done() or is_waiting_for_advisory_lock())
        return loaded

    monkeypatch.setattr(collection, "load_collection", load_and_let_her_enter)
    local_worker.run(job)

    assert (entering[0].result(timeout=20).status_code, count_open_waits()) == (302, 0)


@pytest.mark.parametrize("policy", [None, AllowsAll])
def test_late_start_builds_nothing_and_mails_the_links_again(shop, job, settings, policy):
    shop.pia.come()
    pass_time(minutes=16)
    assert "We will write to you" in shop.pia.read_page()
    if policy:
        use_policy(settings, policy)

    shop.work(job)
    shop.work(job)

    assert (reload(job).attempt_count, count_open_waits()) == (0, 1)
    assert list_subjects(shop.sam)[1:] == ["You can now collect the file from Nordwind: Spring appeal"]
    assert "We will write" not in shop.pia.read_page()
    shop.pia.come()
    shop.work(job)
    assert shop.pia.download() == CONTENT


def test_links_are_mailed_again_only_once_a_safety_hold_has_ended(settings, mail_server, local_worker):
    shop = LinkShop(settings, mail_server, local_worker, max_contacts=1)
    job = shop.offer()
    shop.pia.come()
    shop.work(job)
    recover()
    pass_time(days=4)
    shop.work(job)
    assert len(list_subjects(shop.pia)) == 1
    assert "We will write to you" in shop.pia.read_page()

    guard = Hold.objects.get(cause=HoldCause.GUARD)
    run_as("api", end_hold, EndHoldRequest(hold_id=guard.id, ended_by="user:ada", reason="As intended"))
    shop.work(job)

    assert (len(list_subjects(shop.pia)), StoredFile.objects.count()) == (2, 0)
    shop.pia.come()
    shop.work(job)
    assert shop.pia.download() == CONTENT


@pytest.mark.parametrize("policy", [None, AllowsAll, HoldsAll])
def test_expired_link_rejects_the_export(shop, job, settings, policy):
    pass_time(days=6, minutes=-5)
    code = shop.pia.ask_for_code()
    pass_time(minutes=6)
    if policy:
        use_policy(settings, policy)

    shop.pia.press("confirm", code=code)
    shop.work(job)

    assert (reload(job).status, reload(job).attempt_count) == (Status.REJECTED, 0)
    assert ExportRejection.objects.get().reasons == [collection.NOT_COLLECTED]
    assert "This link has expired" in shop.pia.read_page()


def test_deadline_also_ends_a_safety_hold(settings, mail_server, local_worker):
    shop = LinkShop(settings, mail_server, local_worker, max_contacts=1)
    job = shop.offer()
    shop.pia.come()
    shop.work(job)
    recover()
    pass_time(days=7)

    run_as("worker", rechecks.run)

    assert not Hold.objects.filter(ended_at=None).exists()
    shop.work(job)
    assert reload(job).status == Status.REJECTED


def test_code_just_before_the_deadline_gets_the_file(shop, job):
    pass_time(days=6, minutes=-5)
    shop.pia.come()
    pass_time(minutes=6)

    shop.work(job)

    assert shop.pia.download() == CONTENT
    assert "This link has expired" in shop.sam.read_page()


@pytest.mark.usefixtures("job")
def test_disabled_partner_cannot_come_for_the_file(shop):
    Destination.objects.update(is_enabled=False)

    shop.pia.press("send")

    assert (len(shop.pia.mails), "not available" in shop.pia.read_page()) == (1, True)


def test_wait_is_not_late_until_after_its_end(shop, job):
    pass_time(days=3)
    run_as("worker", watch.run)
    assert not find_queued_for(timedelta(minutes=1)).exists()
    assert not FeedEvent.objects.filter(job_id=job.id).exists()
    (oldest,) = (gauge for gauge in Gauges().collect() if gauge.name == "exports_oldest_age_seconds")
    assert {sample.value for sample in oldest.samples} == {0}
    assert "Print shop" not in text_of(shop.sign_in_as("Export operators").get(ATTENTION))

    shop.pia.come()
    assert not find_queued_for(timedelta(minutes=1)).exists()
    pass_time(minutes=2)
    assert find_queued_for(timedelta(minutes=1)).exists()


# Afterwards


def let_link_expire(shop, job):
    pass_time(days=7)
    shop.work(job)


def let_file_expire(shop, job):
    shop.pia.come()
    shop.work(job)
    expire(job)


def erase_ann(shop, job):
    shop.pia.come()
    shop.work(job)
    erase(shop.tenant, external_id="ann")


def let_ann_object(shop, job):
    shop.pia.come()
    shop.work(job)
    suppress(shop.tenant, external_id="ann")


def test_file_that_an_objection_blocks_needs_attention_at_once(shop, job):
    operator = shop.sign_in_as("Export operators")
    shop.pia.come()
    shop.work(job)
    assert "Not collected" not in text_of(operator.get(ATTENTION))

    suppress(shop.tenant, external_id="ann")

    assert "cannot be downloaded, because someone in its file has objected" in text_of(operator.get(ATTENTION))


def test_objection_after_the_download_needs_no_new_export(shop, job):
    shop.pia.come()
    shop.work(job)
    shop.pia.download()

    suppress(shop.tenant, external_id="ann")

    assert "Not collected" not in text_of(shop.sign_in_as("Export operators").get(ATTENTION))


@pytest.mark.parametrize("lose", [let_link_expire, let_file_expire, erase_ann, let_ann_object])
def test_uncollected_export_needs_attention_until_it_is_run_again(shop, job, lose):
    operator = shop.sign_in_as("Export operators")
    lose(shop, job)

    page = operator.get(ATTENTION)
    assert "Not collected" in text_of(page)
    form = operator.get(find_link(page, "Run again")).url
    assert submit_form(operator, form, confirmed="yes").status_code == 302

    assert "Not collected" not in text_of(operator.get(ATTENTION))


@pytest.mark.parametrize("lose", [let_link_expire, let_file_expire, erase_ann])
def test_pages_agree_that_an_uncollected_file_went_to_nobody(shop, job, lose):
    operator = shop.sign_in_as("Export operators")
    lose(shop, job)

    page = text_of(operator.get(f"{EXPORTS}{job.id}/change/"))
    assert ("Run again" in page, "whether they downloaded" in page) == (True, False)
    assert "Last file" not in text_of(operator.get(f"/admin/exports/destination/{shop.destination.id}/change/"))
    assert [partner.last_delivered_at for partner in operator.get("/admin/").context["partners"]] == [None]
    assert "days ago" not in text_of(operator.get(ATTENTION))


def test_export_for_other_people_hides_no_uncollected_one(shop):
    first, _second = (shop.offer("Calls", selection={"external_ids": [name]}) for name in ("ann", "bob"))

    let_link_expire(shop, first)

    assert "Not collected" in text_of(shop.sign_in_as("Export operators").get(ATTENTION))


@pytest.mark.parametrize("lose", [let_link_expire, let_file_expire, let_ann_object])
def test_uncollected_export_can_be_dismissed(shop, job, lose):
    user = sign_in_with_all_roles(shop.tenant)
    lose(shop, job)

    assert submit_form(user, f"{EXPORTS}{job.id}/dismiss/", reason="They need none").status_code == 302

    assert "Not collected" not in text_of(user.get(ATTENTION))


@pytest.mark.parametrize("is_fetched", [False, True])
def test_notice_follows_a_recorded_download(shop, job, is_fetched):
    shop.pia.come()
    shop.work(job)
    if is_fetched:
        shop.pia.download()

    suppress(shop.tenant, external_id="ann")
    process_requests()

    assert PrivacyNotice.objects.exists() == is_fetched


def test_review_after_a_restore_says_to_ask_the_partner_and_can_end_the_link(shop, job):
    owner = signed_in(UserFactory.create(is_superuser=True))
    rewind_database()
    run_as("acknowledger", call_command, "poll_partners", "--once")
    shop.pia.come()
    shop.work(job)
    assert reload(job).attempt_count == 0

    assert "Ask the partner which files it has collected" in text_of(owner.get(REVIEW_URL))
    submit_decisions(owner, {job.id: "drop"})
    assert finish_review(owner).status_code == 302

    assert "has cancelled this file" in shop.pia.read_page()


def test_audit_finds_a_build_and_a_download_without_a_code(settings, mail_server, local_worker):
    shop = LinkShop(settings, mail_server, local_worker)
    job = shop.offer()
    shop.pia.come()
    shop.work(job)
    shop.pia.download()
    assert find_violations() == []

    LinkCode.objects.update(used_at=None)

    assert {finding.rule.name for finding in run_audit() if finding.rule.is_violation} == {
        "download_export_invalid",
        "download_not_allowed",
    }


def test_not_sent_recently_leaves_out_whom_an_earlier_link_can_still_fetch(shop, partner):
    terms = {"columns": ["external_id"], "file_name": "{key}.csv"}
    mailer = RecipientFactory.create(account=partner, tenant=shop.tenant, terms=terms)
    not_sent = {"not_sent_recently": {"partners": [str(shop.destination.id)], "days": 30}}

    def send():
        created = shop.crm.post({"destination_id": str(mailer.destination.id), "selection": not_sent})
        shop.worker.run(job := get_export(created.json()["id"]))
        return (mailer.inbox / reload(job).expected_file_name).read_text().split()[1:]

    offer = shop.offer(selection={"external_ids": ["ann"]})
    assert send() == ["bob"]
    transitions.cancel(offer)
    assert send() == ["ann", "bob"]


@pytest.mark.parametrize("order", [list, reversed])
def test_earlier_link_keeps_the_people_whom_a_later_one_leaves_out(shop, order):
    not_sent = {"not_sent_recently": {"partners": [str(shop.destination.id)], "days": 30}}
    first = shop.offer(selection=not_sent | {"external_ids": ["ann"]}), shop.pia.path, b"external_id\nann\n"
    second = shop.offer("Summer appeal", selection=not_sent), shop.pia.path, b"external_id\nbob\n"

    for job, path, content in order([first, second]):
        shop.pia.browser.post(path, {"do": "send"})
        code = re.search(r"code is (\d{8})", shop.pia.mails[-1].get_content())[1]
        shop.pia.browser.post(path, {"do": "confirm", "code": code})
        shop.work(job)
        assert read_body(shop.pia.browser.post(path, {"do": "download"})) == content


@pytest.fixture
def later_export(shop, partner):
    """Return a queued export to another partner, whose only contact an open link would get."""
    terms = {"columns": ["external_id"], "file_name": "{key}.csv"}
    mailer = RecipientFactory.create(account=partner, tenant=shop.tenant, terms=terms)
    shop.offer()
    selection = {"not_sent_recently": {"partners": [str(shop.destination.id)], "days": 30}, "external_ids": ["ann"]}
    created = shop.crm.post({"destination_id": str(mailer.destination.id), "selection": selection})
    return get_export(created.json()["id"])


def test_worker_has_time_to_foresee_whom_a_link_would_get(shop, later_export, monkeypatch):
    limits = []
    foresee = narrowing._foresee_contacts

    def note_limit(*arguments):
        limits.extend(execute("SHOW statement_timeout")[0])
        return foresee(*arguments)

    monkeypatch.setattr(narrowing, "_foresee_contacts", note_limit)
    shop.worker.run(later_export)
    run_as("worker", rechecks.run)

    assert limits == [f"{counting.MAX_COUNT_SECONDS}s"] * 2


def test_pages_survive_if_a_links_contacts_cannot_be_read_in_time(later_export, monkeypatch):
    def time_out(*_):
        raise OperationalError

    monkeypatch.setattr(narrowing, "_foresee_contacts", time_out)

    answers = explain_for_partners(Contact.objects.get(external_id="ann"))
    assert [answer.problem for answer in answers if answer.request] == ["The contacts could not be read in time."]
    assert find_remedies([*load_histories(ExportJob.objects.filter(id=later_export.id)).values()]) == {}
