"""Each source has a feed of its own, a choice for one file stops no later opt-out, and a usual night asks nobody."""

import json

import pytest
from django.core.management import CommandError

from config.dev.partner import PartnerAccount
from exports.models import AuditEntry, ClientScope, ContactField, ContactImport, Feed, ImportStatus
from tests.support.console.pages import fields_of, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, read_values
from tests.support.factories import ApiTestClientFactory, ContactFieldFactory, ListFactory
from tests.support.feeds import (
    change_mapping,
    confirm,
    lines,
    list_kinds,
    post,
    read_page,
    rebuild_feeds,
    receive,
    run_command,
    run_latest,
    upload,
)
from tests.support.letter_shop import LetterShop
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

HEADER = "external_id,company,Do not mail,Born"
ONE_ROW = lines(HEADER, "9,Corrected,No,03/04/1991")
WEB_SHOP = lines("external_id,Orders,Do not mail", "5,7,No")
DEATHS = lines("id,Do not mail", "5,Yes")
PEOPLE = 20
JSON_LINES = "application/x-ndjson"


def write_crm_file(*opted_out: int, header: str = HEADER, more: str = "") -> str:
    rows = (
        f"{number},Firm,{'Yes' if number in {0, *opted_out} else 'No'},03/04/1991{more}" for number in range(PEOPLE)
    )
    return lines(header, *rows)


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    return LetterShop(partner, local_worker, {}, columns=["external_id"], purposes=["marketing_post"])


@pytest.fixture(autouse=True)
def colleague(shop: LetterShop) -> RoleClient:
    """Return a contact manager who has started the feed "crm" with an upload."""
    user = shop.sign_in_as("Contact managers")
    confirm(user, upload(user, write_crm_file(), date_order="dmy", column_3="birthday"))
    return user


def get_crm() -> Feed:
    return Feed.objects.get(name="crm")


def find_left_out(shop: LetterShop) -> set[int]:
    return set(range(PEOPLE)) - set(map(int, receive(shop)))


def read_birthday(shop: LetterShop, contact: str) -> str | None:
    return read_values(shop.tenant, "birthday", normalized=True)[contact]


def test_first_script_takes_an_uploads_feed_over_and_a_second_starts_its_own(
    shop: LetterShop, colleague: RoleClient
) -> None:
    night = run_command(shop, lines("BORN,Do Not  Mail,Company,External_ID", "01/02/1990,Yes,Firm,5"))
    assert (night.status, night.feed, read_birthday(shop, "5")) == (ImportStatus.COMPLETED, get_crm(), "1990-02-01")

    other = post(shop, write_crm_file(6), unknown_columns="ignore")
    assert (list_kinds(other), other.feed, receive(shop)) == (["shared_field"], None, None)
    assert confirm(colleague, other).feed.name == "crm (2)"
    assert other.ignored_columns == ["Born"]
    assert list_kinds(post(shop, write_crm_file(6, 7), unknown_columns="ignore")) == []


@pytest.mark.parametrize(
    ("column", "cell", "kinds"),
    [
        ("Score", "7", []),
        ("Remarks", "Called", []),
        ("Surname", "Adler", ["guessed_column"]),
        ("DNC", "no", ["question"]),
    ],
)
def test_further_column_waits_only_if_it_identifies_or_hints(
    shop: LetterShop, column: str, cell: str, kinds: list[str]
) -> None:
    night = run_command(shop, write_crm_file(header=f"{HEADER},{column}", more=f",{cell}"))

    assert (list_kinds(night), night.feed) == (kinds, get_crm())


@pytest.mark.parametrize(("column", "kinds"), [("Batch", []), ("Surname", ["question"])])
def test_file_that_imports_a_further_column_inherits_no_encoding(
    shop: LetterShop, column: str, kinds: list[str]
) -> None:
    rows = ("1,María Muñoz", "2,Andrés Sánchez")
    run_command(shop, lines("external_id,notes", *rows).encode("cp1252"), "--encoding=cp1252")

    night = run_command(shop, lines(f"external_id,notes,{column}", *(f"{row},Peña" for row in rows)).encode("cp1252"))

    assert list_kinds(night) == kinds


def test_further_column_that_overwrites_waits(shop: LetterShop) -> None:
    run_command(shop, lines("external_id,notes", "5,Called"))

    night = run_command(shop, write_crm_file(header=f"{HEADER},Remarks", more=",Other"))

    assert "The new column “Remarks” would be imported into “Notes”." in night.detail


