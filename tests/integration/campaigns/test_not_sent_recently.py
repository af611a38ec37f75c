"""Which files count for "not sent recently", and whom they leave out."""

from datetime import datetime, time, timedelta
from zoneinfo import ZoneInfo

import pytest
from django.utils import timezone

from exports.actions.recalls import close_recalls
from exports.contacts.store import save_contacts
from exports.files.recent_files import RECORDS_EXPIRED
from exports.models import (
    AuthorizedFile,
    DeletionCause,
    ExportAttemptEvent,
    ExportedContacts,
    ExportJob,
    ExportRejection,
    RecallState,
    StoredFile,
)
from exports.privacy.requests import lift_request
from exports.states import FailureReason, Status
from tests.support import decisions, transitions
from tests.support.campaigns import ALL, HOUSEHOLDS, SUPPORTERS, Charity
from tests.support.console.pages import EXPORTS, submit_form
from tests.support.constants import ALIASES
from tests.support.contacts import delete
from tests.support.downloads import PrintShop, expire
from tests.support.factories import DestinationFactory, UserFactory
from tests.support.privacy import suppress
from tests.support.queries import reload
from tests.support.roles import RoleClient, run_as
from tests.support.worker import broken_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

WITHOUT_ANN = ["bob", "cy", "dee", "max"]


def send_ann(charity, **body):
    return charity.export(selection={"external_ids": ["ann"]}, **body)


def test_only_the_named_partners_count(charity):
    call_centre, insurer = charity.add_partner("Call centre"), charity.add_partner("Insurer")
    send_ann(charity, destination_id=str(call_centre.id))
    charity.export(selection={"external_ids": ["bob"]}, destination_id=str(insurer.id))
    charity.send(external_ids=["cy"])

    job = charity.export(selection=charity.not_sent(call_centre, charity.destination))

    assert charity.receive(job) == ["bob", "dee", "max"]
    steps = charity.crm.get(f"{job.id}/").json()["waterfall"]
    assert {"step": "sent_recently", "label": "Sent recently", "change": -2, "remaining": 3} in steps
    assert AuthorizedFile.objects.get(job=job).counts["before_narrowing"] == len(ALL)


@pytest.mark.parametrize(("seconds", "expected"), [(1, WITHOUT_ANN), (-1, ALL)])
def test_period_starts_at_midnight_in_the_contracts_time_zone(partner, local_worker, seconds, expected):
    charity = Charity(partner, local_worker, time_zone="Pacific/Auckland")
    earlier = send_ann(charity)
    job = charity.start_export(selection=charity.not_sent(days=7))
    zone = ZoneInfo("Pacific/Auckland")
    midnight = datetime.combine(job.created_at.astimezone(zone).date() - timedelta(days=7), time.min, zone)
    ExportJob.objects.filter(id=earlier.id).update(delivery_authorized_at=midnight + timedelta(seconds=seconds))

    local_worker.run(job)

    assert charity.receive(job) == expected


def test_wait_does_not_shorten_the_period(charity, local_worker):
    transitions.backdate_history(send_ann(charity), timedelta(days=9))
    job = charity.start_export(selection=charity.not_sent(days=7))
    transitions.backdate_history(job, timedelta(days=3))

    local_worker.run(job)

    assert charity.receive(job) == WITHOUT_ANN


def interrupt(charity, **selection):
    """Return an export that stays `Delivering`."""
    job = charity.start_export(selection=selection)
    with broken_at("authorize.after"), pytest.raises(ConnectionResetError):
        charity.worker.run(job)
    return reload(job)


@pytest.mark.parametrize(
    ("status", "expected"),
    [(Status.DELIVERING, WITHOUT_ANN), (Status.OUTCOME_UNKNOWN, WITHOUT_ANN), (Status.FAILED, ALL)],
)
def test_file_counts_unless_it_has_failed(charity, status, expected):
    job = interrupt(charity, external_ids=["ann"])
    if status is not Status.DELIVERING:
        transitions.finish(job, status, FailureReason.NOT_DELIVERED if status is Status.FAILED else None)

    assert charity.send(**charity.not_sent()) == expected


def test_corrected_file_no_longer_counts(charity):
    decisions.correct(reload(send_ann(charity)))

    assert charity.send(**charity.not_sent()) == ALL


@pytest.mark.parametrize(("state", "expected"), [(RecallState.ASKED, ALL), (RecallState.NOT_NEEDED, WITHOUT_ANN)])
def test_file_whose_deletion_we_asked_for_does_not_count(charity, state, expected):
    job = send_ann(charity)
    transitions.cancel(job)
    assert run_as("api", close_recalls, job.id, state, closed_by="user:ann")

    assert charity.send(**charity.not_sent()) == expected


def test_earlier_file_of_changes_does_not_count(partner, local_worker):
    charity = Charity(partner, local_worker)
    insurer = charity.add_partner("Insurer", only_changes=True, key_column="external_id", file_name="d-{n}.csv")
    assert reload(charity.export(destination_id=str(insurer.id))).status == Status.COMPLETED
    charity.change_contract(insurer)

    assert charity.send(**charity.not_sent(insurer)) == ALL


def test_replacement_has_its_originals_people(charity, local_worker):
    transitions.backdate_history(send_ann(charity), timedelta(days=9))
    original = interrupt(charity, limit={"rows": 2}, **charity.not_sent(days=10))
    transitions.finish(original, Status.OUTCOME_UNKNOWN)
    others = charity.send(**charity.not_sent(days=10))
    transitions.backdate_history(original, timedelta(days=1))

    replacement = decisions.request_replacement(reload(original)).job
    local_worker.run(replacement)

    assert reload(replacement).expected_file_sha256 == original.expected_file_sha256
    assert sorted(charity.receive(replacement) + others) == WITHOUT_ANN


