"""Deliveries to servers that nobody here wrote."""

import re
import subprocess
from pathlib import Path

import pytest

from exports.contracts.delivery import ControlContent
from exports.delivery import temporary_files
from exports.delivery.verdicts.evidence import Reply
from exports.delivery.verdicts.proof_rules import Conclusion
from tests.support.sftp.partner import Export, TestPartner
from tests.support.sftp.servers import require_program, run_openssh, run_proftpd

MOST_REQUESTS = 10
"""Of one delivery over a kept connection, without reading the file back. Each costs a far partner a round trip."""
OVERWRITE_WITH_MARKER = {
    "file_name": "people.csv",
    "if_name_taken": "overwrite",
    "overwrite_agreement": "Ticket 7",
    "may_read": True,
    "control_files": [{"suffix": ".ready"}],
}


def test_a_file_arrives_and_nothing_else_is_left(partner: TestPartner) -> None:
    export = Export(partner)
    export.deliver_completely()
    assert export.delivered == export.content
    assert not [name for name in partner.names() if name.endswith(".part")]


def test_control_files_follow_the_data(partner: TestPartner) -> None:
    controls = [{"suffix": ".sha256", "content": ControlContent.CHECKSUM}, {"suffix": ".ready"}]
    export = Export(partner.agree(control_files=controls))
    export.deliver_completely()
    assert partner.read(export.file.name + ".sha256") == f"{export.file.sha256}  {export.file.name}\n".encode()
    assert partner.read(export.file.name + ".ready") == b""


@pytest.mark.parametrize("may_read", [False, True])
def test_a_taken_name_survives(partner: TestPartner, *, may_read: bool) -> None:
    export = Export(partner.agree(may_read=may_read))
    partner.put(export.file.name, b"another's")
    assert export.deliver().conclusion is Conclusion.FINAL_NAME_OCCUPIED
    assert export.delivered == b"another's"
    assert export.file.name in partner.names()
    assert not [name for name in partner.names() if name.endswith(".part")]


def test_a_replacement_finds_the_originals_delivery(partner: TestPartner) -> None:
    original = Export(partner.agree(may_read=True))
    original.deliver_completely()
    assert original.replace().deliver().conclusion is Conclusion.ORIGINAL_DELIVERED
    assert original.delivered == original.content


def test_a_file_is_replaced_by_agreement(partner: TestPartner) -> None:
    original = Export(partner.agree(may_read=True))
    partner.put(original.file.name, b"damaged")
    replacement = original.replace(may_overwrite=True)
    replacement.deliver_completely()
    assert original.delivered == replacement.content


def test_an_overwrite_that_nobody_may_read_back_stays_unknown(partner: TestPartner) -> None:
    original = Export(partner)
    partner.put(original.file.name, b"damaged")
    assert original.replace(may_overwrite=True).deliver().conclusion is Conclusion.OUTCOME_UNKNOWN


def test_a_delivery_asks_its_partner_few_questions(open_path: Path) -> None:
    """Counts them in the log of OpenSSH's own server. The greeting of a new connection has no number there."""
    log = open_path / "requests.log"
    logging = f"ForceCommand /usr/lib/openssh/sftp-server -e -l DEBUG3 2>>{log}"
    with run_openssh(open_path / "counting", logging) as partner:
        Export(partner, content=b"contact" * 4_000).deliver_completely()
    requests = dict(re.findall(r"request (\d+): (?!sent)(\S+)", log.read_text()))
    assert "rename" in requests.values()
    assert len(requests) <= MOST_REQUESTS, requests


def test_a_file_that_cannot_be_written_is_not_left_open(open_path: Path) -> None:
    """It was opened for reading already, and would keep its space though its name is removed."""
    log = open_path / "requests.log"
    logging = f"ForceCommand /usr/lib/openssh/sftp-server -e -l DEBUG3 -P write 2>>{log}"
    with run_openssh(open_path / "refusing", logging) as partner:
        export = Export(partner.agree(may_read=True))
        assert export.deliver_until_held().conclusion is Conclusion.NOT_DELIVERED
    handles = re.findall(r"request \d+: (open|close)\b", log.read_text())
    assert handles.count("open") == handles.count("close") >= len(["to write", "to read"])


def test_a_file_over_proftpds_quota_is_never_completed(open_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The server answers OK to every write and to the close, and deletes the file."""
    monkeypatch.setattr(temporary_files, "MAX_VISIBILITY_DELAY_SECONDS", 0.5)
    limits, used = open_path / "limits", open_path / "used"
    quota = "--name=partner --quota-type=user --limit-type=hard --units=byte --bytes-upload=50000"
    for arguments in (
        f"--create-table --type=limit --table-path={limits}",
        f"--add-record --type=limit --table-path={limits} {quota}",
        f"--create-table --type=tally --table-path={used}",
    ):
        subprocess.run([require_program("ftpquota"), *arguments.split()], check=True, timeout=20)
    configuration = ("QuotaEngine on", f"QuotaLimitTable file:{limits}", f"QuotaTallyTable file:{used}")
    modules = ("mod_quotatab.c", "mod_quotatab_file.c")
    with run_proftpd(open_path / "quota", *configuration, modules=modules) as partner:
        Export(partner, content=b"short").deliver_completely()
        export = Export(partner)
        assert export.deliver_until_held().conclusion is Conclusion.NOT_DELIVERED
        assert "Our quota may be exceeded" in export.recorder.holds[0][1]
        assert export.file.name not in partner.names()


def test_overwrite_replaces_marker_and_leaves_no_trash_folder(partner: TestPartner) -> None:
    partner.put("people.csv.ready", b"old")

    Export(partner.agree(**OVERWRITE_WITH_MARKER), may_overwrite=True).deliver_completely()

    assert partner.read("people.csv.ready") == b""
    assert list(partner.root.glob(".trash.*")) == []


def test_move_fails_after_another_session_removes_the_trash_folder(partner: TestPartner) -> None:
    partner.put("later.ready", b"later")
    with partner.session() as frozen, partner.session() as later:
        assert later.remove_trash("missing", "").reply is Reply.ACCEPTED
        assert frozen.create_trash("trash", "").reply is Reply.ACCEPTED
        assert later.remove_trash("trash", "").reply is Reply.ACCEPTED
        assert frozen.move_to_trash("later.ready", "trash", "").reply is Reply.REFUSED
    assert partner.read("later.ready") == b"later"


def test_overwrite_with_marker_holds_partner_that_forbids_mkdir(tmp_path: Path) -> None:
    with run_openssh(tmp_path, "ForceCommand internal-sftp -P mkdir") as partner:
        partner.put("people.csv.ready", b"old")
        export = Export(partner.agree(**OVERWRITE_WITH_MARKER), may_overwrite=True)
        assert export.deliver_until_held().conclusion is Conclusion.NOT_DELIVERED
        assert partner.names() == ["people.csv.ready"]
    assert "allow creating folders" in export.recorder.holds[0][1]