def test_file_with_another_feeds_columns_is_no_file_of_a_narrow_feed(shop: LetterShop) -> None:
    narrow = run_command(shop, lines("external_id,Do not mail", "5,Yes"), "--confirm").feed

    wide = run_command(shop, write_crm_file(header=f"{HEADER},Batch", more=",7"))

    assert wide.feed == get_crm() != narrow
    assert find_left_out(shop) == {0, 5}


def test_named_feeds_keep_their_own_formats(shop: LetterShop) -> None:
    run_command(shop, ONE_ROW)
    options = ("--map=Born=birthday", "--map=Do not mail=do_not_mail", "--date-order=mdy")
    assert list_kinds(run_command(shop, ONE_ROW, "--feed=US office", *options)) == []

    run_command(shop, lines(HEADER, "1,Firm,No,01/02/1990"))
    post(shop, lines(HEADER, "2,Firm,No,01/02/1990"), feed="us  OFFICE")

    assert [read_birthday(shop, "1"), read_birthday(shop, "2")] == ["1990-02-01", "1990-01-02"]
    assert Feed.objects.count() == 2


def test_unusable_feed_name_is_refused(shop: LetterShop) -> None:
    ListFactory.create(tenant=shop.tenant, name="Stop", kind="id")

    with pytest.raises(CommandError, match="“crm” imports something else"):
        import_text(shop.tenant, "external_id\n5\n", "--list=Stop", "--feed=crm", command="import_list")
    with pytest.raises(CommandError, match="1 to 100 printable"):
        import_text(shop.tenant, ONE_ROW, "--feed", "x" * 101)
    response = RoleClient().post("/api/v1/imports/?feed=a%07", ONE_ROW, "text/csv", headers=shop.crm.headers)
    assert response.status_code == 400


def test_renamed_opt_out_waits_until_a_user_picks_its_feed(shop: LetterShop, colleague: RoleClient) -> None:
    run_command(shop, write_crm_file())
    renamed = "external_id,company,Flag 7,Born"

    night = run_command(shop, write_crm_file(5, header=renamed))
    assert list_kinds(night) == ["unknown_column", "unknown_column"]
    assert "Choose a feed for this file" in read_page(colleague, night)
    submit_form(colleague, f"/admin/imports/{night.id}/feed/", feed=str(get_crm().id))
    confirm(colleague, change_mapping(colleague, night, column_2="do_not_mail"))

    assert run_command(shop, write_crm_file(6, header=renamed)).feed == Feed.objects.get()
    assert find_left_out(shop) == {0, 6}


@pytest.mark.parametrize(
    "content",
    [
        lines("external_id,city,Do not mail", "5,Ulm,Yes"),
        write_crm_file(5, header=HEADER.replace("Do not mail", "do_not_mail")),
    ],
    ids=["other source", "renamed"],
)
def test_confirmation_starts_the_feed_that_its_preview_showed(
    shop: LetterShop, colleague: RoleClient, content: str
) -> None:
    run_command(shop, write_crm_file())
    night = run_command(shop, content)
    previewed = night.settings

    confirm(colleague, night)

    assert (night.feed.imports.count(), night.settings) == (1, previewed)
    assert list_kinds(run_command(shop, content)) == []


def test_confirmation_keeps_the_feed_that_its_preview_showed(shop: LetterShop, colleague: RoleClient) -> None:
    night = run_command(shop, write_crm_file(header=f"{HEADER},Surname", more=",Adler"))

    assert confirm(colleague, night).feed == get_crm()


def test_files_that_waited_for_the_same_new_feed_share_it(shop: LetterShop, colleague: RoleClient) -> None:
    nights = [run_command(shop, lines("id,Do not mail", f"{number},Yes")) for number in (5, 6)]

    first, second = (confirm(colleague, night) for night in nights)

    assert first.feed == second.feed != get_crm()


def test_full_import_does_not_supersede_another_sources_first_file(shop: LetterShop, colleague: RoleClient) -> None:
    deaths = run_command(shop, DEATHS)
    run_command(shop, write_crm_file(), "--full")

    deaths.refresh_from_db()
    confirm(colleague, deaths)

    assert find_left_out(shop) == {0, 5}


