"""A new column that may leave people out is marked or asked about, whichever way it comes."""

import json

import pytest
from django.core.management import CommandError

from config.dev.partner import PartnerAccount
from exports.models import ContactField, Feed, ImportStatus
from exports.purposes import MARKETING
from tests.support.console.pages import fields_of, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, run_imports, submit_answer
from tests.support.factories import ContactFieldFactory
from tests.support.feeds import confirm, lines, list_kinds, post, receive, run_command, upload
from tests.support.letter_shop import LetterShop
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    return LetterShop(partner, local_worker, {}, columns=["external_id"], purposes=list(MARKETING))


def write_flags(label: str, ann: str = "yes", bo: str = "no") -> str:
    return lines(f"ID,{label}", f"ann,{ann}", f"bo,{bo}")


def read_marks() -> dict[str, tuple[str, list[str]]]:
    return {
        field.key: (field.opt_out_value, field.opt_out_purposes)
        for field in ContactField.objects.filter(type="boolean")
    }


@pytest.mark.soak_except("command", "upload")
@pytest.mark.parametrize("entrance", ["command", "add-fields", "map", "rest", "upload"])
def test_plain_refusal_is_marked_although_its_first_rows_are_empty(shop: LetterShop, entrance: str) -> None:
    text = lines("ID,City,No mail", *(f"c{number},Ulm," for number in range(110)), "ann,Ulm,yes")
    arguments = {"command": [], "add-fields": ["--add-fields"], "map": ["--map=No mail=stop:boolean"]}

    if entrance == "rest":
        post(shop, text, unknown_columns="ignore")
    elif entrance == "upload":
        manager = shop.sign_in_as("Contact managers")
        confirm(manager, upload(manager, text))
    else:
        assert "The field “No mail” is marked" in import_text(shop.tenant, text, *arguments[entrance])

    assert receive(shop) == {f"c{number}" for number in range(110)}


def test_refusal_is_left_alone_if_it_is_ignored_by_name_or_rejected(shop: LetterShop) -> None:
    assert "Unknown columns: Do not call." in post(shop, write_flags("Do not call")).detail
    run_command(shop, write_flags("Do not call"), "--map=Do not call=")
    night = run_command(shop, write_flags("Do not call"))

    assert (night.status, night.feed.open_questions, read_marks()) == (ImportStatus.COMPLETED, [], {})


def test_other_columns_stop_no_script(shop: LetterShop) -> None:
    header = "ID,Adopted,Optician,Opt out date,Opt out reason,Unsubscribed,No. Telephone"
    night = run_command(shop, lines(header, "ann,yes,yes,2026-01-02,,12,0113 496 0002", "bo,no,no,,,0,"))

    assert (list_kinds(night), read_marks()) == ([], {})


def test_script_is_asked_once_about_each_hint(shop: LetterShop) -> None:
    text = lines("ID,DNC,Opt-out revoked,SMS opt-in", "ann,yes,no,yes", "bo,no,yes,yes", "cy,no,no,no")
    with pytest.raises(CommandError, match="--answer 'opt_out:SMS opt-in=no:marketing'") as raised:
        import_text(shop.tenant, text, "--confirm")
    assert (raised.value.returncode, receive(shop)) == (3, None)
    with pytest.raises(CommandError, match="with the purposes"):
        import_text(shop.tenant, text, "--answer=opt_out:DNC=yes")

    answers = ("DNC=yes:marketing_phone", "Opt-out revoked=none", "SMS opt-in=no:marketing_other")
    import_text(shop.tenant, text, *(f"--answer=opt_out:{answer}" for answer in answers))

    assert list_kinds(run_command(shop, text)) == []
    assert read_marks() == {"dnc": ("true", ["marketing_phone"]), "sms_opt_in": ("false", ["marketing_other"])}


@pytest.mark.parametrize("argument", ["--add-fields", "--map=Consent=consent:boolean"])
def test_script_that_adds_a_consent_is_asked_once(shop: LetterShop, argument: str) -> None:
    text = write_flags("Consent")
    assert (run_command(shop, text, argument).question.code, receive(shop)) == ("opt_out:Consent", None)

    run_command(shop, text, argument, "--answer=opt_out:Consent=no:marketing")

    assert (list_kinds(run_command(shop, text, argument)), receive(shop)) == ([], {"ann"})


def test_api_client_answers_by_the_questions_code(shop: LetterShop) -> None:
    url = f"/api/v1/imports/{post(shop, write_flags('No llamar'), unknown_columns='add').id}/"

    def answer(code: str, text: str) -> int:
        body = {"question": code, "answer": text}
        return RoleClient().post(f"{url}answer/", body, "application/json", headers=shop.crm.headers).status_code

    question = RoleClient().get(url, headers=shop.crm.headers).json()["question"]
    assert (question["code"], list(question["answers"])) == (
        "opt_out:No llamar",
        ["yes:marketing", "no:marketing", "none"],
    )
    assert [answer("opt_out:DNC", "none"), answer("colour", "none"), answer(question["code"], "yes:post")] == [
        409,
        400,
        400,
    ]
    assert answer(question["code"], "yes:marketing") == 200
    run_imports()
    answers = json.dumps({"opt_out:DNM": "yes:marketing_post"})
    post(shop, lines("ID,No llamar,DNM", "bo,no,yes", "cy,no,no"), answers=answers)

    assert receive(shop) == {"cy"}


