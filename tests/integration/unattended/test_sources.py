"""An import is judged by its source's history: a stalled source is reported, and a cut file waits."""

from collections.abc import Iterable
from datetime import timedelta

import pytest
from django.core.management import CommandError
from django.db.models import F
from django.utils import timezone

from exports.feed_kinds import FeedKind
from exports.models import Contact, ContactImport, ContactStore, FeedEvent, Tenant
from exports.notifications import watch
from tests.support.console.pages import sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.factories import ApiTestClientFactory, ImportFactory, ListFactory, SyncFactory
from tests.support.roles import RoleClient, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def post(tenant: Tenant, numbers: Iterable[int], *arguments: str) -> None:
    import_text(tenant, "external_id,city\n" + "".join(f"{each},Ulm\n" for each in numbers), "--full", *arguments)


def pass_days(days: float) -> None:
    times = ("created_at", "finished_at", "stalls_at")
    ContactImport.objects.update(**{name: F(name) - timedelta(days=days) for name in times})


def add_history(tenant: Tenant, days_ago: Iterable[int], **values: object) -> None:
    for days in days_ago:
        at = timezone.now() - timedelta(days=days)
        usual = {"source": "command", "mode": "full", "changed": 3, "unchanged": 490, "deleted": 1}
        ImportFactory.create(tenant=tenant, status="Completed", created_at=at, finished_at=at, **usual | values)


def count_reports() -> int:
    run_as("worker", watch.run)
    return FeedEvent.objects.filter(kind=FeedKind.SOURCE_STALLED).count()


def is_shown(tenant: Tenant) -> bool:
    return "Source stalled" in text_of(sign_in_with_all_roles(tenant).get("/admin/attention/"))


def test_source_that_repeats_its_file_is_reported_once_until_it_changes(tenant: Tenant) -> None:
    add_history(tenant, range(1, 10))
    post(tenant, range(5))
    reports = []
    for _ in range(4):
        pass_days(1)
        post(tenant, range(5))
        reports.append(count_reports())

    assert (reports, count_reports(), is_shown(tenant)) == ([0, 0, 0, 1], 1, True)
    post(tenant, range(6))
    assert not is_shown(tenant)


@pytest.mark.soak_except("weekly, one week left out", "no history")
@pytest.mark.parametrize(
    ("days_ago", "quiet_days", "is_reported"),
    [
        pytest.param(range(7, 60, 7), 13, False, id="weekly, one week left out"),
        pytest.param(range(7, 60, 7), 15, True, id="weekly, stopped"),
        pytest.param([day for day in range(1, 30) if day % 7 < 5], 5, False, id="weekdays, Easter"),
        pytest.param([1, 2, 3, 30, 31, 32], 4, True, id="an earlier stall is not the norm"),
        pytest.param([*range(1, 15), *range(19, 32), *range(36, 49)], 4, True, id="nor are two outages"),
        pytest.param([1, 2], 100, False, id="no history"),
    ],
)
def test_usual_pause_is_learned(tenant: Tenant, days_ago: list[int], quiet_days: int, *, is_reported: bool) -> None:
    add_history(tenant, days_ago)
    post(tenant, range(5))

    pass_days(quiet_days)

    assert count_reports() == is_reported


def test_retired_source_is_dismissed_for_good(tenant: Tenant) -> None:
    add_history(tenant, range(1, 10))
    post(tenant, range(5))
    pass_days(5)
    url = f"/admin/imports/{ContactImport.objects.latest('created_at').id}/"
    web_client = sign_in_with_all_roles(tenant)
    assert url in web_client.get("/admin/attention/").content.decode()

    submit_form(web_client, url, action="dismiss")
    post(tenant, range(5))

    assert (count_reports(), is_shown(tenant)) == (0, False)


