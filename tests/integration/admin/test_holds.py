"""Pausing, stopping everything, resuming, and letting a guarded export go on: what it says and what it writes (I5)."""

import pytest
from django.contrib.auth.models import User

from exports.files.safety import Check, Finding
from exports.models import Destination, ExportJob, Hold, Membership, OutboxMessage, Tenant
from exports.queue.holds import hold_destination, hold_for_review, run_once
from exports.queue.policy import NO_CONTRACT
from exports.states import HoldCause
from tests.support import transitions
from tests.support.console.pages import fields_of, fill, one_of, signed_in, text_of
from tests.support.factories import DestinationFactory, ExportFactory, TenantFactory, UserFactory
from tests.support.queries import find_hold
from tests.support.routing import RoleClient, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

HOLDS = "/admin/exports/hold/"


@pytest.fixture
def administrator(tenant: Tenant) -> RoleClient:
    return one_of("Export administrators", tenant, username="ada")


def pause_of(thing: Destination | Tenant) -> str:
    return f"{HOLDS}pause/?{thing._meta.model_name}={thing.id}"


def end_of(hold: Hold) -> str:
    return f"{HOLDS}{hold.id}/end/"


def page_of(job: ExportJob) -> str:
    return f"/admin/exports/exportjob/{job.id}/change/"


@pytest.mark.parametrize("kind", ["destination", "tenant"])
def test_a_paused_destination_or_tenant_keeps_its_exports_waiting_until_it_is_resumed(
    administrator: RoleClient, destination: Destination, tenant: Tenant, kind: str
) -> None:
    job, thing = ExportFactory.create(destination=destination), destination if kind == "destination" else tenant
    elsewhere = ExportFactory.create(destination=DestinationFactory.create())
    assert "Waiting now: 1." in text_of(administrator.get(pause_of(thing)))

    paused = fill(administrator, pause_of(thing), reason="The partner moves.")

    hold = Hold.objects.get()
    assert paused["Location"] == f"/admin/exports/{kind}/{thing.id}/change/"
    assert (hold.cause, hold.created_by, hold.reason) == (HoldCause.PAUSED, "user:ada", "The partner moves.")
    assert find_hold(job) == hold.reason != find_hold(elsewhere)
    assert end_of(hold) in administrator.get(paused["Location"]).content.decode()
    assert "The partner moves. Nothing has been sent." in text_of(administrator.get(page_of(job)))

    transitions.backdate_wake_up(job, seconds=60)
    assert fill(administrator, end_of(hold)).status_code == 400
    fill(administrator, end_of(hold), reason="It has moved.")

    hold.refresh_from_db()
    assert (hold.ended_by, hold.ended_reason) == ("user:ada", "It has moved.")
    run_as("worker", run_once)
    assert OutboxMessage.objects.filter(job_id=job.id).count() == 2


def test_a_double_click_is_one_pause_and_pausing_again_later_is_another(
    administrator: RoleClient, destination: Destination
) -> None:
    form = {**fields_of(administrator.get(pause_of(destination))), "reason": "The partner moves."}
    for _ in range(2):
        assert administrator.post(pause_of(destination), form).status_code == 302
    assert "It is on hold already: The partner moves." in text_of(administrator.get(pause_of(destination)))
    fill(administrator, end_of(Hold.objects.get()), reason="It has moved.")

    fill(administrator, pause_of(destination), reason="It moves again.")

    assert Hold.objects.count() == 2
    assert Hold.objects.get(ended_at=None).reason == "It moves again."


def test_stopping_everything_holds_every_tenant_and_stands_on_every_page(
    administrator: RoleClient, viewer: RoleClient, destination: Destination
) -> None:
    job, foreign = (
        ExportFactory.create(destination=destination),
        ExportFactory.create(destination=DestinationFactory.create()),
    )
    Membership.objects.create(user=User.objects.get(username="ada"), tenant_id=foreign.tenant_id)
    assert f"{HOLDS}freeze/" in administrator.get(HOLDS).content.decode()

    fill(administrator, f"{HOLDS}freeze/", reason="A wrong list went out.")

    hold = Hold.objects.get()
    assert [find_hold(each) for each in (job, foreign)] == [hold.reason, hold.reason]
    for browser in (administrator, viewer):
        assert "by ada: A wrong list went out." in text_of(browser.get("/admin/exports/exportjob/"))
    assert end_of(hold) in administrator.get("/admin/").content.decode()
    assert end_of(hold) not in viewer.get("/admin/").content.decode()
    fill(administrator, end_of(hold), reason="The list is right.")
    assert "All exports are stopped" not in text_of(viewer.get("/admin/"))


