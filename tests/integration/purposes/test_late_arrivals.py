"""A file that turns out to have arrived may need notices for objections that did not keep their people out of it."""

from datetime import timedelta

import pytest
from django.db.models import F

from exports.models import PrivacyLink, PrivacyRequest
from exports.sql import execute
from tests.support.people import record_over_rest
from tests.support.privacy import ALIASES

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

POST, PHONE, SERVICE = "marketing_post", "marketing_phone", "service"


def test_older_objection_is_reopened_only_if_the_partner_has_gained_its_purpose(club):
    for name, purposes in {"ann": [PHONE], "bob": [POST], "cem": [SERVICE]}.items():
        record_over_rest(club, external_id=name, purposes=purposes)
    club.receive("mailing")
    club.agree("mailing", purposes=[POST, PHONE])
    assert club.list_notified() == ["mailing"]
    PrivacyRequest.objects.update(created_at=F("created_at") - timedelta(days=1), process_at=None)
    PrivacyLink.objects.update(confirmed_at=F("confirmed_at") - timedelta(days=1))

    execute("SELECT exports_reopen_requests(job) FROM export_jobs job")

    assert [request.purposes for request in PrivacyRequest.objects.exclude(process_at=None)] == [[PHONE]]
