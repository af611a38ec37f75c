"""The lists for those who debug: messages, cancellation requests and deliveries, and who looked at contacts."""

import re

import pytest

from exports.models import Destination, OutboxMessage
from tests.support.console.pages import listed, signed_in, text_of
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory, UserFactory
from tests.support.routing import RoleClient
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

EVENTS, MESSAGES = "/admin/exports/exportattemptevent/", "/admin/exports/outboxmessage/"
REQUESTS, DELIVERIES = "/admin/exports/cancellationrequest/", "/admin/exports/delivery/"


def test_messages_that_wait_are_listed_and_the_others_by_their_export(
    viewer: RoleClient, destination: Destination
) -> None:
    waiting, sent = ExportFactory.create(destination=destination), ExportFactory.create(destination=destination)
    OutboxMessage.objects.mark_published(
        message_ids=list(OutboxMessage.objects.filter(job_id=sent.id).values_list("message_id", flat=True))
    )

    assert listed(viewer, MESSAGES) == [str(waiting.id)]
    assert listed(viewer, f"{MESSAGES}?q={sent.id}") == [str(sent.id)]
    assert "None of your exports is among the newest events." in text_of(viewer.get(EVENTS))


def test_the_events_of_an_export_are_found_by_its_id(viewer: RoleClient, destination: Destination) -> None:
    job, other = (
        ExportFactory.create(destination=destination, running=True),
        ExportFactory.create(destination=destination, running=True),
    )

    assert set(listed(viewer, EVENTS)) == {str(job.id), str(other.id)}
    assert set(listed(viewer, f"{EVENTS}?q={job.id}")) == {str(job.id)}


def test_requests_to_cancel_say_who_why_and_what_came_of_them(viewer: RoleClient, destination: Destination) -> None:
    first, second = (
        ExportFactory.create(destination=destination),
        ExportFactory.create(destination=destination, running=True),
    )
    cancel(first, "user:ann", "wrong list")
    cancel(second, "user:bob", None)

    assert listed(viewer, REQUESTS) == [str(second.id), str(first.id)]
    text = text_of(viewer.get(REQUESTS))
    assert "Stop requested in time; nothing is sent bob —" in text
    assert "Cancelled while waiting ann wrong list" in text


@pytest.mark.parametrize("path", [REQUESTS, DELIVERIES])
def test_pages_lead_to_all_of_ones_own_once_and_back(path: str, viewer: RoleClient, destination: Destination) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(51)]
    foreign = ExportFactory.create(destination=DestinationFactory.create())
    for job in (*jobs, foreign):
        cancel(job)

    def both_pages(browser: RoleClient) -> list[str]:
        onward = re.search(r'rel="next" href="([^"]+)"', browser.get(path).content.decode())
        assert onward is not None
        assert 'rel="prev"' in browser.get(path + onward.group(1)).content.decode()
        return sorted(listed(browser, path) + listed(browser, path + onward.group(1)))

    assert both_pages(viewer) == sorted(str(job.id) for job in jobs)
    assert both_pages(signed_in(UserFactory.create(is_superuser=True))) == sorted(
        str(job.id) for job in (*jobs, foreign)
    )
    assert viewer.get(f"{path}?at=nonsense").status_code == 400
