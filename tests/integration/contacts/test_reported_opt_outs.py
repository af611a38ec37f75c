"""Only a feed that has reported an opt-out can end it, and a missing cell ends none by accident."""

import json

import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.contacts.fields import get_fields
from exports.contacts.reports import forget_reports
from exports.models import AuditEntry, Contact, ContactImport, OptOutReport
from tests.support.console.pages import submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import read_values
from tests.support.factories import ContactFieldFactory
from tests.support.feeds import lines, list_kinds, read_page, receive, run_command, write
from tests.support.letter_shop import LetterShop
from tests.support.random_nights import spy_on_merge
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

HEADER = "id,given_name,email,score,do_not_mail"
OTHERS = [f"{name},{name},{name}@example.org,1,no" for name in ("bo", "cy", "di", "ed", "flo")]


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    shop = LetterShop(partner, local_worker, {}, columns=["external_id"], purposes=["marketing_post"])
    ContactFieldFactory.create(tenant=shop.tenant, key="score", type="number")
    ContactFieldFactory.create(
        tenant=shop.tenant, key="do_not_mail", label="No mail", type="boolean", opt_out_value="true"
    )
    run_crm(shop, "no")
    return shop


def run_crm(shop: LetterShop, cell: str | None, *, score: int = 1, person: str = "Ann Adler") -> ContactImport:
    """Import the nightly file, in which the contact "ann" has `cell`, or is missing."""
    ann = [] if cell is None else [f"ann,{person},{person[:3]}@example.org,{score},{cell}"]
    record = run_command(shop, lines(HEADER, *ann, *OTHERS), "--full")
    assert list_kinds(record) == []
    return record


def run_bureau(shop: LetterShop, cell: str) -> ContactImport:
    return run_command(shop, lines("id,Gone", f"ann,{cell}"), "--feed=Bureau", "--map=Gone=do_not_mail")


def read_ann(shop: LetterShop, key: str = "do_not_mail") -> str | None:
    return read_values(shop.tenant, key)["ann"]


def get_ann_url() -> str:
    return f"/admin/contacts/{Contact.objects.get(external_id='ann').id}/"


def test_crm_cannot_end_an_opt_out_that_it_never_heard_of(shop: LetterShop) -> None:
    write(shop, "patch", "ann", do_not_mail="yes")
    first = run_crm(shop, "no", score=2)
    with spy_on_merge() as parsed:
        second = run_crm(shop, "no", score=2)
    third = run_crm(shop, "", score=3)

    assert [night.kept_opt_outs for night in (first, second, third)] == [1, 1, 1]
    assert (parsed.call_count, read_ann(shop, "score")) == (0, "3")
    assert "a privacy officer can end it there. ann" in read_page(shop.sign_in_as("Contact managers"), second)
    assert "ann" not in receive(shop)


def test_any_reporter_ends_an_opt_out_and_all_its_reports(shop: LetterShop) -> None:
    run_bureau(shop, "yes")
    run_crm(shop, "yes")
    run_crm(shop, "no")
    assert (read_ann(shop), OptOutReport.objects.count()) == ("no", 0)

    write(shop, "patch", "ann", do_not_mail="yes")
    assert run_bureau(shop, "no").kept_opt_outs == 1
    write(shop, "patch", "ann", do_not_mail=None)
    assert run_crm(shop, "no").kept_opt_outs == 0


def test_same_row_from_another_feed_is_another_report(shop: LetterShop) -> None:
    for feed, cell in (("A", "yes"), ("B", "yes"), ("B", "no")):
        run_command(shop, lines("id,do_not_mail", f"ann,{cell}"), f"--feed={feed}", "--confirm")

    assert read_ann(shop) == "no"


def test_reporters_invalid_value_ends_nothing(shop: LetterShop) -> None:
    run_bureau(shop, "yes")
    run_bureau(shop, "perhaps")

    assert (run_crm(shop, "no").kept_opt_outs, read_ann(shop)) == (1, "perhaps")


def test_invalid_value_in_a_file_earns_no_right_to_end_anothers_report(shop: LetterShop) -> None:
    write(shop, "patch", "ann", do_not_mail="please stop")

    assert [run_crm(shop, cell).kept_opt_outs for cell in ("no", "n/a", "no")] == [1, 1, 1]


