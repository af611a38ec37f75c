"""Tests that a weekly upload needs no choices after the first week."""

from collections.abc import Sequence

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from exports.models import Tenant
from tests.support import samples
from tests.support.console.pages import submit_form, text_of
from tests.support.contacts import preview_and_confirm, read_values, run_imports
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

CELLS = {"Born": "05/06/1980", "Salary": "10"}


def upload(manager: RoleClient, name: str, members: Sequence[int], cells: dict[str, str] = CELLS, **inputs: str) -> str:
    """Upload a file with the form's defaults, and return the URL of the page that follows."""
    rows = [["Member", *cells], *([f"M{number}", *cells.values()] for number in members)]
    content = (
        samples.xlsx_file(rows) if name.endswith(".xlsx") else "".join(f"{','.join(row)}\n" for row in rows).encode()
    )
    response = submit_form(manager, "/admin/imports/new/", file=SimpleUploadedFile(name, content), **inputs)
    run_imports()
    return str(response["Location"])


def confirm(manager: RoleClient, url: str) -> None:
    submit_form(manager, url, action="confirm")
    run_imports()


def list_members(tenant: Tenant) -> list[int]:
    return sorted(int(member[1:]) for member in read_values(tenant, "birthday"))


@pytest.fixture(autouse=True)
def first_week(manager: RoleClient) -> None:
    url = upload(manager, "members-1228.csv", range(30), mode="full").removesuffix("mapping/")
    preview_and_confirm(manager, url, id_column="Member", column_1="birthday", column_2="", date_order="dmy")


@pytest.mark.soak_except("members-0104.csv")
@pytest.mark.parametrize("name", ["members-0104.csv", "January.xlsx"])
def test_repeated_upload_goes_to_a_calm_preview_with_the_same_choices(
    manager: RoleClient, tenant: Tenant, name: str
) -> None:
    url = upload(manager, name, range(1, 31))

    preview = manager.get(url)
    assert "not in this file will be deleted" in text_of(preview)
    assert b'value="confirm">Confirm import' in preview.content
    assert list_members(tenant) == list(range(30))

    confirm(manager, url)
    assert read_values(tenant, "birthday", normalized=True) == {f"M{number}": "1980-06-05" for number in range(1, 31)}


def test_each_kind_of_file_keeps_its_own_mode(manager: RoleClient, tenant: Tenant) -> None:
    confirm(manager, upload(manager, "joined.csv", [30], mode="merge"))
    confirm(manager, upload(manager, "members-0104.csv", range(1, 31)))
    confirm(manager, upload(manager, "joined (1).csv", [31]))

    assert list_members(tenant) == list(range(1, 32))


def test_new_column_must_be_mapped_but_the_upload_stays_full(manager: RoleClient, tenant: Tenant) -> None:
    url = upload(manager, "members-0104.csv", range(1, 30), CELLS | {"Do not mail": "yes"})

    assert url.endswith("/mapping/")
    preview_and_confirm(manager, url.removesuffix("mapping/"))
    assert list_members(tenant) == list(range(1, 30))


@pytest.mark.parametrize("cells", [CELLS, {"Town": "York"}], ids=["both modes were used", "other columns"])
def test_mode_is_asked_for_if_earlier_uploads_leave_it_open(
    manager: RoleClient, tenant: Tenant, cells: dict[str, str]
) -> None:
    confirm(manager, upload(manager, "joined.csv", [30], mode="merge"))

    url = upload(manager, "January.csv", range(1, 31), cells)

    assert list(submit_form(manager, url).context["form"].errors) == ["mode"]
    preview_and_confirm(manager, url.removesuffix("mapping/"), mode="full")
    assert list_members(tenant) == list(range(1, 31))


def test_repeated_upload_that_is_cut_short_is_questioned(manager: RoleClient) -> None:
    text = text_of(manager.get(upload(manager, "members-0104.csv", range(3))))

    assert "would delete 27 of 30 contacts" in text
    assert "Confirm import" not in text
