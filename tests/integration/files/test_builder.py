"""What the builder writes, against a real PostgreSQL: exactly the contacts, as the contract has them written."""

import csv
import hashlib
import io

import pytest

from exports.errors import ExportBuildError
from exports.models import Tenant
from tests.support import samples
from tests.support.builds import build_file, build_text, read
from tests.support.constants import COLUMNS
from tests.support.factories import TenantFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "worker", "api"])


def test_a_hundred_thousand_awkward_contacts_are_exact_to_the_byte_and_read_back_equal(tenant: Tenant) -> None:
    rows = list(samples.awkward_rows(100_000))
    samples.load(tenant, rows)

    file = build_file(tenant)

    expected = samples.csv_file(rows).encode()
    assert read(file) == expected
    assert (file.rows, file.bytes) == (100_000, len(expected))
    assert file.sha256 == hashlib.sha256(expected).digest()
    assert build_file(tenant).sha256 == file.sha256


def test_crlf_ends_every_line_and_leaves_line_breaks_inside_cells_alone(tenant: Tenant) -> None:
    rows = list(samples.awkward_rows(5_000))
    samples.load(tenant, rows)

    file = build_file(tenant, line_end="crlf")

    assert read(file) == samples.csv_file(rows, end="\r\n").encode()
    assert file.bytes == len(read(file))


def test_empty_fields_are_nothing_between_the_delimiters_unless_all_are_quoted(tenant: Tenant) -> None:
    samples.load_one(tenant, "1", email="a@example.org")

    assert build_text(tenant, columns=("external_id", "email", "notes"), header=False) == "1,a@example.org,\n"
    assert build_text(tenant, columns=("external_id", "notes"), header=False, quote_all=True) == '"1",""\n'


def test_a_file_of_one_column_has_no_empty_lines_which_readers_skip(tenant: Tenant) -> None:
    samples.load_one(tenant, "1")

    assert build_text(tenant, columns=("notes",)) == 'notes\n""\n'


def test_the_byte_order_mark_is_part_of_the_file_and_of_its_hash(tenant: Tenant) -> None:
    samples.load(tenant, rows := list(samples.awkward_rows(3)))

    file = build_file(tenant, encoding="utf-8-sig")

    assert read(file) == samples.csv_file(rows).encode("utf-8-sig")
    assert (file.sha256, file.bytes) == (hashlib.sha256(read(file)).digest(), len(read(file)))


@pytest.mark.parametrize(("encoding", "python_name"), [("latin-1", "iso-8859-1"), ("windows-1252", "cp1252")])
def test_single_byte_encodings_are_python_s_own(tenant: Tenant, encoding: str, python_name: str) -> None:
    every = [bytes([byte]).decode(python_name, "ignore") for byte in range(1, 256)]
    rows = [(f"{at:03}", char, *("ü",) * 6) for at, char in enumerate(every) if char]
    samples.load(tenant, rows)

    assert read(build_file(tenant, encoding=encoding)) == samples.csv_file(rows).encode(python_name)


@pytest.mark.parametrize("header", [True, False])
def test_a_character_the_encoding_lacks_is_reported_by_its_row(tenant: Tenant, header: bool) -> None:  # noqa: FBT001
    rows = [(f"{at:05}", "e", "", "", "", "", "", 'two\n"lines"\n') for at in range(5_000)]
    rows[4_321] = ("04321", "e", "", "", "", "", "", '"\n李\n')
    samples.load(tenant, rows)

    with pytest.raises(ExportBuildError) as refused:
        build_file(tenant, encoding="latin-1", header=header)

    assert str(refused.value) == "Row 4322 holds “李” (U+674E), which latin-1 cannot represent."


def test_no_contacts_make_a_file_of_a_header_or_of_nothing(tenant: Tenant) -> None:
    with_header, without = build_file(tenant), build_file(tenant, header=False)

    assert (with_header.rows, read(with_header)) == (0, (",".join(COLUMNS) + "\n").encode())
    assert (without.rows, read(without), without.bytes) == (0, b"", 0)


def test_columns_and_rows_are_in_their_order_and_of_this_tenant_alone(tenant: Tenant) -> None:
    for key in ("b", "c", "a"):
        samples.load_one(tenant, key, country="DE")
    samples.load_one(TenantFactory.create(slug="other"), "theirs")

    assert build_text(tenant, columns=("country", "external_id")) == "country,external_id\nDE,a\nDE,b\nDE,c\n"


WIDE = "\uff1d\uff0b\uff0d\uff20"
FORMULAS = ("=1+1", "+49 170", "-1", "@SUM(A1)", "\tx", "\rx", "\nx", *(f"{each}1" for each in WIDE))
HARMLESS = ("a=1", "'=1", " =1", "1-1", "", "ä@b")


def test_formulas_are_marked_only_for_people_who_open_the_file_in_a_spreadsheet(tenant: Tenant) -> None:
    rows = [(f"{at:02}", value, *("",) * 6) for at, value in enumerate(FORMULAS + HARMLESS)]
    samples.load(tenant, rows)
    assert build_text(tenant) == samples.csv_file(rows)

    text = build_text(tenant, columns=("email",), header=False, spreadsheet_safe=True)

    found = [row[0] for row in csv.reader(io.StringIO(text, newline=""), strict=True)]
    assert found == [f"'{value}" for value in FORMULAS] + list(HARMLESS)
