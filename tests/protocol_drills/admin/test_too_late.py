"""After a request to cancel that came too late, the export says whom to ask until someone has done so."""

from datetime import timedelta

import pytest

from exports.admin.exports.urls import export_url
from exports.models import AuditEntry, CancellationRequest, Destination, ExportJob, Recall, Tenant
from exports.states import FailureReason, Status
from tests.support import decisions, situations, transitions
from tests.support.console.banners import read_banner
from tests.support.console.pages import (
    EXPORTS,
    fields_of,
    find_suggested,
    list_export_ids,
    run_bulk_actions,
    sign_in_as,
    sign_in_with_all_roles,
    submit_form,
    text_of,
)
from tests.support.downloads import PrintShop
from tests.support.factories import ApiTestClient, DestinationFactory, ExportFactory
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

ATTENTION = "/admin/attention/"
TOO_LATE = "Too late to cancel"


@pytest.fixture
def printer(tenant: Tenant) -> Destination:
    terms = {"contact": "Pia, 0113 496 0000"}
    return DestinationFactory.create(tenant=tenant, name="Minster Print", approved=True, terms=terms)


def cancel(web_client: RoleClient, job: ExportJob) -> str:
    """Return the address of the page with the request's outcome."""
    return str(submit_form(web_client, export_url(job.id, "cancel"), reason="Wrong segment")["Location"])


def close(web_client: RoleClient, job: ExportJob, state: str = "Asked") -> int:
    return web_client.post(export_url(job.id, "cancel_recall"), {"state": state}).status_code


def banner(web_client: RoleClient, job: ExportJob, page: str = "change") -> str:
    return read_banner(web_client.get(export_url(job.id, page)))


@pytest.mark.parametrize(("state", "row"), [("Asked", "olga asked"), ("NotNeeded", "olga saw no need to ask")])
def test_advice_stays_until_someone_who_may_cancel_closes_it(
    operator: RoleClient, viewer: RoleClient, printer: Destination, state: str, row: str
) -> None:
    job = ExportFactory.create(destination=printer, running=True)
    form = fields_of(operator.get(export_url(job.id, "cancel")))
    transitions.authorize(job, printer)
    transitions.finish(reload(job))
    operator.post(export_url(job.id, "cancel"), form)

    assert banner(operator, job) == (
        "Too late to cancel: the file was delivered | olga tried to cancel at 03:00, but sending had begun at 03:00. | "
        f"Ask Minster Print (Pia, 0113 496 0000) to delete contacts-{job.delivery_key[:8]}….csv without using it."
    )
    assert banner(viewer, job).endswith("Tell olga when you have.")
    assert str(job.id) in list_export_ids(viewer, ATTENTION)
    assert close(viewer, job, state) == 403
    assert close(sign_in_as("Export operators", DestinationFactory.create().tenant), job, state) == 404
    assert close(operator, job, "Open") == 400

    assert [close(operator, job, state) for _ in range(2)] == [302, 302]

    assert banner(operator, job).startswith("Delivered")
    assert f"{row} Minster Print to delete the file" in text_of(viewer.get(export_url(job.id)))
    assert list_export_ids(viewer, ATTENTION) == []
    assert AuditEntry.objects.about(job).count() == 1


def test_asking_does_not_take_an_unknown_outcome_off_needs_attention(tenant: Tenant, printer: Destination) -> None:
    user = sign_in_with_all_roles(tenant)
    job = ExportFactory.create(destination=printer, unknown=True)
    cancel(user, job)
    assert find_suggested(user.get(export_url(job.id)))["Reconcile"] == export_url(job.id, "reconcile")

    close(user, job)

    assert banner(user, job).startswith("We don't know whether it arrived")
    assert set(list_export_ids(user, ATTENTION)) == {str(job.id)}


def test_request_of_an_api_client_has_the_banner_but_needs_no_attention(
    operator: RoleClient, api_client: ApiTestClient, printer: Destination
) -> None:
    job = ExportFactory.create(destination=printer, completed=True)

    transitions.cancel(job, "client:crm")

    assert banner(operator, job).startswith(TOO_LATE)
    assert list_export_ids(operator, ATTENTION) == []
    assert api_client.get(f"{job.id}/").json()["status"] == Status.COMPLETED


@pytest.fixture
def a_day_has_passed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("exports.actions.recalls.MAX_RECALL_DELAY", timedelta())


