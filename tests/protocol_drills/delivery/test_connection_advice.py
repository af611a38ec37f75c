"""On every kind of server, following the connection test's advice ends. If the test passes, a delivery does."""

from collections.abc import Callable
from contextlib import AbstractContextManager
from itertools import product
from pathlib import Path
from typing import Any

import pytest

from exports.transports.remote import retries
from exports.transports.sftp import connection_test, new_files
from exports.transports.sftp.report import SftpReport
from tests.support.sftp import odd_servers
from tests.support.sftp.connecting import run_test
from tests.support.sftp.flaky_server import Behaviour, FlakyFiles, run_flaky_server
from tests.support.sftp.hostile_server import Quirk, run_hostile_server
from tests.support.sftp.partner import DeliveryAttempt, TestPartner
from tests.support.sftp.servers import run_erlang, run_openssh, run_proftpd, run_rclone

Server = Callable[[Path], AbstractContextManager[TestPartner]]

MAX_TESTS = 3


def asyncssh_with(files: type[FlakyFiles]) -> Server:
    return lambda directory: run_flaky_server(directory / "upload", Behaviour(), files)


def openssh_without(requests: str) -> Server:
    return lambda directory: run_openssh(directory, f"ForceCommand internal-sftp -P {requests}")


def proftpd_with(*lines: str) -> Server:
    return lambda directory: run_proftpd(directory, *lines)


SERVERS: dict[str, Server] = {
    "openssh": run_openssh,
    "proftpd": run_proftpd,
    "rclone": run_rclone,
    "rclone-cached": lambda directory: run_rclone(directory, "--vfs-cache-mode", "full"),
    "erlang": run_erlang,
    "asyncssh": asyncssh_with(FlakyFiles),
    "no-stat": openssh_without("stat,lstat"),
    "no-listing": openssh_without("opendir"),
    "only-reading": openssh_without("stat,lstat,opendir"),
    "only-writing": openssh_without("stat,lstat,fstat,opendir,read,rename,posix-rename,remove"),
    "no-reading": openssh_without("read"),
    "no-removing": openssh_without("remove"),
    "no-renaming": proftpd_with("<Limit RNFR RNTO>", "DenyAll", "</Limit>"),
    "only-csv": proftpd_with(r"PathAllowFilter \.csv$"),
    "no-dot-files": proftpd_with(r"PathDenyFilter (^|/)\.[^/]+$"),
    "fails-for-missing": asyncssh_with(odd_servers.FailsForMissing),
    "fails-and-cannot-list": asyncssh_with(odd_servers.FailsAndCannotList),
    "hidden-and-locked": asyncssh_with(odd_servers.HiddenAndRefusesOnce),
    "mailbox": asyncssh_with(odd_servers.Mailbox),
    "hidden-mailbox": asyncssh_with(odd_servers.HiddenMailbox),
    "csv-mailbox": asyncssh_with(odd_servers.CsvMailbox),
    "collects-on-close": asyncssh_with(odd_servers.CollectsOnClose),
    "collects-and-fails": asyncssh_with(odd_servers.CollectsAndFails),
    "collects-on-rename": asyncssh_with(odd_servers.CollectsOnRename),
}
PROOFS: list[dict[str, Any]] = [
    {},
    {"may_read": True},
    {"existence_check": "list"},
    {"existence_check": "not_allowed", "may_read": True},
    {"existence_check": "not_allowed", "accepted_is_delivered": True},
]


