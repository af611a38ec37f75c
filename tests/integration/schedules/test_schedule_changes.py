"""No way to set a schedule sends a file that its author does not expect."""

import re
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from io import StringIO
from pathlib import Path
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError, call_command
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.actions.partner_files import export_partner
from exports.admin.exports.urls import export_url
from exports.admin.partners.base import destination_url, version_url
from exports.models import Destination, DestinationContract, ExportJob, Schedule
from tests.support.background import run_job
from tests.support.console.pages import EVERYONE, enter_condition, fields_of, find_link, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import finish_test
from tests.support.factories import ClientFactory, HoldFactory, ScheduleFactory
from tests.support.letter_shop import ANN_AND_BOB, LetterShop, run_queued_exports
from tests.support.roles import RoleClient, role
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ADD = "/admin/exports/schedule/add/"
APPLY = "/admin/exports/destination/apply-file/"
EVERY_MINUTE = "“* 5,6 * * *” sends a file every minute. To send on the hour, enter “0 5,6 * * *”."
WAITING = "An export of the schedule “Weekly” is still waiting to be sent."
KEEPS_SELECTION = "It keeps the selection that it started with."
OVERLAP = "would both send the same contacts on"
APPROVAL = {"do": "approve", "reason": "Agreed"}
CheckFile = Callable[[str], str]


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    return LetterShop(partner, local_worker, ANN_AND_BOB)


@pytest.fixture
def ann(shop: LetterShop) -> RoleClient:
    return shop.sign_in_as("Export administrators", username="ann")


@pytest.fixture
def ran_at() -> datetime:
    return datetime.now(UTC).replace(second=0, microsecond=0) - timedelta(hours=2)


@pytest.fixture
def later(ran_at: datetime) -> datetime:
    return ran_at + timedelta(hours=4)


@pytest.fixture
def url(shop: LetterShop, ran_at: datetime) -> str:
    """Return the page of a weekly schedule, whose export of two hours ago is queued."""
    schedule = ScheduleFactory.create(
        destination=shop.destination, name="Weekly", cron_line=weekly(ran_at), next_run_at=ran_at, window_hours=12
    )
    run_job("exports.start_scheduled")
    return f"/admin/exports/schedule/{schedule.id}/change/"


@pytest.fixture(params=["console", "REST", "command"])
def check_file(request: pytest.FixtureRequest, shop: LetterShop, ann: RoleClient, tmp_path: Path) -> CheckFile:
    """Return a function that submits a partner file, and returns what its author is told."""

    def in_console(text: str) -> str:
        return text_of(upload(ann, text))

    def over_rest(text: str) -> str:
        client = ClientFactory.create(tenants=[shop.tenant], scopes=["partners"])
        token = submit_form(ann, f"/admin/exports/client/{client.id}/tokens/issue/").context["secret"]
        headers = {"Authorization": f"Token {token}"}
        response = RoleClient().post("/api/v1/partner-files/", {"file": text}, "application/json", headers=headers)
        return str(response.json())

    def by_command(text: str) -> str:
        path = tmp_path / "partner.toml"
        path.write_text(text)
        output = StringIO()
        try:
            with role("api"):
                call_command("apply_partner", path, tenant=shop.tenant.slug, author="ann", stdout=output)
        except CommandError as error:
            return str(error)
        return output.getvalue()

    return {"console": in_console, "REST": over_rest, "command": by_command}[request.param]


def weekly(at: datetime) -> str:
    return f"{at.minute} {at.hour} * * {at.isoweekday()}"


def enter(at: datetime) -> dict[str, str]:
    return {"days": f"* * {at.isoweekday()}", "at": f"{at:%H:%M}"}


def describe(last: datetime, following: datetime) -> str:
    style = "%a %-d %b %Y %H:%M UTC"
    return f"last ran on {last:{style}}. With this change, the next run would be on {following:{style}}."


def agree(question: Any) -> dict[str, str]:
    [value] = re.findall(r'name="agreed_run" value="([^"]*)"', question.text)
    return fields_of(question) | {"agreed_run": value}


def edit_file(old: str, new: str) -> str:
    text = export_partner(Destination.objects.get())
    assert old in text
    return text.replace(old, new)


def upload(author: RoleClient, text: str) -> Any:
    return submit_form(author, APPLY, file=SimpleUploadedFile("partner.toml", text.encode()), reason="As agreed")


def propose_file(author: RoleClient, text: str) -> str:
    author.post(APPLY, fields_of(upload(author, text)) | {"confirmed": "yes"})
    version = DestinationContract.objects.latest("created_at")
    finish_test(version)
    return version_url(version)


