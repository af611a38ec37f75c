"""Which rows a limit keeps."""

from uuid import uuid4

import pytest

from exports.contacts.fields import ContactDataError, get_fields
from exports.imports.targets.field_changes import rename_field
from exports.models import Selection
from exports.states import Status
from tests.support.campaigns import ALL, HOUSEHOLDS, Charity
from tests.support.constants import ALIASES
from tests.support.privacy import suppress
from tests.support.queries import reload
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_limit_prefers_either_end_and_empty_values_come_last(charity):
    def send(rows, field, **more):
        return charity.send(limit={"rows": rows, "prefer": field, **more})

    assert send(2, "total") == ["dee", "max"]
    assert send(2, "total", lowest=True) == ["ann", "bob"]
    assert send(2, "last_gift") == ["ann", "bob"]
    assert send(2, "last_gift", lowest=True) == ["dee", "max"]
    assert send(4, "total") == send(4, "total", lowest=True) == ["ann", "bob", "dee", "max"]
    assert send(9, "total") == ALL


def test_limit_counts_rows_after_every_other_step(charity):
    suppress(charity.tenant, external_id="dee")

    job = charity.export(
        selection={"one_row_per": HOUSEHOLDS | {"prefer": "total"}, "limit": {"rows": 2, "prefer": "total"}}
    )

    assert charity.receive(job) == ["bob", "max"]
    steps = [(line["step"], line["change"]) for line in charity.crm.get(f"{job.id}/").json()["waterfall"]]
    assert steps[1:-1] == [("privacy_requests", -1), ("one_row_per", -1), ("limit", -1)]


def test_rows_keep_the_contracts_order(partner, local_worker):
    order = [{"field": "external_id", "descending": True}]
    charity = Charity(partner, local_worker, order=order)

    assert charity.send(limit={"rows": 3, "prefer": "total"}) == ["max", "dee", "ann"]


def test_each_delivery_key_draws_its_own_sample(partner, local_worker):
    charity = Charity(partner, local_worker, "id,city\n" + "".join(f"{n:03},Oberau\n" for n in range(200)))

    first, second = (set(charity.send(limit={"rows": 100})) for _ in range(2))

    assert len(first) == len(second) == 100
    # Each has a mean of 50, and a standard deviation of 3.5.
    assert 25 < len(first & second) < 75
    assert 25 < len({name for name in first if name < "100"}) < 75


@pytest.mark.parametrize("limit", [{"rows": 0}, {"rows": 1, "prefer": "city"}, {"rows": 1, "lowest": True}, {}])
def test_invalid_limit_creates_nothing(charity, limit):
    response = charity.crm.post({"destination_id": str(charity.destination.id), "selection": {"limit": limit}})

    assert response.status_code == 400
    assert not Selection.objects.exists()


def test_retry_must_have_the_same_terms(charity):
    terms = charity.not_sent() | {"limit": {"rows": 2}}
    body = {"destination_id": str(charity.destination.id), "id": str(uuid4())}
    others = [terms, terms, terms | {"limit": {"rows": 3}}, terms | charity.not_sent(days=7)]

    assert [charity.crm.post(body | {"selection": each}).status_code for each in others] == [201, 200, 409, 409]


def test_preferred_field_is_in_use_until_the_export_ends_and_then_follows_its_key(charity, local_worker):
    job = charity.start_export(selection={"limit": {"rows": 1, "prefer": "total"}})
    total = get_fields(charity.tenant.id)["total"]
    with pytest.raises(ContactDataError, match="unfinished export"):
        run_as("api", rename_field, total, "given")

    local_worker.run(job)
    run_as("api", rename_field, total, "given")

    assert reload(job).status == Status.COMPLETED
    assert Selection.objects.get().limit["prefer"] == "given"
