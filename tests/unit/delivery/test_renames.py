"""Which records show that the server refused every rename of a file."""

import pytest

from exports.delivery.evidence import (
    AboutToPublish,
    Evidence,
    FileToPublish,
    Found,
    HistoryLost,
    Published,
    PublishedFile,
    Reply,
    ServerResponse,
    StatResult,
    decode,
)
from exports.delivery.renames import is_rename_refused
from exports.transports.sftp.client.packets import NO_SUCH_FILE

NAME = "a.csv"
HIDDEN = StatResult(found=Found.HIDDEN)


def intent(temporary: str = ".a.part", name: str = NAME, *, directly: bool = False) -> AboutToPublish:
    return AboutToPublish(files=(FileToPublish(temporary=temporary, final=name, before=HIDDEN),), directly=directly)


def result(reply: Reply = Reply.REFUSED, code: int = 4, temporary: Found = Found.HIDDEN, name: str = NAME) -> Published:
    response = ServerResponse(reply=reply, code=code)
    file = PublishedFile(final=name, response=response, after=HIDDEN, temporary=StatResult(found=temporary))
    return Published(files=(file,))


REFUSED: dict[str, list[Evidence]] = {
    "once": [intent(), result()],
    "twice": [intent(), result(temporary=Found.PRESENT), intent(), result()],
    "and the name was taken before the next try": [intent(), result(), result(Reply.NOT_SENT)],
}
NOT_REFUSED: dict[str, list[Evidence]] = {
    "no try": [],
    "a retry was accepted": [intent(), result(), intent(), result(Reply.ACCEPTED)],
    "a retry has no record": [intent(), result(), intent()],
    "the first response was lost": [intent(), result(Reply.NO_RESPONSE), intent(), result()],
    "no such file": [intent(), result(code=NO_SUCH_FILE)],
    "the temporary file vanished": [intent(), result(temporary=Found.ABSENT)],
    "a direct write": [intent(directly=True), result()],
    "a bucket": [intent(temporary=""), result(code=412)],
    "only the control file": [intent(), result(Reply.ACCEPTED), intent(name="a.fin"), result(name="a.fin")],
    "a restore": [intent(), result(), HistoryLost()],
    "retention": [decode(None), intent(), result()],
}


@pytest.mark.parametrize("case", REFUSED)
def test_rename_is_refused(case: str) -> None:
    assert is_rename_refused(REFUSED[case], NAME)


@pytest.mark.parametrize("case", NOT_REFUSED)
def test_rename_is_not_known_to_be_refused(case: str) -> None:
    assert not is_rename_refused(NOT_REFUSED[case], NAME)
