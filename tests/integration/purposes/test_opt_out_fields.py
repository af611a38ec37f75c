"""A marked field leaves its people out of the contracts whose purposes it covers, without any condition."""

import pytest
from django.core.management import CommandError

from exports.contacts.store import save_contacts
from exports.models import AuditEntry, Contact, ContactImport, Hold
from exports.purposes import MARKETING
from tests.support.association import MEMBERS
from tests.support.console.pages import EXPORTS, submit_form, text_of
from tests.support.contacts import import_text, preview_and_confirm, upload_text
from tests.support.privacy import ALIASES

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

POST, PHONE, SERVICE = "marketing_post", "marketing_phone", "service"
OPTED_OUT = {"field": "stop", "operator": "is", "values": ["yes"]}


@pytest.mark.parametrize(
    ("label", "value", "concerned"),
    [
        ("Do not call", "yes", ["calls"]),
        ("Do not mail", "yes", ["mailing"]),
        ("Do not contact", "yes", ["calls", "mailing"]),
        ("Consent", "no", ["calls", "mailing"]),
        ("Email opt-out", "yes", []),
    ],
)
def test_imported_field_changes_exactly_the_files_that_its_label_suggests(club, label, value, concerned):
    assert club.list_left_out() == {}  # The worker now has each contract's SQL in its cache.
    other = {"yes": "no", "no": "yes"}[value]
    manager = club.sign_in_as("Contact managers")

    preview_and_confirm(manager, upload_text(manager, f"id,{label}\nann,{value}\nbob,{other}\ncem,{other}\n"))

    assert club.list_left_out() == {name: {"ann"} for name in concerned}
    assert club.list_notified() == []


@pytest.mark.parametrize(("mark", "sent"), [("true", {"bob"}), ("false", {"cem"})])
def test_invalid_value_and_empty_consent_leave_the_person_out(club, mark, sent):
    club.add_mark("stop", mark, [POST], ann="perhaps", bob="", cem="yes")
    assert club.receive("mailing") == sent


def test_household_letter_goes_to_the_member_who_has_not_opted_out(club):
    home = {"family_name": "Adler", "street": "12 Mill Road", "postal_code": "06457"}
    save_contacts(club.tenant.id, {"ann": home, "bob": home})
    club.agree("mailing", one_row_per={"field": "postal-household"})
    club.add_mark("stop", "true", [POST], ann="yes")
    assert club.receive("mailing") == {"bob", "cem"}


@pytest.mark.parametrize(
    ("terms", "conditions", "sent"),
    [
        ({"columns": ["external_id", "stop"]}, [], MEMBERS),
        ({"filters": [OPTED_OUT]}, [], {"ann"}),
        ({}, [OPTED_OUT], {"ann"}),
        ({}, [OPTED_OUT | {"operator": "is_not", "values": ["no"]}], {"ann"}),
        ({}, [{"any_of": [OPTED_OUT, {"field": "email", "operator": "not_empty"}]}], {"bob", "cem"}),
        ({}, [{"field": "stop", "operator": "not_empty"}], {"bob"}),
        ({}, [OPTED_OUT | {"values": ["no"]}], {"bob"}),
    ],
)
def test_field_is_not_applied_to_a_file_that_sends_or_selects_it(club, terms, conditions, sent):
    club.add_mark("stop", "true", [POST], ann="yes", bob="no")
    club.add_partner("shop", purposes=[POST], **terms)
    assert club.receive("shop", *conditions) == sent


def test_invalid_value_in_a_sent_field_leaves_the_person_out_of_the_files_that_it_covers(club):
    club.add_mark("stop", "true", [PHONE], ann="DNC", bob="yes")
    columns = ["external_id", {"field": "stop", "format": "boolean", "value": "Y/N"}]
    club.add_partner("centre", purposes=[PHONE], columns=columns)
    club.add_partner("bank", purposes=[SERVICE], columns=columns, max_invalid_percent=100)
    job = club.start("centre")
    club.worker.run(job)
    officer = club.sign_in_as("Privacy officers")

    (file,) = (club.account.directory / "centre").glob("*.csv")
    assert file.read_text() == "external_id,stop\nbob,Y\ncem,\n"
    assert club.receive("bank") == MEMBERS
    contact = text_of(officer.get(f"/admin/contacts/{Contact.objects.get(external_id='ann').id}/"))
    assert "centre No The partner gets an opt-out field, and could not obey this value. Stop is “DNC”" in contact
    assert "Invalid values in Stop" in text_of(officer.get(f"{EXPORTS}{job.id}/change/"))


