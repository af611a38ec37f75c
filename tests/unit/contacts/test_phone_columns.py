"""Only a column's heading makes it a phone field. Its values only make the mapping page ask."""

import pytest

from exports.choices import FieldType
from exports.imports.mapping.possible_phones import may_hold_phones
from exports.imports.mapping.samples import suggest_types


def suggest_type(heading: str, value: str) -> FieldType:
    return suggest_types([heading], [[value]])[heading]


@pytest.mark.parametrize(
    "heading", ["Landline", "Work landline", "Land line 2", "Direct_Dial__c", "Festnetznummer", "Móvil", "WhatsApp no."]
)
def test_unambiguous_heading_makes_a_phone_field(heading: str) -> None:
    assert {suggest_type(heading, value) for value in ("0113 496 0001", "612345678", "")} == {FieldType.PHONE}


@pytest.mark.parametrize(
    "heading", ["Contacto de emergencia", "Carer landline", "Landline minutes", "IMEI celular", "Automóvil", "WhatsApp"]
)
def test_neither_values_nor_a_part_of_the_heading_make_a_phone_field(heading: str) -> None:
    assert suggest_type(heading, "+441134960001") is not FieldType.PHONE


@pytest.mark.parametrize(
    "value",
    [
        "+441134960001",
        "'+44 (0)113 496 0001",
        "0049 30 1234567",
        "07700900123",
        "030/1234567",
        "(202) 555-0123",
        "01.23.45.67.89",
        "+1 202 555 0123 x12",
        "+1-202-555-0123x12345",
        "(202) 555-0123, Ext. 4",
    ],
)
def test_usual_notations_look_like_phone_numbers(value: str) -> None:
    assert may_hold_phones("Contact number", [value, "n/a", ""])


@pytest.mark.parametrize(
    "value",
    [
        "",
        "441134960001",
        "0000012345",
        "0035g00000AbCdE",
        "+49301234.56",
        "+1200000",
        "1 234 567 890",
        "02134-1234",
        "01310-100",
        "02134-1234 #12",
        "012345678 x12",
    ],
)
def test_ids_amounts_and_postal_codes_do_not_look_like_phone_numbers(value: str) -> None:
    assert not may_hold_phones("Column 7", [value])


@pytest.mark.parametrize("heading", ["Legacy ID", "Customer no.", "Kundennummer"])
def test_id_with_a_leading_zero_is_told_by_its_heading(heading: str) -> None:
    assert not may_hold_phones(heading, ["0100004711"])


def test_long_line_of_number_signs_is_no_phone_number() -> None:
    """With an unbounded pattern for extensions, this would run into the timeout."""
    assert not may_hold_phones("Column 7", ["1" + "#" * 200_000])
