"""A virus scanner that locks each new file for half a second troubles nobody."""

import shutil
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import asyncssh
import pytest

from exports.delivery.control_files import list_files
from exports.delivery.facts import Case
from exports.support.stop_signal import StopSignal
from exports.transports.sftp import connections, notices
from exports.transports.sftp.control_files import deliver_missing_files
from exports.transports.sftp.preflight import check_uploads
from tests.support.sftp.connecting import get_advice
from tests.support.sftp.flaky_server import Behaviour, FlakyFiles, run_flaky_server
from tests.support.sftp.odd_servers import Scanned, ScannedAndOverwrites, ScannedExclusively
from tests.support.sftp.partner import DeliveryAttempt, TestPartner


@pytest.fixture(params=[Scanned, ScannedExclusively])
def partner(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[TestPartner]:
    with run_flaky_server(tmp_path, Behaviour(), request.param) as running:
        yield running.with_terms(may_read=True)


@pytest.mark.soak_except("Scanned-direct", "ScannedExclusively-rename")
@pytest.mark.parametrize("publishing", ["rename", "direct"])
def test_connection_test_passes_and_so_does_a_delivery(partner: TestPartner, publishing: str) -> None:
    report, changes = get_advice(partner, publishing=publishing)

    assert (report.problem, changes) == ("", {})
    assert [step.text for step in report.steps if not step.passed] == []
    assert partner.read_folder() == {}

    export = DeliveryAttempt(partner.with_terms(publishing=publishing))
    export.deliver_completely()

    assert partner.read_folder() == {export.file.name: export.content}
    assert export.recorder.holds == []


@pytest.mark.soak_except("rename")
@pytest.mark.parametrize("publishing", ["rename", "direct"])
def test_lock_does_not_hide_that_the_server_overwrites(tmp_path: Path, publishing: str) -> None:
    with run_flaky_server(tmp_path, Behaviour(), ScannedAndOverwrites) as partner:
        report, _ = get_advice(partner, publishing=publishing)

    assert report.refuses_taken_names is False


@pytest.mark.soak_except("Scanned")
def test_notice_arrives(partner: TestPartner, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(notices, "open_session", lambda terms: connections.connect(terms, partner.secret))

    with notices.open_folder(partner.terms, "/") as put:
        put("notice.json", b"{}")

    assert partner.read_folder() == {"notice.json": b"{}"}


def test_repeated_notice_does_not_wait_for_the_partner_to_collect_the_first(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def collect_before_a_retry(request: str, _files: FlakyFiles) -> None:
        if request == "rename" and behaviour.requests.count("rename") == 3:
            (tmp_path / "notice.json").unlink()

    behaviour = Behaviour(before=collect_before_a_retry)
    with run_flaky_server(tmp_path, behaviour) as partner:
        monkeypatch.setattr(notices, "open_session", lambda terms: connections.connect(terms, partner.secret))
        for _ in range(2):
            with notices.open_folder(partner.terms, "/") as put:
                put("notice.json", b"{}")

    assert behaviour.published == {"notice.json": 1}


@pytest.mark.soak_except("Scanned")
def test_check_of_a_held_partner_leaves_no_file(partner: TestPartner) -> None:
    with partner.session() as session:
        check_uploads(session, partner.terms)

    assert partner.read_folder() == {}


def deliver_with_late_control_file(partner: TestPartner) -> str:
    """Return the name of the data file."""
    export = DeliveryAttempt(partner)
    with closing(export.plan()) as delivery:
        delivery.prepare(StopSignal())
        delivery.run()
    assert delivery.last_evidence is not None
    partner = partner.with_terms(control_files=[{"suffix": ".ready"}])
    proof = partner.contract.proof
    evidence = (*export.recorder.evidence, delivery.last_evidence)
    case = Case(terms=proof, files=list_files(proof, export.file), evidence=evidence)

    with partner.session() as session:
        list(deliver_missing_files(session, partner.terms, case, export.attempt_id, lambda _: True))
    return export.file.name


@pytest.mark.soak_except("Scanned")
def test_missing_control_file_arrives(partner: TestPartner) -> None:
    name = deliver_with_late_control_file(partner)

    assert sorted(partner.read_folder()) == [name, f"{name}.ready"]


class CopiesAndCannotDelete(FlakyFiles):
    """A gateway to an object store, where a rename is a copy and a deletion. The control file's deletion fails."""

    async def rename(self, oldpath: bytes, newpath: bytes) -> None:
        if newpath.endswith(b".ready"):
            self._publish(newpath, lambda: shutil.copyfile(self.map_path(oldpath), self.map_path(newpath)))
            raise asyncssh.SFTPFailure("Failure")
        await super().rename(oldpath, newpath)


def test_refused_rename_that_took_effect_is_not_repeated(tmp_path: Path) -> None:
    behaviour = Behaviour()
    with run_flaky_server(tmp_path, behaviour, CopiesAndCannotDelete) as partner:
        name = deliver_with_late_control_file(partner)

    assert behaviour.published == {name: 1, f"{name}.ready": 1}