@pytest.mark.parametrize(
    ("content", "arguments"),
    [
        (lines("id,Do not mail", *(f"{number},Yes" for number in range(PEOPLE))), []),
        (DEATHS + "5,No\n", []),
        (lines("id,Flag 7", "5,Yes"), []),
        (lines("id,DNC", "5,Yes"), []),
        ("\n", []),
        ("\n", ["--feed=Second bureau"]),
    ],
    ids=["waiting", "failed", "renamed column", "question", "unreadable", "unreadable first file"],
)
def test_full_import_does_not_supersede_another_feeds_opt_outs(
    shop: LetterShop, content: str, arguments: list[str]
) -> None:
    run_command(shop, write_crm_file(), "--full")
    run_command(shop, DEATHS, "--confirm")
    deaths = run_command(shop, content, *arguments)
    assert deaths.holds_exports

    assert list_kinds(run_command(shop, write_crm_file(), "--full")) == []

    assert ContactImport.objects.get(holds_exports=True) == deaths


@pytest.mark.parametrize(
    ("content", "arguments"),
    [
        (write_crm_file(*range(PEOPLE)), []),
        (ONE_ROW + "9,Other,Yes,03/04/1991\n", []),
        ("\n", []),
        ("<html>Bad gateway</html>", []),
        ("\n", ["--feed=crm"]),
        (lines("id,city", "5,Ulm", "5,Bonn"), []),
        (lines("id,company", *(f"{number}," for number in range(PEOPLE))), []),
        (write_crm_file(header=HEADER.replace("Do not mail", "Flag 7")), ["--full"]),
    ],
    ids=["waiting", "failed", "empty", "no table", "named", "other feed", "new feed", "full file of a new feed"],
)
def test_full_import_supersedes_its_own_feeds_files_and_those_without_opt_outs(
    shop: LetterShop, content: str, arguments: list[str]
) -> None:
    run_command(shop, write_crm_file(), "--full")
    run_command(shop, lines("id,city", "5,Ulm"))
    assert run_command(shop, content, *arguments).holds_exports

    run_command(shop, write_crm_file(), "--full")

    assert find_left_out(shop) == {0}


@pytest.mark.parametrize(
    ("content", "has_merged"),
    [
        (DEATHS + "5,No\n", True),
        (lines("Record 9,Deceased", "5,2026-12-01"), True),
        (lines("Record 9,Flag 7", "5,Y"), True),
        (b"PK\3\4 cut off", False),
    ],
    ids=["marked field", "hint", "unknown flag", "unreadable"],
)
def test_full_import_does_not_supersede_a_new_sources_failed_file(
    shop: LetterShop, content: str | bytes, *, has_merged: bool
) -> None:
    run_command(shop, write_crm_file(), "--full")
    if has_merged:
        run_command(shop, ONE_ROW)
    deaths = run_command(shop, content)
    assert deaths.status == ImportStatus.FAILED

    assert list_kinds(run_command(shop, write_crm_file(), "--full")) == []

    assert ContactImport.objects.get(holds_exports=True) == deaths


def test_full_import_does_not_supersede_opt_outs_in_a_rejected_column(shop: LetterShop) -> None:
    post(shop, write_crm_file(), mode="full")
    post(shop, ONE_ROW)
    assert "Unknown columns: Deceased" in post(shop, lines("external_id,Deceased", "5,Yes")).detail

    post(shop, write_crm_file(), mode="full")

    assert receive(shop) is None


@pytest.mark.parametrize("content", ["\n", lines("Record 9,Do not mail", "5,Yes")], ids=["unreadable", "no ID"])
def test_senders_first_full_import_supersedes_its_failed_tries(shop: LetterShop, content: str) -> None:
    assert run_command(shop, content).holds_exports

    run_command(shop, write_crm_file(), "--full")

    assert find_left_out(shop) == {0}


def test_full_import_supersedes_a_new_feeds_failed_file_without_opt_outs(shop: LetterShop) -> None:
    run_command(shop, write_crm_file(), "--full")
    run_command(shop, ONE_ROW)
    for content in (lines("id,city,Score", "5,Ulm,7", "5,Bonn,8"), lines("Record 9,Do not mail")):
        assert run_command(shop, content).holds_exports

    run_command(shop, write_crm_file(), "--full")

    assert find_left_out(shop) == {0}