def test_recipient_who_has_married_and_moved_stays_out(charity):
    send_ann(charity)
    charity.load(SUPPORTERS.replace("Ann,Adler,Weg 1", "Ann,Ernst,Weg 9"))

    assert charity.send(**charity.not_sent()) == WITHOUT_ANN


def test_expired_record_fails_the_export(charity):
    send_ann(charity)
    ExportedContacts.objects.all().delete()

    job = charity.export(selection=charity.not_sent())

    assert reload(job).status == Status.FAILED
    assert ExportAttemptEvent.objects.filter(job=job, detail__contains=RECORDS_EXPIRED).exists()


# One row per


@pytest.mark.parametrize("field", ["postal-household", "postal-address", "family_no"])
def test_member_who_was_sent_leaves_out_the_group_although_she_fails_the_conditions(charity, field):
    charity.send(external_ids=["ann", "cy"])  # Cy has no family number.
    not_ann = {"field": "given_name", "operator": "is_not", "values": ["Ann"]}

    assert charity.send(conditions=[not_ann], one_row_per={"field": field}, **charity.not_sent()) == ["bob", "dee"]


def test_household_stays_out_after_the_crm_has_merged_its_records(charity):
    send_ann(charity)
    delete(charity.tenant, "ann")

    assert charity.send(one_row_per=HOUSEHOLDS, **charity.not_sent()) == ["bob", "cy", "dee"]


@pytest.mark.parametrize(
    ("sent", "other", "is_left_out"), [("DE", "AT", False), ("DE", "", True), ("", "DE", True), ("", "", True)]
)
def test_household_in_another_country_is_another(charity, sent, other, is_left_out):
    save_contacts(charity.tenant.id, {"ann": {"country": sent}, "max": {"country": other}})
    send_ann(charity)

    assert ("max" not in charity.send(one_row_per=HOUSEHOLDS, **charity.not_sent())) == is_left_out


def test_explanation_names_the_step(charity):
    send_ann(charity)
    charity.send(one_row_per=HOUSEHOLDS, limit={"rows": 1, "prefer": "total"}, **charity.not_sent())

    steps = {}
    for name in ("max", "bob", "dee"):
        response = RoleClient().get(f"/api/v1/explanations/{name}/", headers=charity.crm.headers)
        steps[name] = response.json()["answers"][-1]["step"]

    assert steps == {"max": "sent_recently", "bob": "limit", "dee": None}


# Downloads


@pytest.fixture
def print_shop(charity):
    terms = {"columns": ["external_id"], "file_name": "appeal.csv"}
    destination = DestinationFactory.create(tenant=charity.tenant, kind="download", approved=True, terms=terms)
    user = UserFactory.create(tenants=[charity.tenant], role="Downloaders")
    return PrintShop(destination, user, charity.sign_in_as("Downloaders", username="dora"))


def store(charity, print_shop):
    form = f"{EXPORTS}start/?destination={print_shop.destination.id}"
    submit_form(print_shop.client, form, confirmed="yes", audience="some", external_ids="ann, bob")
    job = ExportJob.objects.get(destination=print_shop.destination)
    print_shop.client.post(f"{EXPORTS}{job.id}/send_now/")
    charity.worker.run(job)
    return job


@pytest.mark.parametrize(
    ("is_fetched", "has_expired", "counts"), [(False, False, True), (True, True, True), (False, True, False)]
)
def test_download_counts_if_it_was_fetched_or_can_be(charity, print_shop, is_fetched, has_expired, counts):
    job = store(charity, print_shop)
    if is_fetched:
        assert print_shop.download(job)
    if has_expired:
        expire(job)

    assert ("ann" not in charity.send(**charity.not_sent(print_shop.destination))) == counts


def test_blocked_download_does_not_count_and_is_never_fetched(charity, print_shop):
    job = store(charity, print_shop)
    objection = suppress(charity.tenant, external_id="bob")

    assert charity.send(**charity.not_sent(print_shop.destination)) == ["ann", "cy", "dee", "max"]

    run_as("api", lift_request, objection, "user:ann", "Entered by mistake")
    assert print_shop.download(job) is None
    assert StoredFile.objects.get().ended_by is DeletionCause.SUPERSEDED


# Refusals


def test_unusable_partner_or_period_is_refused(charity):
    deltas = charity.add_partner("Insurer", only_changes=True, key_column="external_id", file_name="d-{n}.csv")
    forgetful = charity.add_partner("Call centre", keep_days=30)
    cases = {
        "receives only changes": charity.not_sent(deltas),
        "kept for only 30 days": charity.not_sent(forgetful, days=31),
        "does not have": charity.not_sent(DestinationFactory.create(approved=True)),
        "greater than or equal to 1": charity.not_sent(days=0),
    }

    for message, selection in cases.items():
        response = charity.crm.post({"destination_id": str(charity.destination.id), "selection": selection})
        assert response.status_code == 400
        assert message in response.content.decode()

    assert charity.send(**charity.not_sent(forgetful, days=30)) == ALL


def test_export_is_rejected_if_a_named_partner_has_changed_to_deltas(charity, local_worker):
    insurer = charity.add_partner("Insurer")
    job = charity.start_export(selection=charity.not_sent(insurer), not_before=timezone.now().isoformat())
    charity.change_contract(insurer, only_changes=True, key_column="external_id")

    local_worker.run(job)

    assert "Insurer receives only changes" in ExportRejection.objects.get().reasons[0]