def test_who_does_not_answer_for_every_tenant_neither_stops_nor_starts_them_all(administrator: RoleClient) -> None:
    Tenant.objects.create(slug="gone", name="Gone", is_active=False)
    assert administrator.get(f"{HOLDS}freeze/").status_code == 200
    TenantFactory.create()
    frozen = Hold.objects.create(cause=HoldCause.FROZEN, reason="An incident.", created_by="user:root")

    for page in (f"{HOLDS}freeze/", end_of(frozen)):
        for answer in (administrator.get(page), administrator.post(page, {"reason": "mine"})):
            assert answer.status_code == 403, page
            assert "requires membership of every tenant." in text_of(answer), page
    assert end_of(frozen) not in administrator.get(HOLDS).content.decode()
    assert Hold.objects.get().ended_at is None
    assert (
        fill(signed_in(UserFactory.create(is_superuser=True)), end_of(frozen), reason="It is over.").status_code == 302
    )


def test_an_operator_lets_a_guarded_version_go_on_and_the_history_tells_who(
    operator: RoleClient, tenant: Tenant
) -> None:
    job = ExportFactory.create(destination=DestinationFactory.create(approved=True, tenant=tenant))
    run_as("worker", hold_for_review, job, [Finding(check=Check.NO_CONTACTS)], "worker-1")
    hold = Hold.objects.get()
    for page in (page_of(job), "/admin/exports/exportjob/?attention=yes"):
        assert end_of(hold) in operator.get(page).content.decode()

    answer = fill(operator, end_of(hold), reason="There are none this week.")

    assert answer["Location"] == page_of(job)
    assert Hold.objects.get(job_id=job.id).ended_at is not None
    text = text_of(operator.get(page_of(job)))
    assert "On hold: Safety check No contacts are selected." in text
    assert "Hold ended · olga There are none this week." in text


def test_what_workers_found_full_only_they_end_and_an_unreachable_partner_can_be_tried_again(
    administrator: RoleClient, destination: Destination
) -> None:
    full = Hold.objects.create(destination=destination, cause=HoldCause.FULL, reason="Full.", created_by="worker-1")
    assert administrator.post(end_of(full), {"reason": "now"}).status_code == 403
    job = ExportFactory.create(destination=destination)
    run_as("worker", hold_destination, job.destination_id, HoldCause.UNREACHABLE, "no route to host", "worker-1")

    assert fill(administrator, end_of(Hold.objects.exclude(id=full.id).get()), reason="It is fixed.").status_code == 302
    assert find_hold(job) == NO_CONTRACT


def test_whoever_comes_second_reads_who_ended_it_and_why(
    administrator: RoleClient, tenant: Tenant, destination: Destination
) -> None:
    hold = Hold.objects.create(destination=destination, reason="A pause.", created_by="user:ann")
    fill(administrator, end_of(hold), reason="It has moved.")

    answer = one_of("Export administrators", tenant).post(end_of(hold), {"reason": "mine"})

    assert answer.status_code == 409
    assert "ended it now: It has moved." in text_of(answer)


def test_an_id_of_another_hold_is_refused(administrator: RoleClient, destination: Destination) -> None:
    taken = Hold.objects.create(destination=DestinationFactory.create(), reason="A pause.", created_by="user:ann")

    answer = administrator.post(pause_of(destination), {"hold_id": str(taken.id), "reason": "mine"})

    assert answer.status_code == 409
    assert Hold.objects.count() == 1


@pytest.mark.parametrize("state", ["open", "ended"])
def test_the_list_can_be_narrowed_to_what_still_holds(
    administrator: RoleClient, destination: Destination, state: str
) -> None:
    Hold.objects.create(destination=destination, reason="Still.", created_by="user:ann")
    ended = Hold.objects.create(destination=destination, reason="No more.", created_by="user:ann")
    fill(administrator, end_of(ended), reason="x")

    text = text_of(administrator.get(HOLDS, {"state": state}))

    assert ("Still." in text, "No more." in text) == (state == "open", state == "ended")
