"""No marked field applies to a stop file. Whoever selects an opt-out says whether the file is one."""

from uuid import uuid4

import pytest

from exports.actions.partner_files import apply_partner_file, export_partner
from exports.actions.partner_format import PartnerFile, PartnerFileError
from exports.admin.base.purposes import NEEDS_ANSWER
from exports.admin.exports.remedies import repeat_url
from exports.admin.partners.base import destination_url, version_url
from exports.admin.schedules.notices import schedule_url
from exports.contacts.fields import get_fields, mark_opt_out
from exports.contacts.store import save_contacts
from exports.contracts.versions import load_versions
from exports.models import Contact, ExportJob, Schedule
from exports.purposes import MARKETING
from tests.support import contracts
from tests.support.console.pages import (
    EXPORTS,
    enter_condition,
    fields_of,
    get_choices,
    sign_in_with_all_roles,
    submit_form,
    text_of,
)
from tests.support.privacy import ALIASES
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

PHONE = "marketing_phone"
NO_CALLS = {"field": "do_not_call", "operator": "is", "values": ["yes"]}
NO_CONTACT = NO_CALLS | {"field": "do_not_contact"}
ATTENTION = "/admin/attention/"
SCHEDULE = """
[[schedules]]
name = "Weekly"
cron = "0 6 * * 1"
time_zone = "UTC"
conditions = [{ field = "do_not_call", values = ["yes"] }]
"""


@pytest.fixture(autouse=True)
def _opt_outs(club):
    club.add_mark("do_not_call", "true", [PHONE], ann="yes", bob="yes", cem="no")
    club.add_mark("do_not_contact", "true", MARKETING, ann="yes", cem="yes")


def apply(club, text):
    return run_as("api", apply_partner_file, club.tenant, PartnerFile.parse(text), author=contracts.ANN)


def test_rest_selection_has_every_opt_out_only_if_it_says_that_it_is_a_stop_file(club):
    assert club.receive("calls", NO_CALLS) == {"bob"}
    assert club.receive("calls", NO_CALLS, is_stop_file=False) == {"bob"}
    assert club.receive("calls", NO_CALLS, is_stop_file=True) == {"ann", "bob"}
    assert club.receive("calls", {"any_of": [NO_CALLS, NO_CONTACT]}, is_stop_file=True) == {"ann", "bob", "cem"}

    body = {"id": str(uuid4()), "destination_id": str(club.partners["calls"].id)}
    statuses = [
        club.crm.post(body | {"selection": {"conditions": [NO_CALLS], "is_stop_file": answer}}).status_code
        for answer in (False, False, True)
    ]
    assert statuses == [201, 200, 409]


def test_stop_file_lists_whoever_has_an_invalid_value_in_the_selected_field(club):
    save_contacts(club.tenant.id, {"cem": {"do_not_call": "DNC"}})
    club.add_partner("centre", purposes=[PHONE], filters=[NO_CALLS], is_stop_file=True)

    assert club.receive("centre") == {"ann", "bob", "cem"}
    assert club.receive("centre", NO_CALLS) == {"ann", "bob", "cem"}
    assert club.receive("calls", NO_CALLS, is_stop_file=True) == {"ann", "bob", "cem"}
    assert club.receive("calls", NO_CALLS, is_stop_file=False) == {"bob"}


def test_invalid_value_in_a_sent_field_takes_nobody_from_what_may_be_a_stop_file(club):
    save_contacts(club.tenant.id, {"ann": {"do_not_contact": "DNC"}})
    club.add_partner("centre", purposes=[PHONE], columns=["external_id", "do_not_contact"], max_invalid_percent=100)

    assert club.receive("centre", NO_CALLS) == {"ann", "bob"}
    assert club.receive("centre", NO_CALLS, is_stop_file=True) == {"ann", "bob"}
    assert club.receive("centre", NO_CALLS, is_stop_file=False) == {"bob"}