def test_sync_and_list_are_reported_by_name_while_they_are_in_use(tenant: Tenant) -> None:
    stalled = {"stalls_at": timezone.now() - timedelta(days=1), "stall_cause": "no_change"}
    sync = SyncFactory.create(tenant=tenant, name="Dynamics", next_run_at=timezone.now() + timedelta(days=1))
    add_history(tenant, [9], source="sync", sync=sync, **stalled)
    add_history(tenant, [9], target="list", target_list=ListFactory.create(tenant=tenant, name="DNC"), **stalled)
    add_history(tenant, [9], source="sync", sync=SyncFactory.create(tenant=tenant), **stalled)  # not scheduled
    add_history(tenant, [9], source="sync", **stalled)  # deleted
    add_history(tenant, [9], target="list", **stalled)  # deleted

    count_reports()

    names = {str(detail).partition(".")[0] for detail in FeedEvent.objects.values_list("detail", flat=True)}
    assert names == {"Dynamics (contacts)", "Command line (list “DNC”)"}
    web_client = sign_in_with_all_roles(tenant)
    pages = [text_of(web_client.get(f"/admin/imports/{each.id}/")) for each in ContactImport.objects.all()]
    assert sum("No later import from this source" in page for page in pages) == len(names)


@pytest.mark.soak_except("14% of a new source", "regular purges")
@pytest.mark.parametrize(
    ("history", "deleted", "waits"),
    [
        pytest.param([], 70, True, id="14% of a new source"),
        pytest.param([1] * 9, 15, True, id="3%"),
        pytest.param([1] * 9, 8, False, id="ordinary"),
        pytest.param([1] * 4 + [150] + [1] * 4, 70, True, id="one purge is not the norm"),
        pytest.param([60, 1, 1, 65, 1, 1, 55], 70, False, id="regular purges"),
    ],
)
def test_unusual_deletions_wait(tenant: Tenant, history: list[int], deleted: int, *, waits: bool) -> None:
    post(tenant, range(500))
    for day, count in enumerate(history, 1):
        add_history(tenant, [day], deleted=count)

    if waits:
        with pytest.raises(CommandError, match="would wait"):
            post(tenant, range(500 - deleted), "--check")
        with pytest.raises(CommandError, match="Nothing was changed"):
            post(tenant, range(500 - deleted))
        assert Contact.objects.count() == 500
    post(tenant, range(500 - deleted), *["--allow-deletions"] * waits)

    assert Contact.objects.count() == 500 - deleted


def test_waiting_confirms_no_deletions(tenant: Tenant) -> None:
    post(tenant, range(500))
    add_history(tenant, range(1, 10), deleted=5)

    for days in (1, 4, 300):
        pass_days(days)
        with pytest.raises(CommandError, match="Nothing was changed"):
            post(tenant, range(430))

    post(tenant, range(475))  # The usual deletions of five days.
    assert Contact.objects.count() == 475


def test_import_states_the_time_of_its_data_and_older_data_changes_nothing(tenant: Tenant) -> None:
    post(tenant, range(5), "--as-of=2025-03-02T03:00:00+01:00")
    post(tenant, range(5), "--as-of=2025-03-02T02:00:00Z")
    assert str(ContactStore.objects.get().imported_at) == "2025-03-02 02:00:00+00:00"

    post(tenant, range(6), "--as-of=2025-03-01T02:00:00Z")

    assert (Contact.objects.count(), str(ContactStore.objects.get().imported_at)) == (5, "2025-03-02 02:00:00+00:00")


def test_time_that_is_ambiguous_or_in_the_future_is_rejected(tenant: Tenant) -> None:
    headers = ApiTestClientFactory.create(tenants=[tenant], scopes=["import"]).headers
    for as_of in ("2025-03-02", "2025-03-02T02:00:00", "2999-01-01T00:00:00Z", "0001-01-01T00:00:00%2B14:00", "today"):
        response = RoleClient().post(f"/api/v1/imports/?as_of={as_of}", "id\n1\n", "text/csv", headers=headers)
        assert (response.status_code, b"with its offset" in response.content) == (400, True)
