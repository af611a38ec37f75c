"""An auditor downloads the reports on partners, exports and privacy requests."""

import pytest
from django.utils import timezone

from tests.support.console.pages import find_link
from tests.support.constants import ALIASES
from tests.support.contracts import approve, change_terms, propose
from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.privacy import process_requests, suppress
from tests.support.queries import get_terms
from tests.support.reports import REPORTS, press, read_rows

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_reports_say_who_gets_what_and_whether_requests_were_in_time(partner, local_worker):
    terms = {"columns": ["external_id", {"field": "email", "header": "MAIL"}], "purposes": ["marketing_email"]}
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)
    version = propose(
        shop.destination, contract=change_terms(get_terms(shop.destination), notices_to="/privacy", **terms)
    )
    approve(version, by="user:bob")
    (partner.directory / "privacy").mkdir()
    job = shop.export(name="Spring")
    suppress(shop.tenant, external_id="ann")
    process_requests()
    auditor = shop.sign_in_as("Export auditors")
    page = auditor.get(REPORTS)
    today = str(timezone.localdate())

    [listed] = read_rows(auditor.get(find_link(page, "Download partners")))
    [sent] = read_rows(press(auditor, page, "Download exports", start=today))
    [request] = read_rows(press(auditor, page, "Download privacy requests", start=today, end=today))

    assert listed == {
        "tenant": shop.tenant.slug,
        "partner": "Letter shop",
        "state": "Active",
        "transport": "sftp",
        "purposes": "marketing_email",
        "fields": "ID; Email",
        "conditions": "",
        "sent_to": listed["sent_to"],
        "encrypted": "no",
        "record_retention_days": "1095",
        "contract_version": "2",
        "approved_by": "user:bob",
        "approved_at": str(version.decision.decided_at),
        "last_file_at": sent["authorized_at"],
    }
    assert f"@127.0.0.1:{partner.port} " in listed["sent_to"]
    assert list(sent.values())[-5:] == ["Spring", "marketing_email", "external_id; MAIL", "2", "user:bob"]
    assert sent["id"] == str(job.id)
    assert request.items() >= {"kind": "Objection", "finished_on": today, "in_time": "yes", "notices_sent": "1"}.items()
