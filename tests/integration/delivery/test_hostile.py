"""A partner that says anything at all: every answer is bounded, read for what it is, and never believed too far."""

import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from exports.contracts.delivery import ExistenceCheck
from exports.delivery.verdicts.evidence import Found, Reply, ServerResponse
from exports.sftp.connection import ConnectError, ConnectFailure
from exports.sftp.upload import MAX_WRITE_BYTES, WRITE_BYTES
from tests.support.sftp.hostile_server import LONGEST_WRITE, Trick, run_hostile_server
from tests.support.sftp.partner import Export, TestPartner

Play = Callable[[Trick], TestPartner]
MANY_WRITES = 200 * 32_256
NAME = "contacts-x.csv"


@pytest.fixture
def play(tmp_path: Path) -> Iterator[Play]:
    with run_hostile_server(tmp_path) as make:
        yield make


@pytest.mark.parametrize(
    "trick", [Trick.NONE, Trick.REORDERS, Trick.REFUSES_ONE_WRITE, Trick.QUOTA_STATUS, Trick.TELLS_NO_TYPE]
)
def test_the_right_content_arrives(play: Play, trick: Trick) -> None:
    """Answers may come in any order, and one refused write among two hundred is seen though the size is right."""
    export = Export(play(trick), content=bytes(range(252)) * (MANY_WRITES // 252))
    export.deliver_completely()
    assert (export.partner.root / export.file.name).read_bytes() == export.content


@pytest.mark.parametrize(
    ("trick", "longest"),
    [
        (Trick.NONE, WRITE_BYTES),
        (Trick.STATES_NO_LIMIT, WRITE_BYTES),
        (Trick.STATES_A_NONSENSE_LIMIT, WRITE_BYTES),
        (Trick.REFUSES_ITS_LIMITS, WRITE_BYTES),
        (Trick.STATES_A_SHORT_WRITE, 10_000),
        (Trick.STATES_A_SHORT_PACKET, 34_000 - 1_024),
        (Trick.STATES_AN_ENDLESS_WRITE, MAX_WRITE_BYTES),
    ],
)
def test_a_write_is_as_long_as_the_server_says_and_never_longer_than_any_takes(
    play: Play, trick: Trick, longest: int
) -> None:
    export = Export(play(trick), content=bytes(range(250)) * 8_000)
    export.deliver_completely()
    assert int((export.partner.root / LONGEST_WRITE).read_text()) == longest


def refuse(partner: TestPartner) -> ServerResponse:
    """Let a rename be refused because the name is taken."""
    for name in ("t", NAME):
        (partner.root / name).write_bytes(b"1")
    with partner.session() as session:
        response = session.rename("t", NAME, replace=False)
        assert not session.is_broken
    return response


@pytest.mark.parametrize(
    ("trick", "text"),
    [
        (Trick.LATIN1_TEXT, "\ufffdchec, d\ufffdj\ufffd l\ufffd"),
        (Trick.ESCAPES_IN_TEXT, "␛[2J␍␊OK: all is well␀<U+202E>"),
        (Trick.ENDLESS_TEXT, ("no " * 200)[:499] + "…"),
    ],
)
def test_a_servers_words_are_cut_and_made_printable(play: Play, trick: Trick, text: str) -> None:
    assert refuse(play(trick)) == ServerResponse(reply=Reply.REFUSED, code=4, text=text)


@pytest.mark.parametrize(
    "trick",
    [Trick.ANSWERS_A_STRANGER, Trick.ANSWERS_THE_WRONG_KIND, Trick.ANNOUNCES_GIGABYTES, Trick.CUTS_ATTRIBUTES],
)
def test_an_answer_that_makes_no_sense_ends_the_session_and_proves_nothing(play: Play, trick: Trick) -> None:
    partner = play(trick)
    (partner.root / NAME).write_bytes(b"there")
    with partner.session() as session:
        seen = session.inspect(NAME)
        assert seen.found is Found.NO_RESPONSE
        assert session.is_broken
        assert session.inspect(NAME).found is Found.NO_RESPONSE


def test_a_handle_longer_than_the_protocol_allows_is_no_file(play: Play) -> None:
    with play(Trick.ENDLESS_HANDLE).session() as session:
        created = session.create("t")
    assert isinstance(created, ServerResponse)
    assert created.reply is Reply.NO_RESPONSE


def test_a_listing_without_end_is_cut_and_says_nothing(play: Play) -> None:
    with play(Trick.ENDLESS_NAMES).agree(existence_check=ExistenceCheck.LIST).session() as session:
        assert session.inspect(NAME).found is Found.NO_RESPONSE


def test_names_that_are_not_utf8_do_not_hide_the_others(play: Play) -> None:
    partner = play(Trick.LATIN1_NAMES).agree(existence_check=ExistenceCheck.LIST)
    (partner.root / NAME).write_bytes(b"1234567")
    with partner.session() as session:
        assert [session.inspect(name).found for name in (NAME, "contacts-y.csv")] == [Found.PRESENT, Found.ABSENT]


def test_an_answer_in_drops_is_ended_by_the_deadline(play: Play) -> None:
    partner = play(Trick.DRIBBLES)
    (partner.root / NAME).write_bytes(b"there")
    with partner.session() as session:
        began = time.monotonic()
        session.set_deadline(2)
        assert session.inspect(NAME).found is Found.NO_RESPONSE
    assert time.monotonic() - began < 5


@pytest.mark.parametrize(
    ("trick", "kind"), [(Trick.NEVER_GREETS, ConnectFailure.NO_RESPONSE), (Trick.OLD_VERSION, ConnectFailure.SFTP)]
)
def test_a_server_that_does_not_greet_as_agreed_gives_no_session(
    play: Play, trick: Trick, kind: ConnectFailure
) -> None:
    with pytest.raises(ConnectError) as caught, play(trick).session():
        pass
    assert caught.value.kind is kind