# A run that is brought forward


def test_form_asks_before_it_brings_a_run_forward(ann: RoleClient, url: str, ran_at: datetime, later: datetime) -> None:
    question = submit_form(ann, url, **enter(later))

    assert describe(ran_at, later) in text_of(question)
    assert ann.post(url, fields_of(question)).status_code == 409
    assert Schedule.objects.get().next_run_at == ran_at + timedelta(days=7)

    ann.post(url, agree(question))

    assert Schedule.objects.get().next_run_at == later


def test_agreement_covers_only_the_time_that_was_shown(
    ann: RoleClient, url: str, ran_at: datetime, later: datetime
) -> None:
    question = submit_form(ann, url, **enter(later + timedelta(days=6)))

    assert describe(ran_at, later) in text_of(ann.post(url, agree(question) | enter(later)))


def test_form_asks_if_a_time_zone_brings_a_run_forward(ann: RoleClient, url: str, ran_at: datetime) -> None:
    question = submit_form(ann, url, time_zone="America/Lima")

    assert describe(ran_at, ran_at + timedelta(hours=5)) in text_of(question)


def test_form_asks_if_a_run_was_moved_while_disabled(
    ann: RoleClient, url: str, ran_at: datetime, later: datetime
) -> None:
    assert submit_form(ann, url, is_on="", **enter(later)).status_code == 302

    assert describe(ran_at, later) in text_of(submit_form(ann, url, is_on="on"))


def test_form_asks_if_a_new_schedule_replaces_a_disabled_one(
    ann: RoleClient, url: str, ran_at: datetime, later: datetime
) -> None:
    same_contacts = fields_of(ann.get(url))
    submit_form(ann, url, is_on="")

    question = ann.post(ADD, same_contacts | enter(later))

    assert describe(ran_at, later) in text_of(question)
    assert Schedule.objects.count() == 1
    assert ann.post(ADD, agree(question)).status_code == 302


def test_form_does_not_ask_about_other_changes(ann: RoleClient, url: str, ran_at: datetime) -> None:
    for change in ({"name": "Calls"}, {"is_on": ""}, {"is_on": "on"}, enter(ran_at + timedelta(hours=1))):
        assert submit_form(ann, url, **change).status_code == 302, change


@pytest.mark.usefixtures("url")
def test_author_of_a_file_is_told_of_an_early_run(check_file: CheckFile, ran_at: datetime, later: datetime) -> None:
    assert describe(ran_at, later) in check_file(edit_file(weekly(ran_at), weekly(later)))


@pytest.mark.usefixtures("url")
@pytest.mark.parametrize("name", ["Weekly", "Renamed"])
def test_approver_must_agree_to_an_early_run(
    shop: LetterShop, ann: RoleClient, ran_at: datetime, later: datetime, name: str
) -> None:
    proposal = propose_file(ann, edit_file(weekly(ran_at), weekly(later)).replace("Weekly", name))
    bob = shop.sign_in_as("Export administrators")

    assert describe(ran_at, later) in text_of(submit_form(bob, proposal, **APPROVAL))
    assert Schedule.objects.get().next_run_at == ran_at + timedelta(days=7)

    submit_form(bob, proposal, **APPROVAL, accepts_early_runs="on")

    assert Schedule.objects.get(next_run_at__gt=timezone.now()).next_run_at == later


@pytest.mark.usefixtures("url")
def test_file_that_only_renames_schedules_brings_no_run_forward(
    shop: LetterShop, ann: RoleClient, later: datetime
) -> None:
    ScheduleFactory.create(
        destination=shop.destination, name="Weekly too", cron_line=weekly(later), next_run_at=later, window_hours=12
    )

    shown = text_of(upload(ann, edit_file("Weekly", "Calls")))

    assert "Calls too" in shown
    assert "the next run would be" not in shown


# An export that waits while its schedule is changed or disabled


def test_disabled_schedule_offers_to_cancel_its_held_export(shop: LetterShop, ann: RoleClient, url: str) -> None:
    omar = shop.sign_in_as("Export operators", username="omar")
    pause = HoldFactory.create(destination=shop.destination)
    run_queued_exports(shop.worker)
    cancel_url = export_url(ExportJob.objects.get().id, "cancel")

    page = ann.get(submit_form(ann, url, is_on="").url)

    assert f"{WAITING} {KEEPS_SELECTION} Disabling the schedule does not cancel it. Ask omar to cancel it" in text_of(
        page
    )
    assert cancel_url not in page.text
    assert cancel_url in omar.get(url).text

    submit_form(omar, cancel_url, reason="The campaign has ended")
    assert submit_form(ann, f"/admin/exports/hold/{pause.id}/end/", reason="Open again").status_code == 302
    run_queued_exports(shop.worker)

    assert shop.read_files() == {}
    assert WAITING not in text_of(ann.get(url))


