"""Tests for parsing the list of files that a partner has received."""

import pytest

from reconciliation.partner_list import ListedFile, PartnerListError, read_partner_list

HASH = "ab" * 32


@pytest.mark.parametrize(
    ("content", "expected"),
    [
        (b"a.csv\nother.csv\n", ListedFile()),
        (f"{HASH}  /in/a.csv\n".encode(), ListedFile(sha256=HASH)),
        (b"-rw-r--r-- 1 crm crm 120 Dec 21 10:00 a.csv\r\n", ListedFile(120)),
        (f"File;Size;SHA256\n/in/a.csv;1.200;{HASH.upper()}\n".encode(), ListedFile(1200, HASH)),
        ('"Name","Größe"\n"C:\\in\\a.csv","12"\n'.encode("latin-1"), ListedFile(12)),
        ("name\tbytes\na.csv\t7\n".encode("utf-16"), ListedFile(7)),
        (b"name,size\na.csv\n", ListedFile()),
        (b"\nPath, File-Name, Size (bytes)\n/in, a.csv, 0\n", ListedFile(0)),
        (b"a.csv\na.csv\n", ListedFile()),
        (b"a.csv    a.csv.fin    other.csv\n", ListedFile()),
        (b"-rw-r--r--    ? 1001     1001          120 Dec 21  2025 /in/a.csv", ListedFile(120)),
        (b"-rw-r--r--. 1 crm crm 120 2026-12-21 10:00:00.000000000 +0100 a.csv", ListedFile(120)),
    ],
)
def test_parser_reads_partner_file_lists_in_common_formats(content: bytes, expected: ListedFile) -> None:
    assert read_partner_list(content, ["a.csv", "b.csv"]).files == {"a.csv": {expected}}


@pytest.mark.parametrize(
    ("start", "lines", "words"),
    [
        (b"", 100_001, "more than 100,000 lines"),
        (b"Not received:\n", 1, "what “Not received:” means"),
        (b"These didn't arrive\n", 1, "Keep only the names"),
        (b"Missing\n", 1, "what “Missing” means"),
        (b"**Not received (1):**\n", 1, "Keep only the names"),
        (b"name\nb.csv\nNot received\n", 1, "what “Not received” means"),
        (b"name,received\nb.csv,no\n", 1, "what “no” means"),
        (b"name,status\nb.csv,failed\n", 1, "status column"),
        (b"PK\x03\x04\x14\x00", 1, "not a text file"),
        (b'name,"', 3, "a quotation mark left open"),
        (b'name\na.csv\n"b.csv\n', 3, "a quotation mark left open"),
    ],
)
def test_parser_rejects_oversized_or_malformed_file_lists(start: bytes, lines: int, words: str) -> None:
    with pytest.raises(PartnerListError, match=words):
        read_partner_list(start + b"a.csv\n" * lines, ["a.csv"])


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"name,size\na.csv,1.2 KB", "not a number of bytes"),
        (b"name,size\na.csv," + b"9" * 5_000, "not a number of bytes"),
        (b"name,size (KB)\na.csv,0", "size column was not recognized"),
        (b"name,checksum\na.csv,d41d8cd9", "not a SHA-256 hash"),
    ],
    ids=["unit", "too long", "unit in header", "other hash"],
)
def test_parser_rejects_an_invalid_size_or_hash(content: bytes, message: str) -> None:
    with pytest.raises(PartnerListError, match=message):
        read_partner_list(content, ["a.csv"])


@pytest.mark.parametrize(
    "text",
    [
        "'a.csv'",
        "a.csv.part",
        "A.CSV",
        "> a.csv",
        "a.csv did not arrive",
        "a.csv,0",
        "name,note\nb.csv,instead of a.csv",
        "-rw-r--r-- 1 crm crm 120 Dec 21 10:00 copy of a.csv",
        'Dec 21 10:00:01 sftp internal-sftp[812]: lstat name "/in/a.csv"',
    ],
)
def test_name_inside_other_text_is_neither_an_entry_nor_an_omission(text: str) -> None:
    listing = read_partner_list(text.encode(), ["a.csv"])

    assert (listing.files, listing.mentions("a.csv")) == ({}, True)


def test_name_is_not_mentioned_by_one_with_a_longer_number() -> None:
    assert not read_partner_list(b"mailing-12.csv", ["mailing-1.csv"]).mentions("mailing-1")


@pytest.mark.parametrize(
    ("text", "is_folder"),
    [
        ("total 0", True),
        ("-rw-r--r--+ 1 crm crm 120 Dec 21 10:00 other.csv", True),
        ("> drwxr-xr-x  2 crm crm 4096 Dec 21 10:00 done", True),
        (">-rw-r--r-- 1 crm crm 120 Dec 21 10:00 a.csv", True),
        ("Name\tSize\tRights\na.csv\t120\trw-r--r--", True),
        ("12/21/2026  10:00 AM             1,234 a.csv", True),
        ("sftp> ls\na.csv", True),
        (f"{HASH} *a.csv", True),
        ("2026-12-21 10:00:01        120 a.csv", True),
        (" Directory of C:\\in\n\n21/12/2026  10:00               120 a.csv", True),
        ("----------\na.csv\n/in/b.csv", False),
        (f"name,size,sha256\na.csv,120,{HASH}", False),
    ],
)
def test_parser_recognizes_the_listing_of_a_folder(text: str, *, is_folder: bool) -> None:
    assert read_partner_list(text.encode(), ["a.csv"]).is_folder_listing is is_folder
