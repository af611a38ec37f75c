"""Tests how the SFTP client handles malformed, oversized and misleading server responses."""

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from exports.delivery.evidence import Found, Reply, ServerResponse
from exports.transports.sftp.client.connection import ConnectError, ConnectFailure
from exports.transports.sftp.client.upload import MAX_WRITE_BYTES, WRITE_BYTES
from exports.transports.sftp.terms import ExistenceCheck
from tests.support.sftp.hostile_server import MAX_WRITE_FILE, Quirk, run_hostile_server
from tests.support.sftp.partner import DeliveryAttempt, TestPartner

MakePartner = Callable[[Quirk], TestPartner]
MANY_WRITES = 200 * 32_256
NAME = "contacts-x.csv"


@pytest.fixture
def make_partner(tmp_path: Path) -> Iterator[MakePartner]:
    with run_hostile_server(tmp_path) as make:
        yield make


@pytest.mark.parametrize(
    "quirk", [Quirk.NONE, Quirk.REORDERS, Quirk.REFUSES_ONE_WRITE, Quirk.QUOTA_STATUS, Quirk.OMITS_TYPE]
)
def test_content_arrives_intact_despite_server_quirks(make_partner: MakePartner, quirk: Quirk) -> None:
    """The file must arrive intact even if the server misbehaves.

    With `REFUSES_ONE_WRITE`, the server refuses one write request in the middle of the upload. The file
    still ends up with the correct size, so the worker can detect the gap only from the error response.
    """
    export = DeliveryAttempt(make_partner(quirk), content=bytes(range(252)) * (MANY_WRITES // 252))
    export.deliver_completely()
    assert (export.partner.root / export.file.name).read_bytes() == export.content


@pytest.mark.parametrize(
    ("quirk", "max_bytes"),
    [
        (Quirk.NONE, WRITE_BYTES),
        (Quirk.ZERO_LIMITS, WRITE_BYTES),
        (Quirk.IMPLAUSIBLE_LIMITS, WRITE_BYTES),
        (Quirk.REFUSES_LIMITS, WRITE_BYTES),
        (Quirk.LOW_WRITE_LIMIT, 10_000),
        (Quirk.LOW_PACKET_LIMIT, 34_000 - 1_024),
        (Quirk.HUGE_LIMITS, MAX_WRITE_BYTES),
    ],
)
def test_upload_respects_the_maximum_write_size(make_partner: MakePartner, quirk: Quirk, max_bytes: int) -> None:
    export = DeliveryAttempt(make_partner(quirk), content=bytes(range(250)) * 8_000)
    export.deliver_completely()
    assert int((export.partner.root / MAX_WRITE_FILE).read_text()) == max_bytes


def refuse(partner: TestPartner) -> ServerResponse:
    """Try to rename a file to a name that is already taken, and return the SFTP server's refusal."""
    for name in ("t", NAME):
        (partner.root / name).write_bytes(b"1")
    with partner.session() as session:
        response = session.rename("t", NAME)
        assert not session.is_broken
    return response


@pytest.mark.parametrize(
    ("quirk", "text"),
    [
        (Quirk.LATIN1_TEXT, "\ufffdchec, d\ufffdj\ufffd l\ufffd"),
        (Quirk.ESCAPES_IN_TEXT, "␛[2J␍␊OK: all is well␀<U+202E>"),
        (Quirk.ENDLESS_TEXT, ("no " * 200)[:499] + "…"),
    ],
)
def test_server_messages_are_truncated_and_escaped(make_partner: MakePartner, quirk: Quirk, text: str) -> None:
    assert refuse(make_partner(quirk)) == ServerResponse(reply=Reply.REFUSED, code=4, text=text)


@pytest.mark.parametrize(
    "quirk",
    [Quirk.WRONG_REQUEST_ID, Quirk.WRONG_PACKET_TYPE, Quirk.ANNOUNCES_GIGABYTES, Quirk.TRUNCATES_ATTRIBUTES],
)
def test_malformed_sftp_response_marks_the_session_as_broken(make_partner: MakePartner, quirk: Quirk) -> None:
    partner = make_partner(quirk)
    (partner.root / NAME).write_bytes(b"there")
    with partner.session() as session:
        seen = session.inspect(NAME)
        assert seen.found is Found.NO_RESPONSE
        assert session.is_broken
        assert session.inspect(NAME).found is Found.NO_RESPONSE


def test_oversized_sftp_file_handle_is_rejected(make_partner: MakePartner) -> None:
    with make_partner(Quirk.ENDLESS_HANDLE).session() as session:
        created = session.create("t")
    assert isinstance(created, ServerResponse)
    assert created.reply is Reply.NO_RESPONSE


def test_file_check_gives_up_on_an_endless_directory_listing(make_partner: MakePartner) -> None:
    with make_partner(Quirk.ENDLESS_NAMES).with_terms(existence_check=ExistenceCheck.LIST).session() as session:
        assert session.inspect(NAME).found is Found.NO_RESPONSE


def test_sftp_listing_skips_names_that_are_not_utf8(make_partner: MakePartner) -> None:
    partner = make_partner(Quirk.LATIN1_NAMES).with_terms(existence_check=ExistenceCheck.LIST)
    (partner.root / NAME).write_bytes(b"1234567")
    with partner.session() as session:
        assert [session.inspect(name).found for name in (NAME, "contacts-y.csv")] == [Found.PRESENT, Found.ABSENT]


def test_session_stops_waiting_for_a_slow_server_at_the_deadline(make_partner: MakePartner) -> None:
    partner = make_partner(Quirk.SLOW_RESPONSE)
    (partner.root / NAME).write_bytes(b"there")
    with partner.session() as session:
        session.set_deadline(0.5)
        result = session.inspect(NAME)
    assert (result.found, result.text) == (Found.NO_RESPONSE, "the deadline passed")


@pytest.mark.parametrize(
    ("quirk", "kind"), [(Quirk.NO_VERSION, ConnectFailure.NO_RESPONSE), (Quirk.OLD_VERSION, ConnectFailure.SFTP)]
)
def test_failed_sftp_version_negotiation_raises_connect_error(
    make_partner: MakePartner, quirk: Quirk, kind: ConnectFailure
) -> None:
    with pytest.raises(ConnectError) as caught, make_partner(quirk).session():
        pass
    assert caught.value.kind is kind
