"""Tests for the two boxes that take the names from a partner's reply."""

import pytest

from exports.admin.exports.partner_message import NEVER_RECEIVED, RECEIVED
from reconciliation.admin.pasted_names import PasteError, read_pasted_files
from reconciliation.proposals import PastedFile

SHA256 = "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"
BOXES = (RECEIVED, NEVER_RECEIVED)
DESCRIBED = {
    "a.csv 64512 bytes": PastedFile("a.csv", size=64_512),
    "a.csv (64,512 bytes)": PastedFile("a.csv", size=64_512),
    "inbox/a.csv:\t1.064.512 Bytes": PastedFile("a.csv", size=1_064_512),
    "a.csv \N{EN DASH} 1 byte": PastedFile("a.csv", size=1),
    "-rw-r--r-- 1 crm crm 81550 Dec 21 06:00 a.csv": PastedFile("a.csv", size=81_550),
    "-rw-r-----. 1 1001  1001      0 Mar  3  2025 a.csv": PastedFile("a.csv", size=0),
    "-rw-r--r--@ 1 pia  staff  12 21 Dec 06:00 inbox/a.csv": PastedFile("a.csv", size=12),
    "-rw-r--r-- 1 crm crm 12 2026-12-21 06:00:01.123456789 +0100 a.csv": PastedFile("a.csv", size=12),
    "-rw-r--r--    ? 0        0              12 Dec 21 06:00 a.csv": PastedFile("a.csv", size=12),
    f"{SHA256}  a.csv": PastedFile("a.csv", sha256=SHA256),
    f"{SHA256.upper()} *./a.csv": PastedFile("a.csv", sha256=SHA256),
}


@pytest.mark.parametrize("heading", BOXES)
@pytest.mark.parametrize(
    "line", ["a.csv", " \u00a0a.csv\t", "/srv/in/a.csv", r"D:\sftp\in\a.csv", "s3://bucket/dt=2026-12-30/a.csv"]
)
def test_line_is_one_name_or_path(heading: str, line: str) -> None:
    assert read_pasted_files(f"{heading.upper()}:\r\n\r\n{line}\r\n", heading, []) == [PastedFile("a.csv")]


@pytest.mark.parametrize("line", DESCRIBED)
def test_only_received_takes_the_output_of_ls_and_sha256sum(line: str) -> None:
    assert read_pasted_files(line, RECEIVED, []) == [DESCRIBED[line]]
    with pytest.raises(PasteError):
        read_pasted_files(line, NEVER_RECEIVED, [])


def test_lines_of_ls_that_name_no_file_are_skipped() -> None:
    assert read_pasted_files("total 4\ndrwxr-xr-x 2 crm crm 4096 Dec 21 06:00 done", RECEIVED, []) == []


@pytest.mark.parametrize("heading", BOXES)
@pytest.mark.parametrize(
    "line",
    [
        "Missing",
        "n/a",
        "none",
        "Not received since 06:00",
        "File,Received at",
        "a.csv,",
        "a.csv;0",
        "a.csv 250",
        "a.csv 64.5 kbytes",
        "a.csv 64512 bytes missing",
        "a.csv\t-",
        "a.csv ✗",
        "✗a.csv",
        "- a.csv",
        "> a.csv",
        "a.csv?",
        "a.csv b.csv",
        "a.csv:failed",
        "failed:a.csv",
        "./rejected:",
        "contacts-5f148d63….csv",
        "a.csv (the one sent at 30 Dec 2026 06:00 UTC)",
        "ls: cannot access 'a.csv': No such file or directory",
        "-rw-r--r-- 1 crm crm 80K Dec 21 06:00 a.csv",
        "-rw-r--r-- 1 crm crm 12 Dec 21 06:00 a.csv (incomplete)",
        f"{SHA256[:32]}  a.csv",
    ],
)
def test_any_other_line_is_refused_and_quoted(heading: str, line: str) -> None:
    with pytest.raises(PasteError, match="tick the rows") as refusal:
        read_pasted_files(f"b.csv\n{line}", heading, ["a.csv", "b.csv"])

    assert f"“{' '.join(line.split())}”" in str(refusal.value)


@pytest.mark.parametrize(("heading", "other"), [BOXES, BOXES[::-1]])
def test_other_heading_reveals_swapped_boxes(heading: str, other: str) -> None:
    with pytest.raises(PasteError, match="the other box's heading"):
        read_pasted_files(f"{other}:\na.csv", heading, ["a.csv"])


def test_our_own_name_needs_no_extension() -> None:
    assert read_pasted_files("CONTACTS_001", RECEIVED, ["CONTACTS_001"]) == [PastedFile("CONTACTS_001")]