@pytest.mark.parametrize(
    ("history", "is_sent"),
    [
        ("crm n/a", True),
        ("crm n/a, crm drops", True),
        ("crm n/a, bureau yes", False),
        ("crm n/a, crm drops, bureau yes", False),
        ("crm n/a, form stop", False),
        ("crm n/a, crm yes, bureau yes", True),
        ("crm yes, crm n/a, bureau yes", True),
        ("crm n/a, bureau yes, crm no, bureau forgotten", True),
        ("crm n/a, bureau yes, bureau no, crm yes, bureau yes", True),
        ("bureau deceased", False),
        ("crm n/a, bureau deceased", False),
        ("crm n/a, crm drops, bureau deceased", False),
        ("form yes, bureau deceased, form forgotten", False),
        ("crm n/a, bureau deceased, bureau no", True),
        ("crm n/a, bureau deceased, crm no, bureau no", True),
        ("form yes, form stop, bureau yes, bureau forgotten", False),
        ("form stop, bureau yes, bureau forgotten", False),
    ],
)
def test_invalid_value_is_a_report_that_ends_no_other(shop: LetterShop, history: str, *, is_sent: bool) -> None:
    for step in history.split(", "):
        match step.split():
            case ["crm", cell]:
                run_crm(shop, None if cell == "drops" else cell)
            case ["bureau", "forgotten"]:
                forget_reports(shop.tenant.id, OptOutReport.objects.filter(feed__name="Bureau"))
            case ["form", "forgotten"]:
                forget_reports(shop.tenant.id, OptOutReport.objects.filter(feed=None))
            case ["bureau", cell]:
                assert list_kinds(run_bureau(shop, cell)) == []
            case ["form", cell]:
                write(shop, "patch", "ann", do_not_mail=cell)

    kept = [run_crm(shop, "no").kept_opt_outs for _night in range(2)]

    assert (read_ann(shop) == "no", kept) == (is_sent, [int(not is_sent)] * 2)


def test_late_file_reports_the_opt_out_that_it_repeats(shop: LetterShop) -> None:
    as_of = f"--as-of={timezone.now().isoformat()}"
    write(shop, "patch", "ann", do_not_mail="yes")
    run_command(shop, lines(HEADER, "ann,Ann Adler,Ann@example.org,1,yes", *OTHERS), "--full", as_of)

    assert (run_crm(shop, "no").kept_opt_outs, read_ann(shop)) == (0, "no")


@pytest.mark.parametrize(("crm", "stored"), [("no", "deceased"), ("yes", "yes")])
def test_invalid_value_in_a_late_file_counts_too(shop: LetterShop, crm: str, stored: str) -> None:
    as_of = f"--as-of={timezone.now().isoformat()}"
    run_crm(shop, crm)
    run_command(shop, lines("id,Gone", "ann,deceased"), "--feed=Bureau", "--map=Gone=do_not_mail", as_of)
    run_crm(shop, crm, score=2)

    assert read_ann(shop) == stored


def test_only_a_no_that_withdraws_a_consent_is_a_report(shop: LetterShop) -> None:
    ContactFieldFactory.create(tenant=shop.tenant, key="consent", type="boolean", opt_out_value="false")

    def send(feed: str, cell: str) -> str | None:
        run_command(shop, lines("id,consent", f"ann,{cell}"), f"--feed={feed}", "--confirm")
        return read_ann(shop, "consent")

    assert [send("Shop", "no"), send("CRM", "yes")] == ["no", "yes"]
    write(shop, "patch", "ann", consent="no")
    assert [send("CRM", "yes"), send("CRM", "no"), send("CRM", "yes")] == ["no", "no", "yes"]


@pytest.mark.parametrize("entrance", ["file", "put"])
def test_deleted_contact_returns_with_her_opt_out(shop: LetterShop, entrance: str) -> None:
    run_bureau(shop, "x")
    run_crm(shop, None)

    if entrance == "file":
        run_crm(shop, "no")
    else:
        write(shop, "put", "ann", given_name="Ann Adler")

    assert read_ann(shop) == "yes"
    run_bureau(shop, "no")
    assert read_ann(shop) == "no"


@pytest.mark.parametrize("is_deleted", [False, True])
def test_id_that_passes_to_someone_else_loses_its_reports(shop: LetterShop, *, is_deleted: bool) -> None:
    write(shop, "put", "ann", given_name="Ann", family_name="Adler", email="ann@example.org", do_not_mail="yes")
    if is_deleted:
        run_crm(shop, None)

    night = run_command(shop, lines(f"{HEADER},family_name", "ann,Max,max@example.org,1,no,Roth"), "--confirm")

    assert (night.kept_opt_outs, read_ann(shop), OptOutReport.objects.count()) == (0, "no", 0)