@pytest.fixture(autouse=True)
def no_waiting(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(new_files, "MAX_VISIBILITY_DELAY_SECONDS", 0)
    monkeypatch.setattr(retries, "BACKOFF_SECONDS", (0.0, 0.02))


def follow_advice(partner: TestPartner) -> SftpReport:
    """Apply suggestions until there are none, and deliver a file whenever the test passes. Return the last report."""
    for _ in range(MAX_TESTS):
        report = run_test(partner)
        if not report.problem:
            deliver(partner)
        changes = report.suggest_changes(partner.terms)
        if not changes:
            return report
        partner = partner.with_terms(**changes)
    pytest.fail(f"The advice does not end: {changes}")


def deliver(partner: TestPartner) -> None:
    export = DeliveryAttempt(partner.with_terms(deadline_seconds=10))
    export.deliver_completely()
    assert export.recorder.holds == []
    if partner.name == "rclone":  # It may still have the file in its cache.
        assert export.delivered == export.content
        return
    folders = (partner.root, partner.root.with_name(odd_servers.COLLECTED))
    copies = [path for folder in folders for path in folder.glob(f"*{export.key}*")]
    assert [(path.name, path.read_bytes() == export.content) for path in copies] == [(export.file.name, True)]


@pytest.mark.soak_except(
    "openssh", "rclone", "asyncssh", "only-reading", "no-removing", "fails-for-missing", "mailbox", "collects-and-fails"
)
@pytest.mark.parametrize("kind", SERVERS)
def test_advice_leads_to_a_delivery(server_directory: Path, kind: str) -> None:
    with SERVERS[kind](server_directory / f"advice-{kind}") as partner:
        assert follow_advice(partner.with_terms(may_read=True)).problem == ""


@pytest.mark.soak
@pytest.mark.parametrize("kind", SERVERS)
def test_advice_leads_from_any_contract_to_a_delivery(server_directory: Path, kind: str) -> None:
    with SERVERS[kind](server_directory / f"any-advice-{kind}") as partner:
        for publishing, proof in product(["rename", "direct"], PROOFS):
            assert follow_advice(partner.with_terms(publishing=publishing, **proof)).problem == ""


@pytest.mark.soak
@pytest.mark.parametrize("quirk", Quirk)
def test_hostile_server_fails_the_test_or_takes_a_delivery(
    tmp_path: Path, quirk: Quirk, monkeypatch: pytest.MonkeyPatch
) -> None:
    if quirk is Quirk.SLOW_RESPONSE:  # Only the time limit ends this test.
        monkeypatch.setattr(connection_test, "MAX_TEST_SECONDS", 1)
    with run_hostile_server(tmp_path) as make_partner:
        follow_advice(make_partner(quirk))


def test_advice_ends_with_a_question_for_the_partner_if_nothing_can_be_written(tmp_path: Path) -> None:
    with run_openssh(tmp_path, "ForceCommand internal-sftp -R") as partner:
        assert "Ask the partner which names it allows, and whether we may write" in follow_advice(partner).problem


def test_reusable_name_fails_the_test_if_the_server_hides_its_files(tmp_path: Path) -> None:
    with SERVERS["hidden-mailbox"](tmp_path) as partner:
        assert "Add {nnn}" in follow_advice(partner.with_terms(file_name="people.csv")).problem


@pytest.mark.parametrize(
    ("files", "problem", "changes"),
    [
        (odd_servers.FailsForMissing, "whether a file exists (“Failure”)", {"existence_check": "list"}),
        (odd_servers.OnlyCsv, ".part could not be written", {"publishing": "direct", "temporary_name": "{name}.csv"}),
        (odd_servers.Mailbox, "Turn off “Read files back”", {"may_read": False}),
    ],
)
def test_connection_test_fails_with_the_remedy_and_then_keeps_it(
    tmp_path: Path, files: type[FlakyFiles], problem: str, changes: dict[str, Any]
) -> None:
    with asyncssh_with(files)(tmp_path) as running:
        partner = running.with_terms(may_read=True)
        cured = partner.with_terms(**changes)
        before = run_test(partner)
        after = run_test(cured)

    assert problem in before.problem
    assert before.suggest_changes(partner.terms) == changes
    assert (after.problem, after.suggest_changes(cured.terms)) == ("", {})
    assert list(partner.root.iterdir()) == []


@pytest.mark.soak_except("hidden-mailbox-terms1")
@pytest.mark.parametrize(
    ("kind", "terms"),
    [
        ("hidden-mailbox", {}),
        ("hidden-mailbox", {"existence_check": "not_allowed", "may_read": True}),
        ("only-writing", {"accepted_is_delivered": True}),
    ],
)
def test_rejection_file_fails_the_test_if_the_server_hides_it(tmp_path: Path, kind: str, terms: dict[str, Any]) -> None:
    with SERVERS[kind](tmp_path) as partner:
        report = follow_advice(partner.with_terms(rejection_name="{name}.bad", **terms))

        assert "or clear “Rejection file”" in report.problem
        assert follow_advice(partner.with_terms(**terms)).problem == ""


def test_rejection_file_in_another_folder_is_not_taken_to_be_hidden(tmp_path: Path) -> None:
    with SERVERS["only-writing"](tmp_path) as partner:
        assert follow_advice(partner.with_terms(rejection_name="out/{name}", accepted_is_delivered=True)).problem == ""


def test_check_is_suggested_in_place_of_reading_if_a_mailbox_has_rejection_files(tmp_path: Path) -> None:
    with SERVERS["mailbox"](tmp_path) as running:
        partner = running.with_terms(
            rejection_name="{name}.bad", existence_check="not_allowed", may_read=True, accepted_is_delivered=True
        )

        assert run_test(partner).suggest_changes(partner.terms) == {"existence_check": "stat", "may_read": False}
