"""Tests for the undocumented `ModelAdmin` behavior that `exports.compat.model_admin` relies on."""

import pytest

from exports.models import ExportAttemptEvent
from tests.support.console.pages import signed_in
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, UserFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

EVENTS = "/admin/exports/exportattemptevent/"


def test_detail_page_shows_the_requested_object() -> None:
    job = ExportFactory.create(running=True)
    event = ExportAttemptEvent.objects.get(job_id=job.id)
    web_client = signed_in(UserFactory.create(tenants=[job.tenant], role="Export administrators"))

    assert web_client.get(f"{EVENTS}{event.id}/change/").context["title"] == str(event)
    assert web_client.get(f"{EVENTS}{event.id + 1}/change/").status_code == 404
