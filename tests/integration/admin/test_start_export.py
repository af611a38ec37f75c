"""Starting an export in the console: what would go is shown first, and one decision is one export."""

import pytest
from django.contrib.auth.models import Group, Permission, User
from django.db import connections

from exports.contacts.store import save_contacts
from exports.models import Destination, DestinationContract, ExportJob, Hold
from exports.queue.policy import NO_CONTRACT
from tests.support.console.pages import fields_of, fill, offered, one_of, text_of
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.routing import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

START = "/admin/exports/exportjob/start/"


def add_contacts(destination: Destination, *names: str) -> None:
    save_contacts(
        destination.tenant.id, {f"C-{number}": {"email": f"{name}@example.org"} for number, name in enumerate(names)}
    )


def test_it_says_when_only_changes_are_sent(operator: RoleClient, approved_destination: Destination) -> None:
    add_contacts(approved_destination, "zoe")
    version = DestinationContract.objects.get(destination=approved_destination)
    DestinationContract.objects.filter(id=version.id).update(
        terms=version.terms | {"only_changes": True, "key_column": "email"}
    )

    shown = text_of(fill(operator, START, destination=str(approved_destination.id)))

    assert "Only changes since the last delivery are sent." in shown


def test_what_would_go_is_shown_and_a_second_click_is_the_same_export(
    operator: RoleClient, approved_destination: Destination
) -> None:
    add_contacts(approved_destination, "zoe", "sean", "ingrid", "ali")
    destination = str(approved_destination.id)

    checked = fill(operator, START, destination=destination)

    shown = text_of(checked)
    assert f"{approved_destination.name} ({approved_destination.tenant.name}) Contacts 4 contacts" in shown
    assert "After 60 seconds, in which you can still cancel" in shown
    assert "contacts-….csv" in shown
    assert "This contact is fictitious." in shown
    assert not ExportJob.objects.exists()

    sent = {**fields_of(checked), "confirmed": "yes"}
    answers = [operator.post(START, sent) for _ in range(2)]

    job = ExportJob.objects.get()
    assert {answer["Location"] for answer in answers} == {f"/admin/exports/exportjob/{job.id}/change/"}
    assert (job.destination_id, job.created_by) == (approved_destination.id, "user:olga")


def test_whoever_goes_back_and_chooses_anew_gets_another_export(
    operator: RoleClient, approved_destination: Destination
) -> None:
    other = DestinationFactory.create(tenant=approved_destination.tenant)
    sent = {**fields_of(operator.get(START)), "confirmed": "yes"}
    for destination in (approved_destination, other):
        assert operator.post(START, {**sent, "destination": str(destination.id)}).status_code == 302

    assert set(ExportJob.objects.values_list("destination_id", flat=True)) == {approved_destination.id, other.id}


def test_the_contacts_themselves_are_shown_to_those_who_may_see_contacts(
    operator: RoleClient, approved_destination: Destination
) -> None:
    add_contacts(approved_destination, "zoe", "sean", "ingrid", "ali")
    assert "zoe@example.org" in text_of(fill(operator, START, destination=str(approved_destination.id)))  # made up
    User.objects.get(username="olga").user_permissions.add(Permission.objects.get(codename="view_contact"))

    shown = text_of(fill(operator, START, destination=str(approved_destination.id)))

    assert "C-0" in shown
    assert "ingrid@example.org" in shown
    assert "ali@example.org" not in shown
    assert "fictitious" not in shown


def test_it_says_before_whether_the_export_would_wait(operator: RoleClient, approved_destination: Destination) -> None:
    Hold.objects.create(destination=approved_destination, reason="The partner moves.", created_by="user:ann")
    empty = DestinationFactory.create(tenant=approved_destination.tenant)

    held = text_of(fill(operator, START, destination=str(approved_destination.id)))
    without_contract = text_of(fill(operator, START, destination=str(empty.id)))

    assert "This export will wait: The partner moves." in held
    assert NO_CONTRACT in without_contract


def test_contacts_that_the_console_cannot_read_stop_nobody(
    operator: RoleClient, approved_destination: Destination
) -> None:
    with connections["default"].cursor() as cursor:
        cursor.execute("REVOKE SELECT ON contacts FROM exports_api")
        try:
            shown = fill(operator, START, confirmed="yes", destination=str(approved_destination.id))
            assert "cannot read" in text_of(fill(operator, START, destination=str(approved_destination.id)))
        finally:
            cursor.execute("GRANT SELECT ON contacts TO exports_api")
    assert shown.status_code == 302


def test_only_enabled_destinations_of_ones_own_tenants_can_be_chosen(
    operator: RoleClient, approved_destination: Destination
) -> None:
    closed, foreign = (
        DestinationFactory.create(tenant=approved_destination.tenant, is_enabled=False),
        DestinationFactory.create(),
    )

    assert offered(operator.get(START), "destination") == ["", str(approved_destination.id)]
    for destination in (closed, foreign):
        assert fill(operator, START, destination=str(destination.id), confirmed="yes").status_code == 400
    assert not ExportJob.objects.exists()


def test_starting_exports_is_the_operators(approved_destination: Destination) -> None:
    for group in ("Export viewers", "Export administrators", "Export replacement approvers"):
        browser = one_of(group, approved_destination.tenant)
        assert browser.get(START).status_code == browser.post(START).status_code == 403
        assert START not in browser.get("/admin/exports/exportjob/").content.decode()


def test_running_again_is_a_new_delivery_unless_the_file_may_be_missing(
    operator: RoleClient, approved_destination: Destination
) -> None:
    def again(job: ExportJob, browser: RoleClient = operator) -> str:
        return browser.get(f"/admin/exports/exportjob/{job.id}/again/").content.decode()

    done, failed = (
        ExportFactory.create(destination=approved_destination, completed=True),
        ExportFactory.create(destination=approved_destination, failed=True),
    )
    new = f"{START}?destination={approved_destination.id}"

    assert operator.get(f"/admin/exports/exportjob/{done.id}/again/")["Location"] == new
    assert "A replacement reuses the delivery key" in again(failed)
    assert new in again(failed)
    assert fields_of(operator.get(new))["destination"] == str(approved_destination.id)
    assert "/replace/" not in again(failed)
    assert "Replacing requires the role Export replacement approvers." in again(failed)
    both = one_of("Export operators", approved_destination.tenant)
    both_user = User.objects.latest("id")
    both_user.groups.add(Group.objects.get(name="Export replacement approvers"))
    assert f"/admin/exports/exportjob/{failed.id}/replace/" in again(failed, both)
    assert (
        "/again/"
        not in operator.get(
            f"/admin/exports/exportjob/{ExportFactory.create(destination=approved_destination).id}/change/"
        ).content.decode()
    )
