"""Every kind of event can be turned into a message."""

from uuid import uuid4

import pytest
from django.urls import resolve

from exports.conf import get_settings
from exports.feed_kinds import FeedKind
from exports.models import FeedEvent
from exports.notifications.messages import summarize_topics
from exports.notifications.topics import Topic


@pytest.mark.parametrize("kind", FeedKind)
def test_message_has_a_text_and_links_to_a_page(kind: FeedKind) -> None:
    event = FeedEvent(kind=kind, destination_id=uuid4(), job_id=uuid4(), detail="{braces}")

    (summary,) = summarize_topics([Topic(kind, None, [event, event])], None)

    assert summary.headline.startswith(f"{kind.label}: ")
    assert summary.explanation.endswith(".")
    path = summary.url.removeprefix(get_settings().public_url).partition("?")[0]
    assert resolve(path).url_name