def test_full_import_supersedes_a_narrow_merge_that_names_its_feed(shop: LetterShop) -> None:
    changes = lines("external_id,Do not mail", "5,Yes")
    assert list_kinds(run_command(shop, changes, "--feed=crm")) == []
    assert run_command(shop, changes + "5,No\n", "--feed=crm").holds_exports

    run_command(shop, write_crm_file(5), "--feed=crm", "--full")

    assert find_left_out(shop) == {0, 5}


def test_full_import_supersedes_an_unreadable_merge_after_its_columns_have_changed(shop: LetterShop) -> None:
    run_command(shop, write_crm_file(), "--full")
    renamed = write_crm_file(header=HEADER.replace("Do not mail", "do_not_mail"))
    assert run_command(shop, renamed, "--full", "--confirm").feed != get_crm()
    assert run_command(shop, "\n").holds_exports

    run_command(shop, renamed, "--full")

    assert find_left_out(shop) == {0}


def test_full_import_does_not_supersede_another_clients_unreadable_file(shop: LetterShop) -> None:
    bureau = ApiTestClientFactory.create(tenants=[shop.tenant], scopes=[ClientScope.IMPORT])
    RoleClient().post("/api/v1/imports/", "Deaths\nMany\n", "text/csv", headers=bureau.headers)
    deaths = run_latest()

    assert list_kinds(post(shop, write_crm_file(), mode="full")) == []

    assert ContactImport.objects.get(holds_exports=True) == deaths


@pytest.mark.parametrize("header", ["Parent address,Parent zip", "Father's street,Father's zip"])
def test_someone_elses_address_is_the_contacts_own_only_in_a_feed_that_maps_it(shop: LetterShop, header: str) -> None:
    content = lines(f"id,{header}", "5,12 Mill Road,06457")
    street = header.partition(",")[0]
    assert run_command(shop, content, "--feed=New").settings.columns == {}

    run_command(shop, content, "--feed=Old", f"--map={street}=street")

    assert run_command(shop, content, "--feed=Old").settings.columns == {street: "street"}


def test_renamed_opt_out_waits_although_its_first_rows_are_empty(shop: LetterShop) -> None:
    run_command(shop, lines("id,city,Do not mail", "5,Ulm,"), "--confirm")

    night = run_command(shop, lines("id,city,Flag 7", *(f"{number},Ulm," for number in range(PEOPLE))))
    other = run_command(shop, lines("id,notes,Flag 8", "5,Called,"))

    assert (list_kinds(night), list_kinds(other)) == (["unknown_column"], [])


def test_full_import_that_loses_a_column_fails_until_it_is_ignored_by_name(shop: LetterShop) -> None:
    run_command(shop, write_crm_file(), "--full")
    narrower = lines("external_id,Do not mail,Born", *(f"{number},No,01/02/1990" for number in range(1, PEOPLE)))

    assert "are missing: company" in run_command(shop, narrower, "--full").detail
    assert run_command(shop, narrower, "--full", "--map=company=", "--confirm").feed == get_crm()
    assert list_kinds(run_command(shop, narrower, "--full")) == []
    assert "not mapped as in the feed “crm”: Born" in post(shop, narrower, mode="full", unknown_columns="ignore").detail


def test_new_feed_waits_if_it_lacks_a_format_that_its_values_need(shop: LetterShop) -> None:
    assert list_kinds(run_command(shop, lines("id,birthday", "25,01/02/1990"))) == ["unknown_format"]
    assert list_kinds(run_command(shop, lines("id,birthday", "25,1990-02-01"))) == []


@pytest.mark.parametrize(
    ("header", "row", "arguments", "is_same_feed"),
    [
        ("Nr,Firm,Day", "5,Acme,01/02/1990", ["--map=Day=birthday"], True),
        ("Nr,Date", "5,01/02/1990", [], False),
        ("Nr,Firm,Date,Do not mail", "5,Acme,01/02/1990,No", ["--confirm"], False),
    ],
    ids=["renamed", "lost", "gained"],
)
def test_script_keeps_its_mapping_and_formats_when_a_column_changes(
    shop: LetterShop, header: str, row: str, arguments: list[str], *, is_same_feed: bool
) -> None:
    mapping = ["--id-column=Nr", "--map=Firm=notes", "--map=Date=birthday", "--date-order=mdy", "--confirm"]
    first = run_command(shop, lines("Nr,Firm,Date", "5,Acme,12/31/1980"), *mapping)

    night = run_command(shop, lines(header, row), *arguments)

    assert (list_kinds(night), read_birthday(shop, "5"), night.feed == first.feed) == ([], "1990-01-02", is_same_feed)