@pytest.mark.usefixtures("url")
def test_file_that_disables_a_schedule_names_its_waiting_export(shop: LetterShop, ann: RoleClient) -> None:
    text = edit_file("enabled = true", "enabled = false")

    assert WAITING in text_of(upload(ann, text))
    assert WAITING in text_of(shop.sign_in_as("Export administrators").get(propose_file(ann, text)))


def test_narrowed_schedule_names_the_export_that_keeps_the_old_selection(
    shop: LetterShop, ann: RoleClient, url: str
) -> None:
    page = ann.get(submit_form(ann, url, **enter_condition("email", "is", "ann@example.org")).url)
    run_queued_exports(shop.worker)

    assert f"{WAITING} {KEEPS_SELECTION}" in text_of(page)
    assert b"bob@example.org" in shop.read_files()["contacts-1.csv"]


@pytest.mark.usefixtures("url")
def test_file_that_narrows_a_schedule_names_its_waiting_export(check_file: CheckFile) -> None:
    narrowed = 'enabled = true\nconditions = [{field = "email", values = ["ann@example.org"]}]'

    assert f"{WAITING} {KEEPS_SELECTION}" in check_file(edit_file("enabled = true", narrowed))


# Two schedules for the same people


def add_to_file(name: str, cron_line: str) -> str:
    schedule = f'[[schedules]]\nname = "{name}"\ncron = "{cron_line}"\ntime_zone = "UTC"\n'
    return f"{export_partner(Destination.objects.get())}\n{schedule}"


def test_used_form_adds_no_second_schedule(shop: LetterShop, ann: RoleClient, ran_at: datetime) -> None:
    form = fields_of(ann.get(ADD)) | EVERYONE | enter(ran_at)
    saved = ann.post(ADD, form)

    refused = ann.post(ADD, form | {"at": f"{ran_at - timedelta(minutes=1):%H:%M}"})
    Schedule.objects.update(next_run_at=ran_at)
    run_job("exports.start_scheduled")
    run_queued_exports(shop.worker)

    assert find_link(refused, "Open the schedule to change it") == saved["Location"]
    assert list(shop.read_files()) == ["contacts-1.csv"]


def test_fresh_form_adds_a_second_run_a_day(ann: RoleClient) -> None:
    for at in ("06:00", "18:00"):
        submit_form(ann, ADD, days="* * *", at=at, **EVERYONE)

    assert Schedule.objects.count() == 2


def test_distant_overlap_with_a_dense_schedule_is_found(ann: RoleClient, ran_at: datetime) -> None:
    in_two_months = ran_at + timedelta(days=62)

    assert submit_form(ann, ADD, cron_line="*/1 * * * *", **EVERYONE).status_code == 302
    assert submit_form(ann, ADD, cron_line=f"0 6 1 {in_two_months.month} *", **EVERYONE).status_code == 400


def test_form_names_the_minute_that_two_schedules_would_share(ann: RoleClient, later: datetime) -> None:
    first = submit_form(ann, ADD, name="Weekly", **enter(later), **enter_condition("city", "one_of", "Ulm, Bonn"))
    in_lima = later - timedelta(hours=5)
    daily = {"name": "Daily", "days": "* * *", "at": f"{in_lima:%H:%M}", "time_zone": "America/Lima"}

    refused = submit_form(ann, ADD, **daily, **enter_condition("city", "one_of", "bonn, ulm"))

    assert f"“Daily” and the schedule “Weekly” {OVERLAP} {in_lima:%a %-d %b %Y %H:%M}" in text_of(refused)
    assert find_link(refused, "Open the other schedule") == first.url
    assert Schedule.objects.count() == 1
    assert ann.post(ADD, fields_of(refused) | enter_condition("city", "is", "Kiel")).status_code == 302


def test_refusal_of_a_weekly_and_a_monthly_schedule_has_advice_that_works(ann: RoleClient) -> None:
    first_of_next_month = (datetime.now(UTC).replace(day=1) + timedelta(days=31)).replace(day=1)
    submit_form(ann, ADD, cron_line=f"0 6 * * {first_of_next_month.isoweekday()}", **EVERYONE)

    refused = submit_form(ann, ADD, cron_line="0 6 1 * *", **EVERYONE)

    assert "give them different days or different times" in text_of(refused)
    assert ann.post(ADD, fields_of(refused) | {"cron_line": "0 7 1 * *"}).status_code == 302


