"""How a contract gets its purposes, and what it does until then."""

import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext

from exports.actions.change_contract import ApprovalResult
from exports.actions.partner_files import NEEDS_PURPOSES, NO_PURPOSES, apply_partner_file, export_partner
from exports.actions.partner_format import PartnerFile, PartnerFileError
from exports.admin.partners.base import destination_url, version_url
from exports.admin.partners.files import COPY_NEEDS_PURPOSES
from exports.choices import BaselineChoice
from exports.contracts.versions import load_versions, read_contract
from exports.models import PrivacyNotice, PrivacyRequest
from tests.support import contracts
from tests.support.console.pages import fields_of, sign_in_with_all_roles, submit_form, text_of
from tests.support.database.sessions import BackgroundCall, session, wait_until_blocked_by
from tests.support.factories import ContractFactory, DestinationFactory
from tests.support.people import record_over_rest
from tests.support.privacy import ALIASES
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

POST, PHONE, SERVICE = "marketing_post", "marketing_phone", "service"


@pytest.fixture
def shop(club):
    """Return a partner without purposes, which has had a file. Ann then objects to calls, and Bob opts out of post."""
    club.add_partner("shop", purposes=[])
    club.receive("shop")
    record_over_rest(club, external_id="ann", purposes=[PHONE])
    club.add_mark("do_not_mail", "true", [POST], bob="yes")
    return club.partners["shop"]


def choose_purposes(user, partner, *purposes):
    url = destination_url(partner, "contract_selection")
    form = fields_of(user.get(url)) | {"purposes": purposes}
    assert user.post(url, form).status_code == 302
    return destination_url(partner, "contract_review")


def apply(club, text, name="", **options):
    file = PartnerFile.parse(text, name=name)
    return run_as("api", apply_partner_file, club.tenant, file, author=contracts.ANN, **options)


@pytest.mark.usefixtures("shop")
def test_contract_without_purposes_obeys_every_objection_and_no_field(club):
    assert club.receive("shop") == {"bob", "cem"}
    assert club.list_notified() == ["shop"]


def test_first_purposes_need_attention_until_an_approval_that_shows_who_leaves_and_returns(club, shop):
    club.add_mark("do_not_call", "true", [PHONE])
    author, approver = sign_in_with_all_roles(club.tenant), sign_in_with_all_roles(club.tenant)
    assert "Purposes shop Until its contract has approved purposes" in text_of(author.get("/admin/attention/"))

    submit_form(author, choose_purposes(author, shop, POST), reason="They print our letters")
    version = load_versions(shop).proposed
    contracts.finish_test(version)
    with CaptureQueriesContext(connections["api"]) as queries:
        page = text_of(approver.get(version_url(version)))

    assert len([query for query in queries if "AS will_be" in query["sql"]]) == 1  # It reads every contact.
    assert "Leave 1 contact bob Return 1 contact ann" in page
    assert "Do not mail Applies. It covers marketing by post." in page
    assert "Do not call Does not apply. It covers marketing by phone." in page
    assert club.receive("shop") == {"bob", "cem"}

    contracts.approve(version)
    assert club.receive("shop") == {"ann", "cem"}
    assert "Until its contract" not in text_of(author.get("/admin/attention/"))


@pytest.mark.parametrize(("first", "notified"), [(POST, []), (PHONE, ["shop"])])
def test_files_from_before_purposes_take_the_first_approved_ones(club, first, notified):
    club.add_partner("shop", purposes=[])
    club.receive("shop")
    club.agree("shop", purposes=[first])
    club.propose("shop", purposes=[PHONE, POST])  # A proposal counts for nothing.

    record_over_rest(club, external_id="ann", purposes=[PHONE])

    assert club.list_notified() == notified