@pytest.mark.parametrize("upgrades", [False, True])
def test_ignored_refusal_stays_ignored_when_it_returns(shop: LetterShop, *, upgrades: bool) -> None:
    with_copy = write_crm_file(header=f"{HEADER},Do not call", more=",Yes")
    run_command(shop, with_copy, "--full", "--map=Do not call=")
    run_command(shop, write_crm_file(), "--full")
    if upgrades:
        rebuild_feeds()

    assert list_kinds(run_command(shop, with_copy, "--full")) == []
    assert not ContactField.objects.filter(label="Do not call").exists()


def test_json_lines_may_lack_keys(shop: LetterShop) -> None:
    def send(**values: object) -> ContactImport:
        return post(shop, json.dumps({"external_id": "5"} | values), JSON_LINES)

    post(shop, write_crm_file())
    # A few keys may come from a web form, so they have the table's mapping, but not its feed.
    first = send(**{"Born": "01/02/1990", "Do not mail": True})
    later = [send(Born="01/03/1990"), send(**{"Do not mail": True})]

    assert [(each.status, each.feed) for each in later] == [(ImportStatus.COMPLETED, first.feed)] * 2
    assert read_birthday(shop, "5") == "1990-03-01"
    assert post(shop, write_crm_file()).kept_opt_outs == 1


def test_web_form_keeps_its_feed_when_a_line_has_a_key_of_the_crm(shop: LetterShop) -> None:
    def send(**values: object) -> ContactImport:
        return post(shop, json.dumps({"external_id": "5"} | values), JSON_LINES)

    ContactFieldFactory.create(
        tenant=shop.tenant,
        key="do_not_call",
        type="boolean",
        opt_out_value="true",
        opt_out_purposes=["marketing_phone"],
    )
    run_command(shop, write_crm_file())
    first = send(do_not_call=False, city="Ulm")
    assert first.status == ImportStatus.COMPLETED, first.detail

    second = send(do_not_call=True, company="Firm")

    assert (second.status, second.feed) == (ImportStatus.COMPLETED, first.feed)
    assert send(do_not_call=False).kept_opt_outs == 0


def test_call_that_ignores_an_opt_out_does_so_for_its_own_file(shop: LetterShop) -> None:
    output = import_text(shop.tenant, write_crm_file(4), "--map=Do not mail=")
    assert "For this file only: where “Do not mail” goes." in output

    assert list_kinds(run_command(shop, write_crm_file(5))) == []
    assert find_left_out(shop) == {0, 5}


@pytest.mark.parametrize("upgrades", [False, True])
def test_first_call_that_ignores_an_opt_out_decides_nothing_for_later_files(
    shop: LetterShop, *, upgrades: bool
) -> None:
    post(shop, write_crm_file(), mode="full")
    nights = [run_command(shop, write_crm_file(4), "--map=Do not mail=", "--date-order=dmy")]
    if upgrades:
        rebuild_feeds()
    nights.append(run_command(shop, write_crm_file(4), "--map=Do not mail="))
    assert ([list_kinds(night) for night in nights], nights[0].id in nights[1].feed.imports.in_bulk()) == (
        [[], []],
        True,
    )
    assert find_left_out(shop) == {0}

    assert list_kinds(run_command(shop, write_crm_file(5))) == ["shared_field"]


def test_upgrade_keeps_no_choice_that_was_for_one_file(shop: LetterShop) -> None:
    run_command(shop, write_crm_file(), "--full")
    run_command(shop, write_crm_file(), "--map=Do not mail=")
    rebuild_feeds()

    assert list_kinds(run_command(shop, write_crm_file(5), "--full")) == []
    assert find_left_out(shop) == {0, 5}


def test_column_that_only_merges_bring_may_be_missing_from_other_files(shop: LetterShop) -> None:
    def with_size(size: str) -> str:
        return write_crm_file(header=f"{HEADER},Hat size", more=f",{size}")

    nights = [
        run_command(shop, write_crm_file(), "--full"),
        run_command(shop, with_size("S"), "--add-fields"),
        run_command(shop, write_crm_file(5), "--full"),
        run_command(shop, write_crm_file(5)),
        run_command(shop, with_size("M")),
        run_command(shop, with_size("L"), "--full"),
    ]

    assert [(night.status, night.feed) for night in nights] == [(ImportStatus.COMPLETED, get_crm())] * 6
    assert "are missing: Hat size" in run_command(shop, write_crm_file(), "--full").detail