def test_upload_asks_without_a_default(shop: LetterShop) -> None:
    manager = shop.sign_in_as("Contact managers")
    text = lines("ID,Do not merge,Status", "ann,no,Unsubscribed", "bo,yes,subscribed", "cy,no,cleaned")
    record = upload(manager, text.replace("Do not merge", "Opted out of pension"))
    url = f"/admin/imports/{record.id}/"
    assert not {"answer_0", "purposes_0"} & fields_of(manager.get(url), "answer-form").keys()
    assert "Tick at least one purpose." in text_of(submit_answer(manager, url, answer_0="none", answer_1="no"))

    submit_answer(manager, url, answer_0="none", answer_1="no", purposes_1="marketing_email")
    run_imports()
    record.refresh_from_db()
    confirm(manager, record)

    assert read_marks() == {"opted_out_of_pension": ("", []), "status": ("false", ["marketing_email"])}
    assert "Possible opt-out" not in text_of(manager.get("/admin/attention/"))
    assert receive(shop) == {"bo"}


def test_feed_keeps_ignoring_a_column_that_needs_attention(shop: LetterShop) -> None:
    manager = shop.sign_in_as("Contact managers")
    text = lines("ID,Do not call,Robinson", "ann,yes,no", "bo,no,yes")
    run_command(shop, lines("ID,Do not call,Robinson", "ann,7,7"))  # Neither is a yes/no column yet.

    assert (list_kinds(run_command(shop, text)), receive(shop)) == ([], {"ann", "bo"})
    assert "ignores “Do not call” and “Robinson”" in text_of(manager.get("/admin/attention/"))
    ContactFieldFactory.create(tenant=shop.tenant, key="dnc", label="Do not call", type="boolean", opt_out_value="true")
    assert run_command(shop, text).ignored_columns == ["Do not call", "Robinson"]

    url = f"/admin/imports/feeds/{Feed.objects.get().id}/answer/"
    answers = {"purposes_0": ["service"], "answer_1": "none"}
    assert "belongs to the field" in text_of(submit_form(manager, url, answer_0="no", **answers))
    submit_form(manager, url, answer_0="yes", **answers)

    assert run_command(shop, text, "--confirm").ignored_columns == ["Robinson"]
    assert "Possible opt-out" not in text_of(manager.get("/admin/attention/"))
    assert receive(shop) == {"bo"}


@pytest.mark.parametrize("way", ["page", "call"])
def test_answer_imports_a_column_that_was_ignored(shop: LetterShop, way: str) -> None:
    run_command(shop, write_flags("DNC", "7", "7"))
    feed = run_command(shop, write_flags("DNC")).feed

    if way == "page":
        url = f"/admin/imports/feeds/{feed.id}/answer/"
        submit_form(shop.sign_in_as("Contact managers"), url, answer_0="yes", purposes_0=["marketing_phone"])
    night = run_command(shop, write_flags("DNC"), *["--answer=opt_out:dnc=yes:marketing_phone"] * (way == "call"))

    assert (list_kinds(night), night.feed.open_questions, read_marks()) == (
        [],
        [],
        {"dnc": ("true", ["marketing_phone"])},
    )


def test_answer_marks_an_existing_field_or_fails(shop: LetterShop) -> None:
    ContactFieldFactory.create(tenant=shop.tenant, key="dnc", type="boolean")

    def answer(text: str) -> str:
        return run_command(shop, write_flags("DNC"), f"--answer=opt_out:{text}").detail

    assert [answer("DNC=yes:service"), answer("DNC=yes:service")] == ["", ""]
    assert "does not fit the field" in answer("DNC=no:service")
    assert "“DNM”, which is missing" in answer("DNM=yes:service")
    assert read_marks() == {"dnc": ("true", ["service"])}


def test_unmarked_field_needs_attention_until_someone_answers(shop: LetterShop) -> None:
    manager = shop.sign_in_as("Contact managers")
    ContactFieldFactory.create(tenant=shop.tenant, key="consent", label="Consent", type="boolean")
    import_text(shop.tenant, lines("ID,Consent,Is member", "ann,no,no", "bo,yes,no"), "--add-fields")
    assert text_of(manager.get("/admin/attention/")).count("is not marked as an opt-out") == 1

    url = f"/admin/fields/{ContactField.objects.get(key='consent').id}/answer/"
    old_tab = fields_of(manager.get(url))
    submit_form(manager, url, answer_0="no", purposes_0=["marketing_post"])
    manager.post(url, old_tab | {"answer_0": "none"})

    assert "Possible opt-out" not in text_of(manager.get("/admin/attention/"))
    assert receive(shop) == {"bo"}
