"""Reviewing and starting an export in the console."""

import re

import pytest
from django.contrib.auth.models import Permission, User
from django.db import connections
from django.urls import reverse

from exports.models import Destination, ExportJob
from exports.queue.policy import NO_CONTRACT
from tests.support.console.pages import EVERYONE, fields_of, get_choices, sign_in_as, submit_form, text_of
from tests.support.factories import ContactFactory, ContractFactory, DestinationFactory, ExportFactory, HoldFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

START = "/admin/exports/exportjob/start/"


def add_contacts(destination: Destination, *names: str) -> None:
    for number, name in enumerate(names):
        ContactFactory.create(tenant=destination.tenant, external_id=f"C-{number}", email=f"{name}@example.org")


def test_confirmation_page_explains_delta_exports(operator: RoleClient, approved_destination: Destination) -> None:
    add_contacts(approved_destination, "zoe")
    terms = {"only_changes": True, "key_column": "email"}
    ContractFactory.create(destination=approved_destination, terms=terms, active=True)

    shown = text_of(submit_form(operator, START, destination=str(approved_destination.id)))

    assert "as changes since the last delivery" in shown


def test_partner_page_shows_that_files_are_named_after_their_export(
    operator: RoleClient, approved_destination: Destination
) -> None:
    ContractFactory.create(destination=approved_destination, terms={"file_name": "{export}-{key}.csv"}, active=True)

    page = operator.get(reverse("admin:exports_destination_change", args=[approved_destination.id]))

    assert "export-name-….csv" in text_of(page)


@pytest.mark.parametrize(("file_name", "is_told"), [("{export}-{key}.csv", True), ("contacts-{key}.csv", False)])
def test_operator_is_told_only_if_the_partner_sees_the_name(
    operator: RoleClient, approved_destination: Destination, file_name: str, *, is_told: bool
) -> None:
    ContractFactory.create(destination=approved_destination, terms={"file_name": file_name}, active=True)

    shown = text_of(submit_form(operator, START, destination=str(approved_destination.id)))

    assert ("The partner may see it" in shown) is is_told


def test_confirming_twice_creates_one_export(operator: RoleClient, approved_destination: Destination) -> None:
    add_contacts(approved_destination, "zoe", "sean", "ingrid", "ali")
    destination = str(approved_destination.id)

    review_page = submit_form(operator, START, destination=destination)

    shown = text_of(review_page)
    assert "The contract selects 4 contacts" in shown
    assert "it waits 60 seconds for a cancellation" in shown
    assert "contacts-….csv" in shown
    assert "This contact is fictitious." in shown
    assert not ExportJob.objects.exists()

    sent = {**fields_of(review_page), "confirmed": "yes", **EVERYONE}
    responses = [operator.post(START, sent) for _ in range(2)]

    job = ExportJob.objects.get()
    assert {response["Location"] for response in responses} == {f"/admin/exports/exportjob/{job.id}/change/"}
    assert (job.destination_id, job.created_by) == (approved_destination.id, "user:olga")


def test_resubmitting_the_form_for_another_partner_creates_no_second_export(
    operator: RoleClient, approved_destination: Destination
) -> None:
    other = DestinationFactory.create(tenant=approved_destination.tenant)
    sent = {**fields_of(operator.get(START)), "confirmed": "yes", **EVERYONE}
    for destination, status in ((approved_destination, 302), (other, 409)):
        assert operator.post(START, {**sent, "destination": str(destination.id)}).status_code == status

    assert set(ExportJob.objects.values_list("destination_id", flat=True)) == {approved_destination.id}


def test_previewing_real_contacts_requires_permission(operator: RoleClient, approved_destination: Destination) -> None:
    add_contacts(approved_destination, "mia", "sean", "ingrid", "ali")
    hidden = text_of(submit_form(operator, START, destination=str(approved_destination.id)))
    assert "zoe@example.org" in hidden  # the fictitious sample contact
    assert "mia@example.org" not in hidden
    User.objects.get(username="olga").user_permissions.add(Permission.objects.get(codename="view_contact"))

    shown = text_of(submit_form(operator, START, destination=str(approved_destination.id)))

    assert "C-0" in shown
    assert "ali@example.org" in shown
    assert "fictitious" not in shown