def test_column_that_a_merge_renames_stays_necessary(shop: LetterShop) -> None:
    run_command(shop, write_crm_file(), "--full")
    renamed = write_crm_file(header=HEADER.replace("Do not mail", "Flag"))
    assert run_command(shop, renamed, "--map=Flag=do_not_mail").feed == get_crm()

    without = lines("external_id,company,Born", *(f"{number},Firm,03/04/1991" for number in range(PEOPLE)))
    assert "are missing: Flag" in run_command(shop, without, "--full").detail


def test_column_that_merges_first_bring_unused_may_be_missing_too(shop: LetterShop) -> None:
    with_size = write_crm_file(header=f"{HEADER},Hat size", more=",S")
    run_command(shop, write_crm_file(), "--full")
    run_command(shop, with_size)
    run_command(shop, with_size, "--add-fields")

    assert list_kinds(run_command(shop, write_crm_file(5), "--full")) == []


def test_upload_is_warned_of_a_lost_column_that_an_earlier_upload_added(colleague: RoleClient) -> None:
    confirm(colleague, upload(colleague, write_crm_file(header=f"{HEADER},Do not call", more=",No")))

    assert "are missing: Do not call" in read_page(colleague, upload(colleague, write_crm_file()))


def test_answer_about_a_column_lasts_although_another_feed_imports_one_of_that_name(shop: LetterShop) -> None:
    run_command(shop, lines("id,Suppress", "5,Yes"), "--feed=Bureau", "--map=Suppress=do_not_mail")
    orders = lines("external_id,Suppress", "6,No")
    assert list_kinds(run_command(shop, orders, "--feed=Shop", "--answer=opt_out:Suppress=none", "--confirm")) == []

    assert list_kinds(run_command(shop, orders, "--feed=Shop")) == []


def test_new_feed_goes_on_ignoring_what_its_template_ignores(shop: LetterShop) -> None:
    orders = lines("external_id,notes,Flag", "6,Called,No")
    post(shop, orders, columns=json.dumps({"Flag": ""}))
    run_command(shop, lines("id,Flag", "5,Yes"), "--feed=Bureau", "--map=Flag=do_not_mail")

    nights = [post(shop, lines("external_id,Flag", "6,No")) for _ in range(2)]

    assert [(list_kinds(night), night.feed) for night in nights] == [([], nights[0].feed)] * 2


@pytest.mark.parametrize("feed", [(), ("--feed=Shop",)])
@pytest.mark.parametrize("upgrades", [False, True])
def test_same_ignore_every_night_never_waits(shop: LetterShop, feed: tuple[str, ...], *, upgrades: bool) -> None:
    post(shop, write_crm_file(), mode="full")
    nights = [run_command(shop, WEB_SHOP, "--add-fields", "--map=Do not mail=", *feed)]
    if upgrades:
        rebuild_feeds()
    nights += [run_command(shop, WEB_SHOP, "--map=Do not mail=", *feed) for _ in range(2)]

    assert [list_kinds(night) for night in nights] == [[]] * 3
    assert nights[1].feed == nights[2].feed


def test_same_ignore_of_a_key_never_waits(shop: LetterShop) -> None:
    run_command(shop, write_crm_file(), "--full")
    rows = [{"external_id": "5", "Do not mail": True}, {"external_id": "6"}, {"external_id": "7", "Do not mail": True}]

    nights = [post(shop, json.dumps(row), JSON_LINES, columns=json.dumps({"Do not mail": ""})) for row in rows]

    assert [(list_kinds(night), night.feed) for night in nights] == [([], nights[0].feed)] * 3
    assert list_kinds(post(shop, json.dumps(rows[0]), JSON_LINES)) != []


def test_users_choice_to_ignore_an_undecided_column_lasts(shop: LetterShop, colleague: RoleClient) -> None:
    post(shop, write_crm_file(), mode="full")
    run_command(shop, WEB_SHOP, "--add-fields", "--map=Do not mail=")
    confirm(colleague, change_mapping(colleague, run_command(shop, WEB_SHOP), column_2=""))

    assert list_kinds(run_command(shop, WEB_SHOP)) == []


