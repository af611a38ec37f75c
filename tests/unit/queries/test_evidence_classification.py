"""Tests for classifying an evidence record by whether it supports or contradicts a file's delivery."""

from typing import Any

import pytest

from exports.delivery.verdicts import evidence as seen
from exports.delivery.verdicts.facts import ExpectedFile
from exports.queries.evidence_text import Side, classify_evidence

SHA256 = "a" * 64
OTHER_SHA256 = "b" * 64
EXPECTED = ExpectedFile("contacts-x.csv", 25, SHA256)


def make_stat(found: seen.Found = seen.Found.PRESENT, **values: Any) -> seen.StatResult:
    return seen.StatResult(found=found, **values)


def make_check(found: seen.StatResult) -> seen.LaterCheck:
    return seen.LaterCheck(files={EXPECTED.name: found})


def make_published(reply: seen.Reply, after: seen.StatResult | None = None) -> seen.Published:
    file = seen.PublishedFile(
        final=EXPECTED.name, response=seen.ServerResponse(reply=reply), after=after or make_stat(seen.Found.NO_RESPONSE)
    )
    return seen.Published(files=(file,))


@pytest.mark.parametrize(
    ("record", "side"),
    [
        (make_published(seen.Reply.ACCEPTED), Side.FOR),
        (make_published(seen.Reply.REFUSED), Side.AGAINST),
        (make_published(seen.Reply.NO_RESPONSE), Side.INCONCLUSIVE),
        (make_published(seen.Reply.NO_RESPONSE, make_stat(size=25, sha256=SHA256)), Side.FOR),
        (make_check(make_stat(size=25)), Side.FOR),
        (make_check(make_stat(size=25, sha256=OTHER_SHA256)), Side.AGAINST),
        (make_check(make_stat(size=25, is_file=False)), Side.AGAINST),
        (make_check(make_stat()), Side.INCONCLUSIVE),
        (make_check(make_stat(seen.Found.ABSENT)), Side.AGAINST),
        (make_check(make_stat(seen.Found.HIDDEN)), Side.INCONCLUSIVE),
        (seen.Acknowledged(binding=seen.Binding.ATTEMPT), Side.FOR),
        (seen.Acknowledged(binding=seen.Binding.ATTEMPT, accepted=False), Side.AGAINST),
        (seen.Acknowledged(binding=seen.Binding.KEY), Side.INCONCLUSIVE),
        (seen.NotPublished(reason=seen.NotPublishedReason.SHUTDOWN), Side.AGAINST),
        (seen.Unreadable(), Side.INCONCLUSIVE),
    ],
)
def test_evidence_is_classified_for_or_against_delivery(record: seen.Evidence, side: Side) -> None:
    assert classify_evidence(record, EXPECTED) is side