def test_erasure_clears_the_reports(shop: LetterShop) -> None:
    run_bureau(shop, "yes")

    body = {"kind": "Erasure", "external_id": "ann"}
    assert (
        RoleClient().post("/api/v1/privacy-requests/", body, "application/json", headers=shop.crm.headers).status_code
        == 201
    )

    assert not OptOutReport.objects.exists()


def test_officer_ends_an_opt_out_with_a_reason(shop: LetterShop) -> None:
    run_bureau(shop, "yes")
    write(shop, "patch", "ann", do_not_mail="yes")
    officer = shop.sign_in_as("Privacy officers")
    url = f"{get_ann_url()}opt-outs/{get_fields(shop.tenant.id)['do_not_mail'].id}/end/"
    assert "No mail The feed Bureau, crm (API client) End" in text_of(officer.get(get_ann_url()))
    assert shop.sign_in_as("Contact managers").post(url, {"reason": "Hers"}).status_code == 403

    submit_form(officer, url, reason="She wrote to us")

    assert (read_ann(shop), OptOutReport.objects.count(), officer.get(url).status_code) == ("no", 0, 302)
    assert AuditEntry.objects.get(action="Ended opt-out").detail.endswith("No mail: She wrote to us")


def test_forgetting_changes_no_value_but_lets_an_unchanged_row_end_the_opt_out(shop: LetterShop) -> None:
    url = f"/admin/imports/feeds/{run_bureau(shop, 'yes').feed_id}/forget/"
    run_crm(shop, "no")
    officer = shop.sign_in_as("Privacy officers")
    with CaptureQueriesContext(connections["api"]) as queries:
        assert "No mail 1 1 For example: ann" in text_of(officer.get(url))
    reads = [query["sql"] for query in queries if '"opt_out_reports"' in query["sql"]]
    assert len(reads) == len(set(reads)) > 0
    assert shop.sign_in_as("Contact managers").post(url, {"reason": "Wrong"}).status_code == 403

    submit_form(officer, url, reason="The bureau sent the wrong file")

    assert (read_ann(shop), officer.get(url).status_code) == ("yes", 302)
    run_crm(shop, "no")
    assert read_ann(shop) == "no"


def test_removing_the_mark_forgets_its_reports(shop: LetterShop) -> None:
    run_bureau(shop, "yes")
    field = get_fields(shop.tenant.id)["do_not_mail"]

    url = f"/admin/fields/{field.id}/narrow/"
    submit_form(shop.sign_in_as("Privacy officers"), url, purposes=field.opt_out_purposes, reason="Unused")

    assert not OptOutReport.objects.exists()


@pytest.mark.parametrize(
    ("ann", "others", "arguments", "stored"),
    [
        ("ann,Ann", "no", ["--full"], "yes"),
        ("ann,Ann", "no", [], "yes"),
        ("ann,Ann,", "no", [], None),
        ("ann,Ann", "", [], None),
    ],
    ids=["short row", "short row of a merge", "empty cell", "trimmed"],
)
def test_short_row_ends_an_opt_out_only_if_the_file_never_writes_no(
    shop: LetterShop, ann: str, others: str, arguments: list[str], stored: str | None
) -> None:
    header = "id,given_name,do_not_mail"
    rows = ["bo,Bo,", f"cy,Cy,{others}", "di,Di,", "ed,Ed,", "flo,Flo,"]
    feed = ("--feed=contacts", "--map=email=", "--map=score=", *arguments)
    run_command(shop, lines(header, "ann,Ann,yes", *rows), *feed, "--confirm")

    night = run_command(shop, lines(header, ann, *rows), *feed)

    assert (list_kinds(night), night.kept_opt_outs, read_ann(shop)) == ([], int(stored == "yes"), stored)


def test_full_json_lines_keep_an_opt_out_whose_key_is_missing(shop: LetterShop) -> None:
    def send(**ann: bool) -> None:
        others = [{"id": row.partition(",")[0], "do_not_mail": False} for row in OTHERS]
        content = lines(*map(json.dumps, [{"id": "ann"} | ann, *others]))
        run_command(shop, content, "--full", "--map=given_name=", "--map=email=", "--map=score=", name="crm.jsonl")

    send(do_not_mail=True)
    send()

    assert read_ann(shop) == "true"
