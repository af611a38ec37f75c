"""The stored password answers one prompt, and the hold quotes the next."""

from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Any

import asyncssh
import pytest

from config.dev.partner import PartnerAccount
from exports.models import Hold
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, RecipientFactory
from tests.support.sftp.flaky_server import PASSWORD, Behaviour, PasswordServer, run_flaky_server
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

Prompts = list[tuple[str, bool]]
"""The questions of one round, each with whether its answer is echoed."""

ASK_PASSWORD: Prompts = [("Password: ", False)]
EXPIRED = "You are required to change your password immediately (password expired).\nCurrent password: "


class PromptingServer(asyncssh.SSHServer):
    """Asks its rounds of questions, whatever the answers, which it appends to `typed`."""

    def __init__(self, rounds: list[Prompts], typed: list[str], *, accepts: bool) -> None:
        self._challenges = iter([*(("", "", "", prompts) for prompts in rounds), accepts])
        self._typed = typed

    def kbdint_auth_supported(self) -> bool:
        return True

    def get_kbdint_challenge(self, *_: str, **__: str) -> Any:
        return next(self._challenges)

    def validate_kbdint_response(self, username: str, responses: Sequence[str]) -> Any:
        del username
        self._typed.extend(responses)
        return next(self._challenges)


class ExpiredPasswordServer(PasswordServer):
    def validate_password(self, username: str, password: str) -> bool:
        del username, password
        raise asyncssh.PasswordChangeRequired("New password:")


def export_to(login: Callable[[], asyncssh.SSHServer], folder: Path, worker: LocalWorker) -> None:
    with run_flaky_server(folder, Behaviour(), login=login) as server:
        terms = server.terms
        account = PartnerAccount(terms.host, terms.port, terms.host_keys[0], terms.user, PASSWORD, "", folder)
        recipient = RecipientFactory.create(account=account)
        worker.run(ExportFactory.create(destination=recipient.destination))


@pytest.mark.soak_except("new password", "wrong password")
@pytest.mark.parametrize(
    ("rounds", "expected", "quoted"),
    [
        (
            [ASK_PASSWORD, [("New password: ", False)], [("Retype new password: ", False)]],
            [PASSWORD],
            "“New password:”",
        ),
        ([ASK_PASSWORD, [(EXPIRED, False)]], [PASSWORD], "(password expired). Current password:”"),
        ([ASK_PASSWORD, [], [("Verification code: ", False)]], [PASSWORD], "“Verification code:”"),
        ([ASK_PASSWORD, [("Passcode or option (1-3): ", True)]], [PASSWORD, ""], "“Passcode or option (1-3):”"),
        ([[*ASK_PASSWORD, ("Token: ", False)]], [], "“Token:”"),
        ([ASK_PASSWORD], [PASSWORD], "refused the user name anybody or the password"),
    ],
    ids=["new password", "expired in PAM", "code", "echoed code", "both at once", "wrong password"],
)
def test_hold_says_what_the_server_asked_after_the_password(
    tmp_path: Path, local_worker: LocalWorker, rounds: list[Prompts], expected: list[str], quoted: str
) -> None:
    typed: list[str] = []

    export_to(partial(PromptingServer, rounds, typed, accepts=False), tmp_path / "in", local_worker)

    assert typed == expected
    assert quoted in Hold.objects.get().reason


def test_messages_around_the_password_do_not_stop_a_delivery(tmp_path: Path, local_worker: LocalWorker) -> None:
    rounds = [[], ASK_PASSWORD, [("Press Enter to continue", True)], []]

    export_to(partial(PromptingServer, rounds, [], accepts=True), tmp_path / "in", local_worker)

    assert len(list((tmp_path / "in").glob("*.csv"))) == 1


def test_request_to_change_the_password_is_not_taken_for_an_outage(tmp_path: Path, local_worker: LocalWorker) -> None:
    export_to(ExpiredPasswordServer, tmp_path / "in", local_worker)

    assert "the server asks for a new password" in Hold.objects.get().reason
