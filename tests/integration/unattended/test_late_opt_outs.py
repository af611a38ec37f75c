"""Opt-outs that only look older than other data, judged by who is in the partner's file."""

from dataclasses import replace
from typing import Any

import pytest

from exports.models import Sync
from exports.support.network import LOOPBACK_NETWORKS
from tests.support.console.pages import submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, preview_and_confirm, read_values, run_imports
from tests.support.factories import ApiTestClientFactory
from tests.support.roles import RoleClient
from tests.support.servers.crm_databases import run_postgresql
from tests.support.sources import PEOPLE, MakeOffice, Office, Upload, at

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]

OWN_FEED = ("--feed=Export", "--map=consent=consent")
"""A script that names its feed and its column does not wait, although another feed fills that field."""


def list_unsubscribes(day: int) -> str:
    return "external_id,consent\n" + "".join(f"{person},no\n" for person in PEOPLE[: day + 1])


def assert_sends(office: Office, people: list[str]) -> None:
    assert (office.catch_up_and_send(), office.list_alarms()) == (people, [])


@pytest.mark.parametrize("content", ["full", "changes"])
def test_opt_out_outlasts_a_job_that_writes_back_what_it_read(content: str, make_office: MakeOffice) -> None:
    office = make_office(content, "dated")
    office.mark_consent()
    office.begin_day(hour=2)
    office.source.put(1)

    office.clock.set(at(1, 3))
    reader = ApiTestClientFactory.create(tenants=[office.tenant], scopes=["read_contacts"])
    values = RoleClient().get("/api/v1/contacts/p01/", headers=reader.headers).json()["values"]
    office.put_contact("p01", **values | {"notes": "Called"})
    office.clock.set(at(1, 5.1))

    assert_sends(office, PEOPLE[2:])
    assert read_values(office.tenant, "notes")["p01"] == "Called"


def test_unsubscribes_apply_after_a_newer_database_sync_that_lacks_them(make_office: MakeOffice, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, sync_allowed_networks=LOOPBACK_NETWORKS)
    office = make_office("changes", "dated")
    office.mark_consent()
    with run_postgresql() as crm:
        crm.execute("CREATE TABLE people (id text, consent boolean DEFAULT true)")
        for person in PEOPLE:
            crm.execute(f"INSERT INTO people VALUES ('{person}')")
        server = {"engine": crm.engine, "host": "127.0.0.1", "port": crm.port, "ca_certificate": crm.certificate}
        account = {"database": "crm", "username": "crm", "password": crm.password}
        sync = {"name": "Database", "query": "SELECT * FROM people", "cron_line": "0 4 * * *"}
        review = submit_form(office.user, "/admin/imports/syncs/new/", **server, **account, **sync)
        run_imports()
        preview_and_confirm(office.user, review.url)

        for day in (1, 2):
            office.begin_day(hour=2)
            office.source.put(day, list_unsubscribes(day))
            office.clock.set(at(day, 4.1))
            run_imports()
            assert read_values(office.tenant, "consent", normalized=True)[PEOPLE[day]] == "true"
            office.clock.set(at(day, 5.1))

            assert_sends(office, PEOPLE[day + 1 :])


def test_opt_out_applies_if_its_file_is_named_in_another_time_zone(make_office: MakeOffice) -> None:
    office = make_office("changes", "dated")
    office.mark_consent()
    url = f"/admin/imports/files/{Sync.objects.get().id}/"
    response = submit_form(office.user, url, time_zone="Europe/Berlin", cron_line="5 * * * *", at="")
    assert response.status_code == 302, text_of(response)
    office.clock.set(at(0, 10 + 20 / 60))
    office.put_contact("p00", consent="yes")

    office.clock.set(at(0, 11))  # In Berlin, 11:00 was before the sign-up.
    office.source.upload(Upload(f"crm-{at(0, 11):%Y%m%d_%H%M}.csv", list_unsubscribes(0)))
    office.clock.set(at(0, 11.1))

    assert_sends(office, PEOPLE[1:])


def test_running_list_of_unsubscribes_outlasts_each_older_full_file(make_office: MakeOffice) -> None:
    office = make_office("changes", "overwritten")
    office.mark_consent()
    full_file = "external_id,consent\n" + "".join(f"{person},yes\n" for person in PEOPLE)
    for day in (1, 2, 3, 4):
        office.begin_day(hour=3)
        office.source.put(day, list_unsubscribes(day))
        office.clock.set(at(day, 5.1))
        run_imports()

        import_text(office.tenant, full_file, "--full", *OWN_FEED, f"--as-of={at(day, 2).isoformat()}")

        assert_sends(office, PEOPLE[day + 1 :])


@pytest.mark.soak_except("True-overwritten")
@pytest.mark.parametrize("naming", ["overwritten", "https"])
@pytest.mark.parametrize("is_list_first", [True, False])
def test_running_list_counts_on_nights_without_a_new_unsubscribe(
    naming: str, make_office: MakeOffice, *, is_list_first: bool
) -> None:
    office = make_office("changes", naming)
    office.mark_consent()
    full_file = "external_id,consent\n" + "".join(f"{person},yes\n" for person in PEOPLE)
    for day in (1, 2, 40, 41):  # The write log forgets the first nights.
        office.clock.set(at(day, 3))
        office.source.put(day, list_unsubscribes(1))
        if is_list_first:
            office.clock.set(at(day, 5.1))
            run_imports()

        import_text(office.tenant, full_file, "--full", *OWN_FEED, f"--as-of={at(day, 2).isoformat()}")
        office.clock.set(at(day, 5.2))

        assert_sends(office, PEOPLE[2:])


def test_equal_running_list_repeats_nothing_but_its_opt_outs(make_office: MakeOffice) -> None:
    office = make_office("changes", "overwritten")  # In its list, p00 opts out, and the next two consent.
    office.mark_consent()
    office.post_merge("external_id,consent\np00,yes\np01,no\np02,no\n")
    run_imports()
    office.begin_day()
    office.source.put(0)
    assert_sends(office, PEOPLE[3:])
    run = Sync.objects.get().imports.latest("created_at")
    assert "Only its opt-outs" in text_of(office.user.get(f"/admin/imports/{run.id}/"))

    import_text(office.tenant, "external_id,consent\np02,yes\n", "--feed=Merges", f"--as-of={at(1, 2).isoformat()}")

    assert_sends(office, PEOPLE[2:])
