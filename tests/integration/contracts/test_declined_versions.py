"""The author of a declined version is told, and can continue from it. Withdrawing one's own is not declining."""

import pytest

from exports.admin.partners.base import destination_url, version_url
from exports.contracts.versions import load_versions, read_contract
from exports.models import ContractDraft
from tests.support.console.pages import find_link, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import ANN, BOB, CID, approve, change_terms, propose
from tests.support.factories import ContractDecisionFactory, DestinationFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ATTENTION = "/admin/attention/"
NEWS = "bob declined your change to the contract."


@pytest.fixture
def partner(tenant):
    destination = DestinationFactory.create(tenant=tenant, kind="download", approved=True)
    ContractDecisionFactory.create(contract=destination.active_contract, decided_by=CID)
    return destination


@pytest.fixture
def ann(tenant):
    return sign_in_as("Export administrators", tenant, username="ann")


@pytest.fixture
def bob(tenant):
    return sign_in_as("Export administrators", tenant, username="bob")


def propose_change(partner, by, **changes):
    partner.refresh_from_db()
    base = read_contract(load_versions(partner).base.id)
    return propose(partner, by, is_tested=False, contract=change_terms(base, **changes))


def decline(web_client, version):
    return web_client.post(version_url(version), {"do": "decline", "reason": "Not agreed yet."}, follow=True)


def test_author_is_told_and_continues_from_her_edits(ann, bob, partner):
    version = propose_change(partner, ANN, delimiter=";")
    decline(bob, version)

    assert NEWS not in text_of(bob.get(ATTENTION))
    assert NEWS in text_of(ann.get(destination_url(partner)))
    news = ann.get(ATTENTION)
    assert f"{NEWS} Not agreed yet." in text_of(news)
    assert "Continue from this version" in text_of(ann.get(find_link(news, "Open")))

    ann.post(version_url(version), {"do": "continue"})

    assert NEWS not in text_of(ann.get(ATTENTION))
    submit_form(ann, destination_url(partner, "contract_review"), reason="Now agreed.")
    assert read_contract(load_versions(partner).proposed.id) == read_contract(version.id)


def test_continuing_keeps_what_was_approved_since(ann, bob, partner):
    version = propose_change(partner, ANN, delimiter=";")
    decline(bob, version)
    approve(propose_change(partner, BOB, compression="gzip"), CID)

    ann.post(version_url(version), {"do": "continue"})

    assert ContractDraft.objects.get().changes == {"delimiter": ";"}


def test_author_of_a_proposal_on_which_the_declined_one_was_built_is_told_too(ann, bob, partner):
    propose_change(partner, ANN, delimiter=";")
    decline(bob, propose_change(partner, CID, compression="gzip"))

    assert NEWS in text_of(ann.get(ATTENTION))


def test_author_can_give_up_her_change(ann, bob, partner):
    version = propose_change(partner, ANN, delimiter=";")
    decline(bob, version)

    page = ann.post(version_url(version), {"do": "give_up"}, follow=True)

    assert NEWS not in text_of(page) + text_of(ann.get(ATTENTION))
    assert "Gave up declined contract" in text_of(bob.get("/admin/audit-log/", {"category": "contracts"}))
    assert not ContractDraft.objects.exists()


def test_only_an_author_continues_and_only_from_a_declined_version(ann, bob, partner):
    version = propose_change(partner, ANN, delimiter=";")
    assert ann.post(version_url(version), {"do": "continue"}).status_code == 403
    decline(bob, version)

    assert "Continue from this version" not in text_of(bob.get(version_url(version)))
    assert bob.post(version_url(version), {"do": "continue"}).status_code == 403


def test_withdrawal_is_called_that_everywhere(ann, tenant, partner):
    version = propose_change(partner, ANN, delimiter=";")
    auditor = sign_in_as("Export auditors", tenant)

    assert "Version 2 was withdrawn." in text_of(decline(ann, version))

    pages = {
        "/admin/audit-log/": "Withdrew contract",
        "/admin/exports/destinationcontract/": "Withdrawn by ann",
        version_url(version): "ann withdrew this version.",
        destination_url(partner): "Withdrawn",
    }
    for path, expected in pages.items():
        text = text_of(auditor.get(path))
        assert (expected in text, "declined" in text.lower()) == (True, False), path
    assert "declined" not in text_of(ann.get(ATTENTION))
    assert "Continue from this version" in text_of(ann.get(version_url(version)))