def test_schedules_with_different_values_can_share_a_minute(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    columns = ["external_id", {"format": "per_export", "header": "Campaign"}]
    ann = LetterShop(partner, local_worker, ANN_AND_BOB, columns=columns).sign_in_as("Export administrators")

    def add(campaign: str) -> Any:
        return submit_form(ann, ADD, days="* * *", at="06:00", **EVERYONE | {"value-Campaign": campaign})

    assert [add("SPRING").status_code, add("WELCOME").status_code] == [302, 302]
    assert OVERLAP in text_of(add("SPRING"))


@pytest.mark.usefixtures("url")
def test_schedule_that_would_overlap_cannot_be_enabled(ann: RoleClient, ran_at: datetime) -> None:
    disabled = submit_form(ann, ADD, days="* * *", at=f"{ran_at:%H:%M}", is_on="", **EVERYONE)

    assert OVERLAP in text_of(submit_form(ann, disabled.url, is_on="on"))
    assert Schedule.objects.exclude(next_run_at=None).count() == 1


@pytest.mark.usefixtures("url")
def test_file_that_adds_an_overlapping_schedule_is_refused(check_file: CheckFile, ran_at: datetime) -> None:
    answer = check_file(add_to_file("Daily", f"{ran_at.minute} {ran_at.hour} * * *"))

    assert f"{OVERLAP} {ran_at + timedelta(days=7):%a %-d %b %Y %H:%M} UTC." in answer
    assert DestinationContract.objects.count() == 1


@pytest.mark.usefixtures("url")
def test_file_is_not_refused_for_an_overlap_that_it_leaves_alone(
    shop: LetterShop, ann: RoleClient, ran_at: datetime, later: datetime
) -> None:
    ScheduleFactory.create(destination=shop.destination, name="Twin", cron_line=weekly(ran_at), window_hours=12)

    proposal = propose_file(ann, add_to_file("Later", weekly(later)))
    submit_form(shop.sign_in_as("Export administrators"), proposal, **APPROVAL)

    assert Schedule.objects.exclude(next_run_at=None).count() == 3


def test_approval_does_not_bring_back_an_overlap_that_was_mended_since(
    shop: LetterShop, ann: RoleClient, url: str, ran_at: datetime, later: datetime
) -> None:
    ScheduleFactory.create(destination=shop.destination, name="Twin", cron_line=weekly(ran_at), window_hours=12)
    proposal = propose_file(ann, add_to_file("Later", weekly(later)))
    submit_form(ann, url, is_on="")

    refused = submit_form(shop.sign_in_as("Export administrators"), proposal, **APPROVAL)

    assert OVERLAP in text_of(refused)
    assert Schedule.objects.exclude(next_run_at=None).get().name == "Twin"


# Cron expressions


def test_form_accepts_every_minute_only_if_it_is_explicit(ann: RoleClient) -> None:
    assert EVERY_MINUTE in text_of(submit_form(ann, ADD, cron_line="* 5,6 * * *", **EVERYONE))

    submit_form(ann, ADD, cron_line="*/1 5,6 * * *", **EVERYONE)

    assert Schedule.objects.get().cron_line == "*/1 5,6 * * *"


@pytest.mark.usefixtures("url")
def test_file_with_a_star_for_the_minute_is_refused(check_file: CheckFile, ran_at: datetime) -> None:
    assert f"schedules.0.cron: {EVERY_MINUTE}" in check_file(edit_file(weekly(ran_at), "* 5,6 * * *"))
    assert DestinationContract.objects.count() == 1


def test_saved_file_with_a_star_for_the_minute_still_fits_its_schedule(
    shop: LetterShop, ann: RoleClient, url: str
) -> None:
    Schedule.objects.update(cron_line="*/1 5,6 * * *")

    assert submit_form(ann, url, name="Calls").status_code == 302
    for minute in ("*", "*/1"):
        assert "The file changes nothing." in text_of(upload(ann, edit_file("*/1 5,6", f"{minute} 5,6")))
    assert submit_form(ann, destination_url(shop.destination, "copy"), name="Copy").status_code == 302


def test_days_beside_a_cron_expression_are_refused(ann: RoleClient) -> None:
    refused = submit_form(ann, ADD, days="* * 1", cron_line="0 6 * * *", **EVERYONE)

    assert "The cron expression has its own days. Clear it, or set “Days” to “None selected”." in text_of(refused)
    assert not Schedule.objects.exists()
