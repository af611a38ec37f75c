"""A virus scanner that locks each new file for half a second troubles nobody."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from exports.delivery.control_files import list_files
from exports.delivery.facts import Case
from exports.support.stop_signal import StopSignal
from exports.transports.sftp import connections, notices
from exports.transports.sftp.control_files import deliver_missing_files
from exports.transports.sftp.preflight import accepts_files
from tests.support.sftp.connecting import get_advice
from tests.support.sftp.flaky_server import Behaviour, run_flaky_server
from tests.support.sftp.odd_servers import Scanned, ScannedAndOverwrites, ScannedExclusively
from tests.support.sftp.partner import DeliveryAttempt, TestPartner


@pytest.fixture(params=[Scanned, ScannedExclusively])
def partner(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[TestPartner]:
    with run_flaky_server(tmp_path, Behaviour(), request.param) as running:
        yield running.with_terms(may_read=True)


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


@pytest.mark.parametrize("publishing", ["rename", "direct"])
def test_lock_does_not_hide_that_the_server_overwrites(tmp_path: Path, publishing: str) -> None:
    with run_flaky_server(tmp_path, Behaviour(), ScannedAndOverwrites) as partner:
        report, _ = get_advice(partner, publishing=publishing)

    assert report.refuses_taken_names is False


def test_notice_arrives(partner: TestPartner, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(notices, "open_session", lambda terms: connections.connect(terms, partner.secret))

    notices.put_notice(partner.terms, "/", "notice.json", b"{}")

    assert partner.read_folder() == {"notice.json": b"{}"}


def test_check_of_a_held_partner_leaves_no_file(partner: TestPartner) -> None:
    with partner.session() as session:
        assert accepts_files(session, partner.terms)

    assert partner.read_folder() == {}


def test_missing_control_file_arrives(partner: TestPartner) -> None:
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

    assert sorted(partner.read_folder()) == [export.file.name, f"{export.file.name}.ready"]