@pytest.mark.usefixtures("a_day_has_passed")
@pytest.mark.parametrize("trait", ["delivering", "completed", "unknown"])
def test_mistake_leads_to_the_advice_at_any_age(operator: RoleClient, printer: Destination, trait: str) -> None:
    job = ExportFactory.create(destination=printer, **{trait: True})
    assert f'href="{export_url(job.id, "cancel")}">It was a mistake' in operator.get(export_url(job.id)).text

    page = operator.get(cancel(operator, job))

    assert "olga reported it as a mistake at 03:00: “Wrong segment”." in read_banner(page)
    assert "Ask Minster Print (Pia, 0113 496 0000) to delete" in read_banner(page)
    assert "tried to cancel" not in text_of(page)
    assert set(list_export_ids(operator, ATTENTION)) == {str(job.id)}


@pytest.mark.usefixtures("a_day_has_passed")
def test_request_of_an_api_client_withdraws_an_unknown_outcome_of_any_age(
    operator: RoleClient, printer: Destination
) -> None:
    job = situations.unknown(printer)
    transitions.cancel(job, "client:crm")
    assert banner(operator, job).startswith(TOO_LATE)

    situations.mark_as_not_delivered(situations.save_no(job))

    assert list(find_suggested(operator.get(ATTENTION))) == ["Dismiss"]


@pytest.mark.usefixtures("a_day_has_passed")
def test_request_of_an_api_client_after_a_day_leaves_only_its_row(operator: RoleClient, printer: Destination) -> None:
    job = ExportFactory.create(destination=printer, completed=True)

    transitions.cancel(job, "client:crm")

    assert banner(operator, job).startswith("Delivered")
    assert "crm (API client) tried to cancel, too late" in text_of(operator.get(export_url(job.id)))


@pytest.mark.parametrize("is_ticked", [True, False])
def test_form_for_several_asks_to_delete_only_a_recent_file_or_an_unknown_outcome(
    operator: RoleClient, printer: Destination, *, is_ticked: bool
) -> None:
    waiting = ExportFactory.create(destination=printer)
    recent = ExportFactory.create(destination=printer, completed=True, name="Raffle")
    old = ExportFactory.create(destination=printer, completed=True, name="Magazine")
    unknown = ExportFactory.create(destination=printer, unknown=True, name="Appeal")
    for job, hours in ((recent, 23), (old, 25), (unknown, 25)):
        transitions.backdate_authorization(job, hours * 3_600)
    job_ids = {job.id for job in (waiting, recent, old, unknown)}
    query, selection = ("", {"job": job_ids}) if is_ticked else ("&matching", {})
    path = operator.post(f"{EXPORTS}many/?kind=cancel{query}", selection)["Location"]
    recalled, _, older = text_of(operator.get(path)).partition("Sent more than 24 hours ago")

    operator.post(path)
    run_bulk_actions()

    assert set(CancellationRequest.objects.values_list("job_id", flat=True)) == job_ids
    assert set(list_export_ids(operator, ATTENTION)) == {str(recent.id), str(unknown.id)}
    assert all("olga tried to cancel at" in banner(operator, job) for job in (recent, unknown))
    assert banner(operator, old).startswith("Delivered")
    assert "It was a mistake" in text_of(operator.get(export_url(old.id)))
    assert "open it and click “It was a mistake”" in older
    assert "ask for the deletion of the 2 files under “Too late to cancel”. Reason" in older
    result = text_of(operator.get(path)).partition("Each export")[0]
    for text in (recalled, result):
        assert [name for name in ("Raffle", "Magazine", "Appeal") if name in text] == ["Raffle", "Appeal"]


def test_mistake_counts_again_after_they_were_allowed_to_use_the_file(
    operator: RoleClient, printer: Destination
) -> None:
    job = ExportFactory.create(destination=printer, completed=True)
    cancel(operator, job)
    close(operator, job, "NotNeeded")
    url = export_url(job.id, "cancel")
    form = fields_of(operator.get(url)) | {"reason": "Wrong after all"}

    for _click in range(2):
        operator.post(url, form)

    assert "“Wrong after all”. | Ask Minster Print (Pia, 0113 496 0000) to delete" in banner(operator, job)
    assert CancellationRequest.objects.count() == 2


@pytest.mark.parametrize(
    ("state", "page", "title"),
    [
        ("running", "cancel", "Cancel “Members” to Minster Print?"),
        ("completed", "cancel", "Was “Members” to Minster Print a mistake?"),
        ("failed", "replace", "Replace “Members” to Minster Print?"),
    ],
)
def test_title_of_a_named_export_names_its_partner(
    operator: RoleClient, printer: Destination, state: str, page: str, title: str
) -> None:
    job = ExportFactory.create(destination=printer, name="Members", **{state: True})

    assert title in text_of(operator.get(export_url(job.id, page)))


