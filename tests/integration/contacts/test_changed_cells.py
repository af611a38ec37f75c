"""An import parses only the changed cells of a row if it can. The result must equal that of parsing whole rows."""

from collections.abc import Iterator
from unittest.mock import MagicMock

import pytest
from django.core.management import CommandError

from exports.choices import FieldType
from exports.contacts.store import MAX_CHANGED_VALUES
from exports.import_settings import ImportSettings
from exports.imports.state.uploads import find_problem_rows
from exports.models import Contact, ImportMode, Tenant
from tests.support.contacts import import_text, read_values
from tests.support.factories import ContactFieldFactory
from tests.support.random_nights import NightlyCrm, compare_random_nights, complete, preview, spy_on_merge

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "auditor"])


@pytest.fixture
def merge_spy() -> Iterator[MagicMock]:
    with spy_on_merge() as merge:
        yield merge


def test_random_nights_give_the_same_preview_and_contacts_as_parsing_whole_rows(tenant: Tenant) -> None:
    """The seed is fixed, because mutants rely on these nights. test_random_nights.py has further ones."""
    crm = NightlyCrm(seed=1, is_json_lines=False, ignores_column=True)
    compare_random_nights(tenant, crm, ImportMode.MERGE, nights=3)


def test_recomputed_score_is_saved_without_parsing_its_row(tenant: Tenant, merge_spy: MagicMock) -> None:
    ContactFieldFactory.create(tenant=tenant, key="score", type=FieldType.NUMBER)
    import_text(tenant, "id,family_name,postal_code,score\n1,Adler,'02134,5\n2,Berg,10115,5\n3,Conti,10115,5\n")
    merge_spy.reset_mock()
    content = "id,family_name,postal_code,score\n1,Adler,'02134,6\n2,Brandt,10115,7\n3,Conti,10115,\n"

    assert "3 changed" in import_text(tenant, content)

    assert [call.args[1]["family_name"] for call in merge_spy.call_args_list] == ["Brandt"]
    assert read_values(tenant, "score") == {"1": "6", "2": "7", "3": None}
    assert read_values(tenant, "family_name") == {"1": "Adler", "2": "Brandt", "3": "Conti"}
    assert "3 unchanged" in import_text(tenant, content)
    assert merge_spy.call_count == 1


def test_score_that_becomes_invalid_is_reported_with_its_row(tenant: Tenant) -> None:
    ContactFieldFactory.create(tenant=tenant, key="score", type=FieldType.NUMBER)
    import_text(tenant, "id,family_name,score\n1,Adler,5\n2,Berg,5\n")

    record = preview(tenant, "id,family_name,score\n1,Adler,6\n2,Berg,high\n", settings=ImportSettings(id_column="id"))

    assert b"2,Berg,high" in bytes(find_problem_rows(record.id).get().data)


def test_new_area_code_changes_the_phone_number_even_if_it_has_a_field_of_its_own(tenant: Tenant) -> None:
    ContactFieldFactory.create(tenant=tenant, key="area_code")
    columns = {"Area code": "area_code", "Phone": "phone"}
    settings = ImportSettings(id_column="id", columns=columns, default_country="DE")

    for code in ("030", "040"):
        complete(preview(tenant, f"id,Area code,Phone\n1,{code},1234567\n", settings=settings))

    assert read_values(tenant, "phone", normalized=True) == {"1": "+49401234567"}


@pytest.mark.parametrize("notes", ["called", "moved"])
def test_corrected_header_of_a_code_column_corrects_the_phone_number(tenant: Tenant, notes: str) -> None:
    import_text(tenant, "id,country,Area code,Phone,notes\n1,DE,43,15123456,called\n")
    assert read_values(tenant, "phone", normalized=True) == {"1": "+494315123456"}

    import_text(tenant, f"id,country,Dial code,Phone,notes\n1,DE,43,15123456,{notes}\n")

    assert read_values(tenant, "phone", normalized=True) == {"1": "+4315123456"}


@pytest.mark.parametrize(("count", "parsed_rows"), [(MAX_CHANGED_VALUES, 0), (MAX_CHANGED_VALUES + 1, 1)])
def test_row_with_many_changed_cells_is_parsed_in_full(
    tenant: Tenant, merge_spy: MagicMock, count: int, parsed_rows: int
) -> None:
    keys = [field.key for field in ContactFieldFactory.create_batch(count, tenant=tenant)]

    for day in ("Monday", "Tuesday"):
        merge_spy.reset_mock()
        cells = [f"{key} on {day}" for key in keys]
        import_text(tenant, f"id,{','.join(keys)}\n1,{','.join(cells)}\n")

    values = Contact.objects.get().values
    assert [values[key] for key in keys] == cells
    assert merge_spy.call_count == parsed_rows


def test_contact_without_any_stored_value_gets_a_new_one_in_the_right_field(tenant: Tenant) -> None:
    import_text(tenant, "id,notes\n1,\n")
    Contact.objects.update(originals=[], normalized=[])  # as if the tenant had had only one field

    import_text(tenant, "id,notes\n1,called\n")

    assert read_values(tenant, "notes") == read_values(tenant, "notes", normalized=True) == {"1": "called"}


def test_key_that_a_merged_json_object_now_lacks_keeps_its_value(tenant: Tenant) -> None:
    settings = ImportSettings(is_json_lines=True, id_column="id", columns={"notes": "notes"})
    complete(preview(tenant, '{"id": "1", "notes": "called"}\n{"id": "2", "notes": "called"}\n', settings=settings))

    complete(preview(tenant, '{"id": "1", "notes": "moved"}\n{"id": "2"}\n', settings=settings))

    assert read_values(tenant, "notes") == {"1": "moved", "2": "called"}


def test_changed_row_does_not_overwrite_an_unchanged_one_with_the_same_id(tenant: Tenant) -> None:
    import_text(tenant, "id,notes\n1,called\n")

    with pytest.raises(CommandError, match="Line 3 repeats the ID of another row with different values"):
        import_text(tenant, "id,notes\n1,called\n1,moved\n")

    assert read_values(tenant, "notes") == {"1": "called"}
