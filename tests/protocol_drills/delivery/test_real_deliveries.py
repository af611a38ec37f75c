"""Deliveries to third-party SFTP servers."""

import re
import subprocess
from pathlib import Path

import pytest

from exports.contracts.delivery import ControlContent
from exports.delivery.proof_rules import Conclusion
from exports.support import failpoints
from exports.transports.sftp import new_files
from tests.support.dependencies import require_program
from tests.support.sftp.partner import DeliveryAttempt, TestPartner
from tests.support.sftp.servers import run_openssh, run_proftpd

MAX_REQUESTS = 10
"""The maximum number of SFTP requests for a delivery that does not download the file to verify it."""


@pytest.mark.soak_except("openssh", "rclone-cached")
def test_delivery_leaves_no_temporary_files(partner: TestPartner) -> None:
    export = DeliveryAttempt(partner)
    export.deliver_completely()
    assert export.delivered == export.content
    assert not [name for name in partner.names() if name.endswith(".part")]


@pytest.mark.soak_except("openssh", "rclone-cached")
def test_control_files_are_delivered_with_the_data_file(partner: TestPartner) -> None:
    controls = [{"suffix": ".sha256", "content": ControlContent.CHECKSUM}, {"suffix": ".ready"}]
    export = DeliveryAttempt(partner.with_terms(control_files=controls))
    export.deliver_completely()
    assert partner.read(export.file.name + ".sha256") == f"{export.file.sha256}  {export.file.name}\n".encode()
    assert partner.read(export.file.name + ".ready") == b""


@pytest.mark.soak_except("openssh-False", "proftpd-True", "rclone-cached-True")
@pytest.mark.parametrize("may_read", [False, True])
def test_existing_file_is_not_overwritten(partner: TestPartner, *, may_read: bool) -> None:
    export = DeliveryAttempt(partner.with_terms(may_read=may_read))
    partner.put(export.file.name, b"unrelated")
    assert export.deliver().conclusion is Conclusion.FINAL_NAME_OCCUPIED
    assert export.delivered == b"unrelated"
    assert export.file.name in partner.names()
    assert not [name for name in partner.names() if name.endswith(".part")]


@pytest.mark.soak_except("openssh", "rclone-cached")
def test_replacement_detects_that_the_original_was_delivered(partner: TestPartner) -> None:
    original = DeliveryAttempt(partner.with_terms(may_read=True))
    original.deliver_completely()
    assert original.replace().deliver().conclusion is Conclusion.ORIGINAL_DELIVERED
    assert original.delivered == original.content


@pytest.mark.soak_except("openssh", "rclone-cached")
def test_replacement_overwrites_the_existing_file_if_the_partner_has_agreed(partner: TestPartner) -> None:
    original = DeliveryAttempt(partner.with_terms(may_read=True))
    partner.put(original.file.name, b"x" * len(original.content))  # The size cannot show the change.
    replacement = original.replace(may_overwrite=True)
    replacement.deliver_completely()
    assert original.delivered == replacement.content


def test_outcome_is_unknown_if_an_overwrite_cannot_be_verified(partner: TestPartner) -> None:
    original = DeliveryAttempt(partner)
    partner.put(original.file.name, b"x" * len(original.content))  # The size cannot show the change.
    assert original.replace(may_overwrite=True).deliver().conclusion is Conclusion.OUTCOME_UNKNOWN


def test_delivery_does_not_exceed_the_maximum_number_of_sftp_requests(server_directory: Path) -> None:
    """The SFTP requests are counted in OpenSSH's debug log. The version negotiation is not counted."""
    log = server_directory / "requests.log"
    logging = f"ForceCommand /usr/lib/openssh/sftp-server -e -l DEBUG3 2>>{log}"
    with run_openssh(server_directory / "counting", logging) as partner:
        DeliveryAttempt(partner, content=b"contact" * 4_000).deliver_completely()
    requests = dict(re.findall(r"request (\d+): (?!sent)(\S+)", log.read_text()))
    assert "rename" in requests.values()
    assert len(requests) <= MAX_REQUESTS, requests


def test_failed_upload_closes_all_handles(server_directory: Path) -> None:
    """After a failed upload, the client must close its file handles so that the server can free the disk space.

    A deleted file keeps using disk space while any handle to it is open.
    """
    log = server_directory / "requests.log"
    logging = f"ForceCommand /usr/lib/openssh/sftp-server -e -l DEBUG3 -P write 2>>{log}"
    with run_openssh(server_directory / "refusing", logging) as partner:
        export = DeliveryAttempt(partner.with_terms(may_read=True))
        assert export.deliver_until_held().conclusion is Conclusion.NOT_DELIVERED
    handles = re.findall(r"request \d+: (open|close)\b", log.read_text())
    assert handles.count("open") == handles.count("close") >= len(["to write", "to read"])


def test_file_is_not_delivered_if_it_exceeds_the_proftpd_quota(
    server_directory: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """ProFTPD reports success for every write and close request, but then deletes a file that exceeds the quota."""
    monkeypatch.setattr(new_files, "MAX_VISIBILITY_DELAY_SECONDS", 0.5)
    limits = server_directory / "limits"
    used = server_directory / "used"
    quota = "--name=partner --quota-type=user --limit-type=hard --units=byte --bytes-upload=50000"
    for arguments in (
        f"--create-table --type=limit --table-path={limits}",
        f"--add-record --type=limit --table-path={limits} {quota}",
        f"--create-table --type=tally --table-path={used}",
    ):
        subprocess.run([require_program("ftpquota"), *arguments.split()], check=True, timeout=20)
    configuration = ("QuotaEngine on", f"QuotaLimitTable file:{limits}", f"QuotaTallyTable file:{used}")
    modules = ("mod_quotatab.c", "mod_quotatab_file.c")
    with run_proftpd(server_directory / "quota", *configuration, modules=modules) as partner:
        DeliveryAttempt(partner, content=b"short").deliver_completely()
        export = DeliveryAttempt(partner)
        assert export.deliver_until_held().conclusion is Conclusion.NOT_DELIVERED
        assert "Our quota may be exceeded" in export.recorder.holds[0][1]
        assert export.file.name not in partner.names()


@pytest.mark.parametrize("immediate_pickup", [False, True])
def test_file_that_appears_just_before_the_rename_is_not_overwritten(tmp_path: Path, *, immediate_pickup: bool) -> None:
    with run_openssh(tmp_path) as partner:
        export = DeliveryAttempt(partner.with_terms(immediate_pickup=immediate_pickup))
        same_size = b"x" * len(export.content)
        failpoints.arm("delivery.before_publish", lambda: partner.put(export.file.name, same_size))
        try:
            verdict = export.deliver()
        finally:
            failpoints.disarm("delivery.before_publish")

        assert (verdict.conclusion, export.delivered) == (Conclusion.OUTCOME_UNKNOWN, same_size)