def test_request_from_before_the_upgrade_leaves_only_its_row(operator: RoleClient, printer: Destination) -> None:
    job = ExportFactory.create(destination=printer, completed=True)
    cancel(operator, job)
    Recall.objects.all().delete()

    assert banner(operator, job).startswith("Delivered")
    assert "olga tried to cancel, too late: “Wrong segment”" in text_of(operator.get(export_url(job.id)))


def test_export_that_then_fails_does_not_suggest_a_replacement(operator: RoleClient, printer: Destination) -> None:
    job = ExportFactory.create(destination=printer, delivering=True)
    cancel(operator, job)
    assert banner(operator, job).startswith("Too late to cancel: the file may arrive")

    transitions.finish(job, Status.FAILED, FailureReason.NOT_DELIVERED, evidence=[])

    for page in ("change", "replace"):
        assert "olga reported it as a mistake at 03:00: “Wrong segment”." in banner(operator, job, page)
        assert list(find_suggested(operator.get(export_url(job.id, page)))) == ["Dismiss"]
    plan = operator.post(f"{EXPORTS}many/?kind=replace", {"job": [job.id]})["Location"]
    assert "Someone tried to cancel it" in text_of(operator.get(plan)).partition("Left out (1)")[2]


def test_replace_says_why_someone_tried_to_cancel_an_unknown_outcome(tenant: Tenant, printer: Destination) -> None:
    user = sign_in_with_all_roles(tenant)
    job = ExportFactory.create(destination=printer, unknown=True)
    cancel(user, job)

    assert "reported it as a mistake at 03:00: “Wrong segment”." in banner(user, job, "replace")


def test_waiting_replacement_is_cancelled_before_the_partner_is_asked(
    operator: RoleClient, printer: Destination
) -> None:
    job = ExportFactory.create(destination=printer, unknown=True)
    replacement = ExportFactory.create(original=job)
    assert export_url(replacement.id, "cancel") in operator.get(export_url(job.id, "cancel")).text

    suggested = find_suggested(operator.get(cancel(operator, job)))

    assert suggested == {"Cancel the replacement": export_url(replacement.id, "cancel")}
    cancel(operator, replacement)
    assert "Ask Minster Print (Pia, 0113 496 0000) to delete" in banner(operator, job)


def test_dismissal_does_not_take_the_advice_off_needs_attention(operator: RoleClient, printer: Destination) -> None:
    job = ExportFactory.create(destination=printer, unknown=True)
    cancel(operator, job)
    decisions.reconcile(job, Status.FAILED)

    submit_form(operator, export_url(job.id, "dismiss"), reason="Not needed")

    assert set(list_export_ids(operator, ATTENTION)) == {str(job.id)}


def test_advice_lapses_only_while_the_export_is_known_to_have_delivered_nothing(
    operator: RoleClient, printer: Destination
) -> None:
    job = ExportFactory.create(destination=printer, unknown=True)
    cancel(operator, job)

    decisions.reconcile(job, Status.FAILED)
    assert banner(operator, job).startswith("Too late to cancel: the file may have arrived")
    transitions.append_evidence(job, decisions.build_denial(job))
    assert banner(operator, job).startswith("Marked as not delivered")
    decisions.correct_to_delivered(reload(job))
    assert banner(operator, job).startswith("Too late to cancel: the file was delivered")


def test_form_for_several_and_its_result_say_whom_to_ask(operator: RoleClient, printer: Destination) -> None:
    late = ExportFactory.create(destination=printer, completed=True)
    jobs = [late, ExportFactory.create(destination=printer)]
    path = operator.post(f"{EXPORTS}many/?kind=cancel", {"job": [job.id for job in jobs]})["Location"]
    whom = f"Pia, 0113 496 0000 · contacts-{late.delivery_key[:8]}….csv"

    form = text_of(operator.get(path))
    assert "Cancel 1 of 2 exports?" in form
    assert whom in form.partition(TOO_LATE)[2]
    operator.post(path)
    run_bulk_actions()

    assert whom in text_of(operator.get(path))
    assert set(list_export_ids(operator, ATTENTION)) == {str(late.id)}


def test_recipient_of_a_download_is_asked_only_if_they_have_fetched_it(local_worker: LocalWorker) -> None:
    shop = PrintShop.create()
    fetched, unfetched = shop.store(local_worker), shop.store(local_worker)
    assert shop.download(fetched)
    operator = sign_in_as("Export operators", fetched.tenant)

    for job in (fetched, unfetched):
        cancel(operator, job)

    assert f"Ask {shop.user.username} not to use appeal.csv or pass it on" in banner(operator, fetched)
    assert banner(operator, unfetched).startswith("Recalled, never downloaded")
    assert set(list_export_ids(operator, ATTENTION)) == {str(fetched.id)}