def test_few_rows_that_mark_a_consent_say_how_many_lack_it(shop: LetterShop, colleague: RoleClient) -> None:
    sign_ups = lines("external_id,Marketing consent", "3,yes", "new,yes")
    warning = f"left out because they have no “Marketing consent”: {PEOPLE - 1}."

    assert warning in read_page(colleague, upload(colleague, sign_ups, name="sign-ups.csv"))
    assert warning in run_command(shop, sign_ups, "--answer=opt_out:Marketing consent=no:marketing").detail


def test_upload_changes_its_own_feed_after_a_warning(colleague: RoleClient) -> None:
    preview = upload(colleague, ONE_ROW, column_2="", date_order="mdy")

    page = read_page(colleague, preview)
    assert "This mapping changes where “Do not mail” goes and the date format." in page
    assert "so their opt-outs would not arrive" in page
    confirm(colleague, preview)
    assert (get_crm().settings.date_order, get_crm().filled_keys) == ("mdy", {"company", "birthday"})


def test_upload_changes_nothing_for_a_script_but_can_bring_its_opt_outs(
    shop: LetterShop, colleague: RoleClient
) -> None:
    header = f"{HEADER},Flag 7"
    run_command(shop, write_crm_file(header=header, more=",no"))

    mapping = {"column_2": "", "column_4": "new:boolean:true", "date_order": "mdy"}
    preview = confirm(colleague, upload(colleague, lines(header, "9,Firm,No,03/04/1991,no"), **mapping))
    night = run_command(shop, lines(header, "5,Firm,Yes,01/02/1990,no", "6,Firm,No,01/02/1990,yes"))

    assert "For this file only: where “Do not mail” goes and the date format." in read_page(colleague, preview)
    assert (list_kinds(night), read_birthday(shop, "5")) == ([], "1990-02-01")
    assert find_left_out(shop) == {0, 5, 6}


def test_upload_can_start_a_feed_although_one_fits(colleague: RoleClient) -> None:
    first = upload(colleague, ONE_ROW, name="bought-01.csv", feed="new")
    assert list_kinds(first) == ["shared_field"]
    url = f"/admin/imports/{first.id}/feed/"
    assert "already named “crm”" in text_of(submit_form(colleague, url, name="CRM"))
    submit_form(colleague, url, name="Bought")
    confirm(colleague, change_mapping(colleague, first, mode="merge"))

    assert upload(colleague, ONE_ROW, name="bought-02.csv").feed.name == "Bought"
    assert colleague.get(url).status_code == 302


def test_stale_copy_stays_ignored_when_its_feed_gains_a_column(shop: LetterShop, colleague: RoleClient) -> None:
    first = run_command(shop, WEB_SHOP.replace("No", "Yes"))
    assert "A new feed would fill “Do not mail”, which comes from the feed “crm”." in first.detail
    confirm(colleague, change_mapping(colleague, first, column_2=""))

    later = run_command(shop, lines("external_id,Orders,Do not mail,Voucher", "5,8,Yes,a"))

    assert (list_kinds(later), later.feed) == ([], first.feed)
    assert find_left_out(shop) == {0}


def test_feeds_page_changes_what_the_next_file_inherits(shop: LetterShop, colleague: RoleClient) -> None:
    run_command(shop, ONE_ROW.replace("Corrected", "Café").encode("cp1252"), "--encoding=cp1252")
    url = f"/admin/imports/feeds/{get_crm().id}/"
    assert "Comes from Uploads, Command line Date format Day first" in text_of(colleague.get(url))
    assert "Born" not in text_of(shop.sign_in_as("Export operators").get(url))
    assert "Several columns" in text_of(submit_form(colleague, f"{url}change/", column_1="birthday"))
    old_tab = fields_of(colleague.get(f"{url}change/"))

    submit_form(colleague, f"{url}change/", name="Head office", date_order="mdy", column_2="", answer_encoding="")
    assert "no longer updates “Do not mail”" in text_of(colleague.get(url))
    colleague.post(f"{url}change/", old_tab)
    night = run_command(shop, lines(HEADER, "5,Firm,Yes,01/02/1990"))

    assert (night.feed.name, night.feed.settings.answers, night.ignored_columns) == ("Head office", {}, ["Do not mail"])
    assert read_birthday(shop, "5") == "1990-01-02"
    assert "Date format: dmy → mdy" in AuditEntry.objects.get(action="Changed feed").detail