def test_delta_removes_those_with_invalid_values_and_their_correction_holds_no_file(club):
    rows = _add_members(club, opted_out=0)
    delta = {"only_changes": True, "key_column": "external_id", "columns": ["external_id", "stop"]}
    club.add_partner("centre", purposes=[PHONE], **delta)
    club.receive("centre")

    save_contacts(club.tenant.id, {name: {"stop": "DNC"} for name in rows})
    assert club.receive("centre") == set()
    save_contacts(club.tenant.id, {name: {"stop": "yes"} for name in rows})
    assert club.receive("centre") == set(rows)


def test_pages_say_which_field_left_the_person_out(club):
    club.add_mark("do_not_mail", "true", [POST], ann="yes")
    job = club.start("mailing")
    club.worker.run(job)
    officer = club.sign_in_as("Privacy officers")

    contact = text_of(officer.get(f"/admin/contacts/{Contact.objects.get(external_id='ann').id}/"))
    export = text_of(officer.get(f"{EXPORTS}{job.id}/change/"))

    assert "mailing No An opt-out field covers the contract's purposes. Do not mail is “yes”." in contact
    assert "Purposes Marketing by post" in export
    assert "Left out Opt-outs in Do not mail" in export


def test_manager_widens_a_mark_and_only_a_privacy_officer_narrows_it(club):
    field = club.add_mark("stop", "true", [PHONE], ann="yes")
    manager, officer = club.sign_in_as("Contact managers"), club.sign_in_as("Privacy officers")
    url = f"/admin/fields/{field.id}/"
    assert club.list_left_out() == {"calls": {"ann"}}

    submit_form(manager, url, opt_out_purposes=[PHONE, SERVICE])
    assert club.list_left_out() == {"calls": {"ann"}, "insurer": {"ann"}}

    assert "it has its own page" in text_of(submit_form(manager, url, opt_out_purposes=[PHONE]))
    submit_form(manager, url, opt_out_value="false", type="text", key="other", opt_out_purposes=[PHONE, SERVICE])
    assert f"{url}delete/" not in manager.get("/admin/fields/").text
    assert "Remove its mark first" in text_of(submit_form(manager, f"{url}delete/"))
    assert manager.post(f"{url}narrow/", {"purposes": PHONE, "reason": "Wrong"}).status_code == 403
    assert submit_form(officer, f"{url}narrow/", purposes=[SERVICE]).status_code == 400
    field.refresh_from_db()
    assert (field.key, field.opt_out_value, field.opt_out_purposes) == ("stop", "true", [PHONE, SERVICE])

    submit_form(officer, f"{url}narrow/", purposes=[SERVICE], reason="It is about calls")
    assert club.list_left_out() == {"calls": {"ann"}}
    submit_form(officer, f"{url}narrow/", purposes=[PHONE], reason="It is no opt-out")
    assert club.list_left_out() == {}
    assert AuditEntry.objects.latest("recorded_at", "id").detail.endswith("→ Holds no opt-out: It is no opt-out")


def _add_members(club, opted_out):
    rows = {f"m{number}": "yes" if number < opted_out else "no" for number in range(60)}
    club.add_mark("stop", "true", MARKETING, **rows)
    return rows


def test_import_that_would_undo_many_opt_outs_waits_and_names_the_partners(club):
    rows = _add_members(club, opted_out=40)
    file = "id,stop\n" + "".join(f"{name},no\n" for name in rows)

    with pytest.raises(CommandError, match="Nothing was changed"):
        import_text(club.tenant, file)

    (risk,) = ContactImport.objects.get().risks
    assert "They could then be sent to calls and mailing." in str(risk)


def test_file_is_held_if_a_field_leaves_out_far_fewer_than_before(club):
    rows = _add_members(club, opted_out=20)
    club.receive("mailing")
    save_contacts(club.tenant.id, {name: {"stop": "no"} for name in rows})

    job = club.start("mailing")
    club.worker.run(job)

    (finding,) = Hold.objects.get(job_id=job.id).findings
    assert (finding["check"], finding["field"]) == ("few_excluded", "Opt-outs in Stop")
