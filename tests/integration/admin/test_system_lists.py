"""Tests for the console's lists of attempt events, outbox messages, cancellation requests and deliveries."""

import re

import pytest

from exports.models import Destination, OutboxMessage
from tests.support.console.pages import list_export_ids, signed_in, text_of
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory, UserFactory
from tests.support.roles import RoleClient
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

EVENTS = "/admin/exports/exportattemptevent/"
MESSAGES = "/admin/exports/outboxmessage/"
REQUESTS = "/admin/exports/cancellationrequest/"
DELIVERIES = "/admin/exports/delivery/"


def test_outbox_page_hides_published_messages_by_default(viewer: RoleClient, destination: Destination) -> None:
    waiting = ExportFactory.create(destination=destination)
    sent = ExportFactory.create(destination=destination)
    OutboxMessage.objects.mark_published(
        message_ids=list(OutboxMessage.objects.filter(job_id=sent.id).values_list("message_id", flat=True))
    )

    assert list_export_ids(viewer, MESSAGES) == [str(waiting.id)]
    assert list_export_ids(viewer, f"{MESSAGES}?q={sent.id}") == [str(sent.id)]
    assert "None of your exports is among the newest events." in text_of(viewer.get(EVENTS))


def test_events_can_be_searched_by_export_id(viewer: RoleClient, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    other = ExportFactory.create(destination=destination, running=True)

    assert set(list_export_ids(viewer, EVENTS)) == {str(job.id), str(other.id)}
    assert set(list_export_ids(viewer, f"{EVENTS}?q={job.id}")) == {str(job.id)}


def test_cancellation_list_shows_outcome_user_and_reason(viewer: RoleClient, destination: Destination) -> None:
    first = ExportFactory.create(destination=destination)
    second = ExportFactory.create(destination=destination, running=True)
    cancel(first, "user:ann", "wrong list")
    cancel(second, "user:bob", None)

    assert list_export_ids(viewer, REQUESTS) == [str(second.id), str(first.id)]
    text = text_of(viewer.get(REQUESTS))
    assert "Stop requested in time bob —" in text
    assert "Cancelled while waiting ann wrong list" in text


@pytest.mark.soak_except("/admin/exports/cancellationrequest/")
@pytest.mark.parametrize("path", [REQUESTS, DELIVERIES])
def test_pagination_lists_each_accessible_record_once(path: str, viewer: RoleClient, destination: Destination) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(51)]
    inaccessible = ExportFactory.create(destination=DestinationFactory.create())
    for job in (*jobs, inaccessible):
        cancel(job)

    def both_pages(web_client: RoleClient) -> list[str]:
        next_link = re.search(r'rel="next" href="([^"]+)"', web_client.get(path).content.decode())
        assert next_link is not None
        assert 'rel="prev"' in web_client.get(path + next_link.group(1)).content.decode()
        return sorted(list_export_ids(web_client, path) + list_export_ids(web_client, path + next_link.group(1)))

    assert both_pages(viewer) == sorted(str(job.id) for job in jobs)
    assert both_pages(signed_in(UserFactory.create(is_superuser=True))) == sorted(
        str(job.id) for job in (*jobs, inaccessible)
    )
    assert viewer.get(f"{path}?at=nonsense").status_code == 400
