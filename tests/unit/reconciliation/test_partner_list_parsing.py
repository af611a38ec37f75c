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
    ],
)
def test_parser_reads_partner_file_lists_in_common_formats(content: bytes, expected: ListedFile) -> None:
    assert read_partner_list(content, ["a.csv", "b.csv"]) == {"a.csv": {expected}}


@pytest.mark.parametrize(
    ("start", "lines", "words"),
    [
        (b"", 100_001, "Split it into several"),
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
        (b"Fichier,Taille\na.csv,0", "may be its size"),
    ],
    ids=["unit", "too long", "unit in header", "other hash", "unknown headers"],
)
def test_parser_rejects_an_invalid_size_or_hash(content: bytes, message: str) -> None:
    with pytest.raises(PartnerListError, match=message):
        read_partner_list(content, ["a.csv"])
