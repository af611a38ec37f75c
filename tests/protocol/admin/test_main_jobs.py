"""Each main job of the console, from its form to the partner. `tests/protocol_drills/admin` has the cases."""

import pytest

from exports.access import APPROVERS
from exports.admin.exports.urls import export_url
from exports.models import ExportJob
from exports.states import Status
from tests.support.console import bulk_reconciliation
from tests.support.console.pages import (
    EXPORTS,
    fields_of,
    find_suggested,
    list_export_ids,
    run_bulk_actions,
    sign_in_as,
    start_export,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, RecipientFactory, TenantFactory
from tests.support.letter_shop import ANN_AND_BOB, LetterShop, run_queued_exports
from tests.support.queries import reload

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]

FILE = b"external_id,email\nann,ann@example.org\nbob,bob@example.org\n"
ATTENTION = "/admin/attention/"


@pytest.fixture
def shop(partner, local_worker):
    return LetterShop(partner, local_worker, ANN_AND_BOB, file_name="contacts-{key}.csv")


@pytest.fixture
def operator(shop):
    return shop.sign_in_as("Export operators")


@pytest.fixture
def clerk(shop):
    return shop.sign_in_as("Reconciliation staff")


def receive(shop, operator):
    """Skip the cancellation windows, run what is queued, and return the contents of the partner's files."""
    for job in ExportJob.objects.filter(status=Status.QUEUED):
        operator.post(export_url(job.id, "send_now"))
    run_queued_exports(shop.worker)
    return list(shop.read_files().values())


def act_on_several(user, kind, *jobs):
    path = user.post(f"{EXPORTS}many/?kind={kind}", {"job": [job.id for job in jobs]})["Location"]
    assert submit_form(user, path, reason="The outage").status_code == 302
    run_bulk_actions()


def test_started_export_is_sent_after_its_window_and_has_a_receipt(shop, operator):
    start_export(operator, destination=shop.destination.id)
    run_queued_exports(shop.worker)
    assert shop.read_files() == {}

    assert receive(shop, operator) == [FILE]
    job = ExportJob.objects.get()
    assert list_export_ids(operator, q=job.expected_file_name) == [str(job.id)]
    assert job.expected_file_sha256.hex() in text_of(operator.get(export_url(job.id, "receipt")))


def test_cancelled_export_is_never_sent(shop, operator):
    job = shop.start_export()

    outcome = submit_form(operator, export_url(job.id, "cancel"))
    shop.worker.run(job)

    assert "Cancelled before sending began" in text_of(operator.get(outcome["Location"]))
    assert shop.read_files() == {}


def test_late_cancellation_needs_attention_and_says_whom_to_ask(shop, operator):
    job = shop.start_export()
    form = fields_of(operator.get(export_url(job.id, "cancel")))
    shop.worker.run(job)

    outcome = operator.post(export_url(job.id, "cancel"), form, follow=True)

    assert "Ask Letter shop to delete" in text_of(outcome)
    assert str(job.id) in list_export_ids(operator, ATTENTION)


def test_export_goes_only_to_the_partner_that_it_was_changed_to(shop, operator):
    (shop.account.directory / "other").mkdir()
    terms = {"folder": "/other", "file_name": "moved.csv", "columns": ["external_id"]}
    other = RecipientFactory.create(account=shop.account, tenant=shop.tenant, contacts=0, terms=terms)
    url = export_url(shop.start_export().id, "terms")

    review = submit_form(operator, url, destination=other.destination.id, reason="The wrong shop")
    operator.post(url, fields_of(review) | {"confirmed": "yes"})
    receive(shop, operator)

    assert shop.read_files() == {"other/moved.csv": b"external_id\nann\nbob\n"}


def test_failure_is_replaced_once_from_needs_attention(shop, operator):
    ExportFactory.create(destination=shop.destination, failed=True)
    url = find_suggested(operator.get(ATTENTION))["Replace"]
    form = fields_of(operator.get(url)) | {"reason": "The disk is repaired"}

    for _ in range(2):
        operator.post(url, form)

    assert receive(shop, operator) == [FILE]
    assert list_export_ids(operator, ATTENTION) == []


def test_unknown_outcome_is_reconciled_by_the_partners_yes(shop, operator, clerk):
    job = ExportFactory.create(destination=shop.destination, unknown=True)
    url = find_suggested(clerk.get(ATTENTION))["Reconcile"]
    assert operator.get(url).status_code == 403

    submit_form(clerk, url, statement="received", evidence_ref="Pia by phone")

    assert reload(job).status == Status.COMPLETED
    assert receive(shop, operator) == []


def test_failure_is_corrected_if_the_partner_has_the_file(shop, clerk):
    job = ExportFactory.create(destination=shop.destination, reconciled_to_failed=True)

    submit_form(clerk, export_url(job.id, "correct"), statement="received", evidence_ref="Pia by phone")

    assert reload(job).status == Status.COMPLETED
    assert "Replace" not in find_suggested(shop.sign_in_as(APPROVERS).get(export_url(job.id)))


def test_several_are_cancelled_and_the_other_is_sent(shop, operator):
    *cancelled, other = (shop.start_export() for _ in range(3))

    act_on_several(operator, "cancel", *cancelled)

    assert receive(shop, operator) == [FILE]
    assert list(shop.read_files()) == [reload(other).expected_file_name]


def test_of_several_only_the_unsent_is_replaced(shop, operator):
    unsent = ExportFactory.create(destination=shop.destination, own_contact=True, failed=True)
    unknown = ExportFactory.create(destination=shop.destination, own_contact=True, unknown=True)

    act_on_several(operator, "replace", unsent, unknown)
    receive(shop, operator)

    assert list(shop.read_files()) == [f"contacts-{unsent.delivery_key}.csv"]


def test_of_several_only_the_named_is_reconciled(shop, clerk):
    named, other = ExportFactory.create_batch(2, destination=shop.destination, unknown=True)
    path = bulk_reconciliation.open_form(clerk, named, other)

    bulk_reconciliation.preview(clerk, path, received=named.expected_file_name)
    bulk_reconciliation.confirm(clerk, path)

    assert [reload(job).status for job in (named, other)] == [Status.COMPLETED, Status.OUTCOME_UNKNOWN]


def test_dismissed_failure_needs_no_attention(shop, operator):
    job = ExportFactory.create(destination=shop.destination, failed=True)
    assert list_export_ids(operator, ATTENTION) == [str(job.id)]

    submit_form(operator, export_url(job.id, "dismiss"), reason="No longer needed")

    assert list_export_ids(operator, ATTENTION) == []


def test_operator_of_another_organization_cannot_cancel(shop, operator):
    url = export_url(shop.start_export().id, "cancel")
    stranger = sign_in_as("Export operators", TenantFactory.create())

    assert stranger.post(url, fields_of(operator.get(url))).status_code == 404
    assert receive(shop, operator) == [FILE]
