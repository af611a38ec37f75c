"""A page claims no more than is known, and gives the reason that applies instead of all that could."""

from collections.abc import Callable

import pytest
from django.core.management import CommandError, call_command
from django.urls import reverse

from exports.admin.exports.urls import export_url
from exports.contacts.store import save_contacts
from exports.models import Destination, ExportedContacts, ExportJob, Hold
from tests.support import situations, transitions
from tests.support.console.banners import fetch_banner, read_choice
from tests.support.console.bulk_reconciliation import open_form, preview
from tests.support.console.pages import sign_in_with_all_roles, text_of
from tests.support.factories import ExportFactory
from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")


@pytest.fixture
def user(approved_destination: Destination) -> RoleClient:
    return sign_in_with_all_roles(approved_destination.tenant)


@pytest.mark.parametrize("is_delayed", [True, False])
def test_next_export_is_due_only_once_its_start_time_has_come(
    user: RoleClient, approved_destination: Destination, *, is_delayed: bool
) -> None:
    mistake = situations.report_mistake(situations.delivered(approved_destination))
    following = ExportFactory.create(destination=approved_destination)
    if is_delayed:
        situations.delay(following)

    banner = fetch_banner(user, mistake)

    assert ("before the next run" in banner, "at any moment" in banner) == (is_delayed, not is_delayed)


def test_export_whose_selection_has_grown_is_not_said_to_have_the_same_people(
    user: RoleClient, approved_destination: Destination
) -> None:
    failure = ExportFactory.create(destination=approved_destination, failed=True, name="Magazine")
    ExportFactory.create(destination=approved_destination, completed=True, name="Raffle")
    save_contacts(failure.tenant_id, {"newcomer": {}})

    banner = fetch_banner(user, failure)

    assert "“Raffle” has the same selection as “Magazine”." in banner
    assert "same people" not in banner


@pytest.mark.parametrize(
    ("state", "reason"),
    [("running", "is in progress"), ("unknown", "may have arrived"), ("completed", "is recorded as delivered")],
)
def test_refused_correction_says_what_has_become_of_the_other_replacement(
    user: RoleClient, approved_destination: Destination, state: str, reason: str
) -> None:
    original = situations.denied(approved_destination)
    denied = ExportFactory.create(original=original, reconciled_to_failed=True, sha256=bytes(32))
    ExportFactory.create(original=original, **{state: True})

    assert f"That replacement {reason}." in text_of(user.get(export_url(denied.id, "correct")))


@pytest.mark.parametrize(
    ("create", "sign"),
    [
        (situations.unknown_after_we_saw_it, "We saw a file there earlier."),
        (lambda partner: situations.save_yes(situations.unknown(partner)), "They said earlier that they have a file."),
        (lambda partner: situations.save_rejection(situations.unknown(partner)), "Their system has rejected a file."),
    ],
)
def test_denial_is_doubted_for_the_sign_that_is_on_record(
    user: RoleClient, approved_destination: Destination, create: Callable[[Destination], ExportJob], sign: str
) -> None:
    job = create(approved_destination)

    assert sign in read_choice(user.get(export_url(job.id, "reconcile")), "missing").warnings


def test_list_with_a_name_twice_says_what_differs(user: RoleClient, approved_destination: Destination) -> None:
    job = situations.unknown(approved_destination)
    lines = [f"{digit * 64}  {job.expected_file_name}" for digit in "ab"]

    shown = preview(user, open_form(user, job), received="\n".join(lines))

    assert "Their list has this name twice, with different checksums." in shown


def test_hold_of_a_cancelled_export_says_that_it_has_ended(user: RoleClient, approved_destination: Destination) -> None:
    job = situations.guard(ExportFactory.create(destination=approved_destination))
    url = reverse("admin:exports_hold_end", args=[Hold.objects.get(job_id=job.id).id])
    transitions.cancel(job)

    assert "The export has already ended." in text_of(user.get(url))


def test_partner_without_a_contract_is_not_said_to_have_a_damaged_one(destination: Destination) -> None:
    with pytest.raises(CommandError, match=r"^This partner has no contract yet\.$"):
        call_command("export_partner", destination.name, tenant=destination.tenant.slug)


def test_page_of_contacts_says_why_it_is_empty(partner, local_worker) -> None:
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)
    sent, waiting = shop.export(), shop.start_export()
    ExportedContacts.objects.all().delete()
    manager = shop.sign_in_as("Contact managers")

    assert "has expired" in text_of(manager.get(export_url(sent.id, "contacts")))
    assert "sent no contacts" in text_of(manager.get(export_url(waiting.id, "contacts")))