def test_answer_switches_no_opt_out_off_unless_a_condition_selects_one(club):
    anyone = {"any_of": [NO_CALLS, {"field": "email", "operator": "not_empty"}]}
    or_empty = NO_CALLS | {"include_empty": True}
    for selection in ({"conditions": [anyone]}, {"conditions": [or_empty]}, {"external_ids": ["ann"]}, {}):
        body = {"destination_id": str(club.partners["calls"].id), "selection": selection | {"is_stop_file": True}}
        assert club.crm.post(body).status_code == 400
    assert club.receive("calls", or_empty) == {"bob"}
    with pytest.raises(PartnerFileError, match="is_stop_file: A stop file needs a condition"):
        apply(club, export_partner(club.partners["calls"]).replace("[contract]", "[contract]\nis_stop_file = true"))

    club.agree("calls", filters=[NO_CALLS], is_stop_file=True)
    mark_opt_out(get_fields(club.tenant.id)["do_not_call"], "", [])
    assert club.receive("calls") == {"bob"}


def test_unanswered_contract_works_as_before_and_needs_attention_until_an_answer_is_approved(club):
    club.agree("calls", filters=[NO_CALLS])
    partner, user = club.partners["calls"], sign_in_with_all_roles(club.tenant)
    step, review = (destination_url(partner, page) for page in ("contract_selection", "contract_review"))
    partner.refresh_from_db()
    older_file = export_partner(partner)
    assert club.receive("calls") == {"bob"}
    assert "Possible stop file calls Its contract selects opt-outs." in text_of(user.get(ATTENTION))

    assert NEEDS_ANSWER in text_of(submit_form(user, step))
    assert NEEDS_ANSWER in text_of(user.get(review))
    assert submit_form(user, step, is_stop_file="True").status_code == 302
    submit_form(user, review, reason="They must stop calling")
    version = load_versions(partner).proposed
    contracts.finish_test(version)
    approval = text_of(sign_in_with_all_roles(club.tenant).get(version_url(version)))
    contracts.approve(version)

    assert "Return 1 contact ann" in approval
    assert "Do not contact Does not apply, because this is a stop file." in approval
    assert club.receive("calls") == {"ann", "bob"}
    assert "Possible stop file" not in text_of(user.get(ATTENTION))
    assert "calls Yes" in text_of(user.get(f"/admin/contacts/{Contact.objects.get(external_id='ann').id}/"))
    assert apply(club, older_file).after.is_stop_file


def test_new_export_asks_without_a_default_and_running_it_again_keeps_the_answer(club):
    user, url = sign_in_with_all_roles(club.tenant), f"{EXPORTS}start/"
    blank = user.get(url, {"destination": club.partners["calls"].id})
    assert get_choices(blank, "is_stop_file") == []

    entered = fields_of(blank) | enter_condition("do_not_call", "is", "Yes")
    asking = user.post(url, entered | {"confirmed": "yes"})
    assert NEEDS_ANSWER in text_of(asking)
    assert not ExportJob.objects.exists()
    assert get_choices(user.post(url, entered | {"preview": "yes"}), "is_stop_file") == ["True", "False"]

    user.post(url, fields_of(asking) | {"is_stop_file": "True", "confirmed": "yes"})
    job = ExportJob.objects.get()
    assert "A stop file: no opt-out field applies" in text_of(user.get(f"{EXPORTS}{job.id}/change/"))
    again = user.get(repeat_url(job))
    assert fields_of(again)["is_stop_file"] == "True"
    assert "2 rows" in text_of(again)


def test_schedule_from_a_file_needs_attention_until_its_form_is_answered(club):
    partner, user = club.partners["calls"], sign_in_with_all_roles(club.tenant)
    file = export_partner(partner).replace("schedules = []", "") + SCHEDULE
    proposal = apply(club, file)
    assert "schedules.0: A condition selects opt-outs." in proposal.notes[-1]
    contracts.finish_test(proposal.version)
    contracts.approve(proposal.version)
    url = schedule_url(Schedule.objects.get())
    assert "The schedule “Weekly” selects opt-outs." in text_of(user.get(ATTENTION))

    assert NEEDS_ANSWER in text_of(submit_form(user, url))
    assert submit_form(user, url, is_stop_file="True").status_code == 302

    assert "Possible stop file" not in text_of(user.get(ATTENTION))
    assert "is_stop_file = true" in export_partner(partner)
    assert not apply(club, export_partner(partner)).is_changed
    assert not apply(club, file).is_changed
