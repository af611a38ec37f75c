"""An opt-out between the build and the download refuses the download, if it concerns the file."""

import pytest

from exports.admin.exports.remedies import repeat_url
from exports.contacts.fields import get_fields, mark_opt_out
from exports.contacts.store import save_contacts
from exports.models import Download, ExportJob
from tests.support.console.pages import fields_of, text_of
from tests.support.downloads import PrintShop, file_url
from tests.support.factories import ContactFieldFactory

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

POST = "marketing_post"
ANN, BOB = "000001", "000002"
NO_MAIL = {"field": "do_not_mail", "values": ["Yes"]}
OPT_OUT = {ANN: {"do_not_mail": "yes"}}
BOB_MOVES = {BOB: {"email": "new@example.org"}}
WITH_FLAG = {"columns": ["external_id", "do_not_mail"]}
NO_CALLS = {"filters": [{"field": "do_not_call", "values": ["Yes"]}]}


def create_shop(**terms):
    """Return a partner for post. Ann takes no calls, and Bob no post."""
    shop = PrintShop.create(**{"purposes": [POST]} | terms)
    for key, purpose in (("do_not_mail", POST), ("do_not_call", "marketing_phone")):
        mark = {"opt_out_value": "true", "opt_out_purposes": [purpose]}
        ContactFieldFactory.create(tenant=shop.destination.tenant, key=key, type="boolean", **mark)
    save_contacts(shop.destination.tenant_id, {ANN: {"do_not_call": "yes"}, BOB: {"do_not_mail": "yes"}})
    return shop


@pytest.mark.parametrize(
    ("terms", "harmless", "refusing"),
    [
        pytest.param({}, BOB_MOVES | {"000000": {"do_not_call": "yes"}}, {ANN: {"do_not_mail": "DNC"}}, id="applied"),
        pytest.param(WITH_FLAG, BOB_MOVES, OPT_OUT | {BOB: {"do_not_mail": "no"}}, id="sent"),
        pytest.param(
            {"purposes": [], "filters": [NO_MAIL | {"operator": "is_not", "include_empty": True}]},
            {ANN: {"do_not_mail": "no"}},
            OPT_OUT,
            id="tested",
        ),
        pytest.param({"purposes": ["service"]}, OPT_OUT, None, id="other purposes"),
        pytest.param(NO_CALLS | {"is_stop_file": True}, OPT_OUT, None, id="stop file"),
    ],
)
def test_download_is_refused_only_for_an_opt_out_that_concerns_its_file(local_worker, terms, harmless, refusing):
    shop = create_shop(**terms)
    job = shop.store(local_worker)

    save_contacts(job.tenant_id, harmless)
    assert ANN.encode() in shop.download(job)

    if refusing:
        save_contacts(job.tenant_id, refusing)
        assert shop.download(job) is None
        assert Download.objects.count() == 1


def test_pages_explain_the_refusal_and_running_it_again_gives_a_file_without_her(local_worker):
    shop = create_shop(console_cancellation_seconds=0)
    job = shop.store(local_worker)
    mark_opt_out(get_fields(job.tenant_id)["do_not_call"], "true", [POST, "marketing_phone"])

    refusal = shop.client.post(file_url(job))
    assert refusal.status_code == 409
    assert "Someone in this file has opted out since it was built. Run again" in text_of(refusal)
    assert "It cannot be downloaded Someone in this file has opted out" in shop.read_page(job)

    form = fields_of(shop.client.get(repeat_url(job))) | {"confirmed": "yes"}
    assert shop.client.post(repeat_url(job), form).status_code == 302  # It asks about no duplicate.
    again = ExportJob.objects.exclude(id=job.id).get()
    local_worker.run(again)
    assert shop.download(again) == b"external_id,email\n000000,person0@example.org\n"