def test_feeds_page_withdraws_an_accepted_warning(shop: LetterShop, colleague: RoleClient) -> None:
    broken = write_crm_file() + "30,Firm,No,01/02/1990,surplus\n"
    confirm(colleague, run_command(shop, broken))
    assert list_kinds(run_command(shop, broken)) == []

    submit_form(colleague, f"/admin/imports/feeds/{get_crm().id}/change/", withdrawn=["0"])

    assert list_kinds(run_command(shop, broken)) == ["lost_rows"]


def test_feed_follows_a_renamed_field(shop: LetterShop, colleague: RoleClient) -> None:
    submit_form(colleague, f"/admin/fields/{ContactField.objects.get(key='birthday').id}/", key="born_on")

    run_command(shop, lines(HEADER, "5,Firm,No,01/02/1990"))

    assert read_values(shop.tenant, "born_on", normalized=True)["5"] == "1990-02-01"


def test_upgrade_gives_each_script_the_feed_of_its_last_night(shop: LetterShop, colleague: RoleClient) -> None:
    for day in ("3 Jan", "4 Jan"):
        run_command(shop, write_crm_file(header=f"{HEADER},Balance {day}", more=",7"), "--full")
    post(
        shop,
        lines("Customer,Born", "5,12/31/1990"),
        id_column="Customer",
        columns='{"Born": "birthday"}',
        date_order="mdy",
    )
    for key in ("city", "notes"):
        run_command(shop, json.dumps({"id": "5", key: "Ulm"}), name="changes.jsonl")
    confirm(colleague, upload(colleague, lines("ID,Region", "5,Kent"), name="regions 7.csv"))

    rebuild_feeds()
    nights = [
        run_command(shop, write_crm_file(5, header=f"{HEADER},Balance 5 Jan", more=",7"), "--full"),
        post(shop, lines("Customer,Born", "6,01/02/1990")),
        run_command(shop, json.dumps({"id": "7", "city": "Ulm", "notes": "Called"}), name="changes.jsonl"),
        run_command(shop, lines("ID,Region", "8,Kent")),
    ]

    assert [(list_kinds(night), night.feed.imports.count()) for night in nights] == [([], 3), ([], 2), ([], 3), ([], 2)]
    assert [read_birthday(shop, "5"), read_birthday(shop, "6")] == ["1991-04-03", "1990-01-02"]
    assert find_left_out(shop) == {0, 5}


@pytest.mark.parametrize("upgrades", [False, True])
def test_uploads_with_the_same_columns_are_told_apart_by_name(
    shop: LetterShop, colleague: RoleClient, *, upgrades: bool
) -> None:
    confirm(colleague, upload(colleague, ONE_ROW, name="branch.csv", column_2="", date_order="mdy"))
    if upgrades:
        rebuild_feeds()

    confirm(colleague, upload(colleague, lines(HEADER, "5,Firm,Yes,01/02/1990"), name="crm.csv"))

    assert (read_birthday(shop, "5"), find_left_out(shop)) == ("1990-02-01", {0, 5})


def test_upgrade_takes_a_scripts_last_mapping_although_its_header_varies(shop: LetterShop) -> None:
    run_command(shop, lines("id,company,Flag,Balance 1 Jan", "5,Firm,no,7"), "--confirm")
    run_command(shop, lines("id,company,Flag,Balance 2 Jan", "5,Firm,no,7"), "--map=Flag=do_not_mail", "--confirm")

    rebuild_feeds()
    night = run_command(shop, lines("id,company,Flag,Balance 3 Jan", "5,Firm,yes,7"))

    assert (night.feed.imports.count(), find_left_out(shop)) == (3, {0, 5})


def test_upgrade_takes_a_later_uploads_format_but_drops_no_column(shop: LetterShop, colleague: RoleClient) -> None:
    run_command(shop, write_crm_file())
    confirm(colleague, upload(colleague, ONE_ROW, column_2="", date_order="mdy"))

    rebuild_feeds()
    run_command(shop, lines(HEADER, "5,Firm,Yes,01/02/1990"))

    assert (read_birthday(shop, "5"), read_values(shop.tenant, "do_not_mail")["5"]) == ("1990-01-02", "Yes")