@pytest.mark.usefixtures("shop")
def test_first_purposes_dismiss_an_unsent_notice_that_they_make_needless(club):
    club.agree("shop", notices_to="")
    assert club.list_notified() == []

    club.agree("shop", purposes=[POST], notices_to="/shop/notices")

    assert club.list_notified() == []
    assert PrivacyNotice.objects.get().status == "Dismissed"

    club.agree("shop", purposes=[POST, PHONE])

    assert club.list_notified() == ["shop"], "The dismissed notice must not count as sent."


@pytest.mark.usefixtures("shop")
@pytest.mark.parametrize(
    "next_lock",
    [
        pytest.param("SELECT FROM destinations FOR KEY SHARE NOWAIT", id="a worker adds a notice"),
        pytest.param("SELECT FROM privacy_notices FOR NO KEY UPDATE NOWAIT", id="a user closes a notice"),
    ],
)
def test_approval_that_waits_for_a_request_holds_nothing_that_its_holder_needs(club, next_lock):
    club.agree("shop", notices_to="")
    assert club.list_notified() == []
    version = club.propose("shop", purposes=[POST])

    with session("default") as holder, holder.transaction():
        holder.execute("SELECT FROM privacy_requests FOR NO KEY UPDATE")
        approval = BackgroundCall(lambda: contracts.approve(version))
        wait_until_blocked_by(holder)
        assert holder.execute(next_lock).rowcount > 0

    assert approval.result() is ApprovalResult.RECORDED


def test_account_that_returns_under_a_covered_purpose_hears_of_the_objection(club, stack):
    insurer = club.partners["insurer"]
    club.receive("insurer")
    ContractFactory.create(
        destination=insurer, account=stack.partner.add_account("agency"), active=True, terms={"purposes": [POST]}
    )
    record_over_rest(club, external_id="ann", purposes=[POST])
    assert club.list_notified() == []
    PrivacyRequest.objects.update(process_at=None)  # As a minute later.

    former = read_contract(insurer.contracts.earliest("version").id)
    version = contracts.propose(insurer, contract=contracts.change_terms(former, purposes=[POST]))
    assert contracts.approve(version, baseline=BaselineChoice.NEW_LIST) is ApprovalResult.RECORDED

    assert club.list_notified() == ["insurer"]


def test_editor_preselects_no_purpose_and_proposes_no_contract_that_has_lost_them(club, shop):
    user = sign_in_with_all_roles(club.tenant)
    assert "purposes" not in fields_of(user.get(destination_url(shop, "contract_selection")))

    review_url = choose_purposes(user, club.partners["mailing"])

    assert "Purposes: Choose at least one." in text_of(user.get(review_url))
    user.post(review_url, {"reason": "Anyway"})
    assert load_versions(club.partners["mailing"]).proposed is None


def test_partner_file_without_purposes_keeps_those_of_the_partner(club):
    text = export_partner(club.partners["calls"])
    without = text.replace(f'purposes = [\n    "{PHONE}",\n]\n', "")
    assert without != text

    assert not apply(club, without).is_changed
    assert apply(club, text.replace(PHONE, SERVICE)).version.purposes == [SERVICE]


def test_contract_without_purposes_can_be_changed_by_a_file_but_starts_no_other(club, shop):
    text = export_partner(shop)
    DestinationFactory.create(tenant=club.tenant, name="no contract yet")

    for name, is_dry_run in (("new", True), ("new", False), ("no contract yet", False)):
        with pytest.raises(PartnerFileError) as refused:
            apply(club, text, name, is_dry_run=is_dry_run)
        assert str(refused.value) == NEEDS_PURPOSES
    copied = submit_form(sign_in_with_all_roles(club.tenant), destination_url(shop, "copy"), name="new")
    assert COPY_NEEDS_PURPOSES in text_of(copied)
    assert not club.tenant.destinations.filter(name="new").exists()

    changed = apply(club, text.replace("contacts-", "people-"))
    assert (changed.is_changed, changed.version.purposes, NO_PURPOSES in changed.notes) == (True, [], True)