def test_start_page_warns_if_the_export_would_be_on_hold(
    operator: RoleClient, approved_destination: Destination
) -> None:
    HoldFactory.create(destination=approved_destination, reason="The partner moves.")
    empty = DestinationFactory.create(tenant=approved_destination.tenant)

    held = text_of(submit_form(operator, START, destination=str(approved_destination.id)))
    without_contract = text_of(submit_form(operator, START, destination=str(empty.id)))

    assert "This export will wait: The partner moves." in held
    assert NO_CONTRACT in without_contract


def test_preview_failure_does_not_block_the_export(operator: RoleClient, approved_destination: Destination) -> None:
    with connections["default"].cursor() as cursor:
        cursor.execute("REVOKE SELECT ON contacts FROM exports_api")
        try:
            shown = submit_form(operator, START, confirmed="yes", destination=str(approved_destination.id), **EVERYONE)
            assert "cannot read" in text_of(submit_form(operator, START, destination=str(approved_destination.id)))
        finally:
            cursor.execute("GRANT SELECT ON contacts TO exports_api")
    assert shown.status_code == 302


def test_user_cannot_choose_a_disabled_or_inaccessible_partner(
    operator: RoleClient, approved_destination: Destination
) -> None:
    disabled = DestinationFactory.create(tenant=approved_destination.tenant, is_enabled=False)
    inaccessible = DestinationFactory.create()

    assert get_choices(operator.get(START), "destination") == ["", str(approved_destination.id)]
    for destination in (disabled, inaccessible):
        assert (
            submit_form(operator, START, destination=str(destination.id), confirmed="yes", **EVERYONE).status_code
            == 400
        )
    assert not ExportJob.objects.exists()


def test_starting_an_export_requires_operator_role(approved_destination: Destination) -> None:
    for group in ("Export viewers", "Export administrators", "Export replacement approvers"):
        web_client = sign_in_as(group, approved_destination.tenant)
        assert web_client.get(START).status_code == web_client.post(START).status_code == 403
        assert "It needs the role “Export operators” or “Downloaders”." in text_of(web_client.get(START))
        assert START not in web_client.get("/admin/exports/exportjob/").content.decode()


def test_rerun_page_suggests_a_replacement_if_the_export_failed(
    operator: RoleClient, approved_destination: Destination
) -> None:
    def again(job: ExportJob, web_client: RoleClient = operator) -> str:
        return web_client.get(f"/admin/exports/exportjob/{job.id}/again/").content.decode()

    done = ExportFactory.create(destination=approved_destination, completed=True)
    failed = ExportFactory.create(destination=approved_destination, failed=True)
    new = f"{START}?destination={approved_destination.id}"

    assert operator.get(f"/admin/exports/exportjob/{done.id}/again/")["Location"] == f"{new}&again={done.id}"
    assert fields_of(operator.get(new))["destination"] == str(approved_destination.id)
    assert new not in again(failed)
    assert f"/admin/exports/exportjob/{failed.id}/replace/" in again(failed)
    refused = again(failed, sign_in_as("Downloaders", approved_destination.tenant))
    assert "/replace/" not in refused
    assert "To send it again, ask olga to replace it." in refused
    assert (
        "/again/"
        not in operator.get(
            f"/admin/exports/exportjob/{ExportFactory.create(destination=approved_destination).id}/change/"
        ).content.decode()
    )


def test_start_time_tooltip_contains_no_html(operator: RoleClient, approved_destination: Destination) -> None:
    submit_form(operator, START, destination=str(approved_destination.id), confirmed="yes", **EVERYONE)

    assert re.search(r'title="Starts at [^<"]+"', operator.get("/admin/exports/exportjob/").text)
