"""Contact values are normalized to one canonical form per field type. Ambiguous text is invalid."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from exports.contacts.field_types import normalize
from exports.contacts.normalization import DateOrder, ParseOptions
from exports.states import FieldType

ISO = ParseOptions()
GERMAN = ParseOptions(DateOrder.DMY, "DE", ",")
AMERICAN = ParseOptions(DateOrder.MDY, "US")


@pytest.mark.parametrize(
    ("field_type", "options", "spellings", "expected"),
    [
        ("text", ISO, [" MÜLLER ", "Mu\u0308ller"], "müller"),
        ("email", ISO, ["INFO@MÜLLER.DE", " info@mu\u0308ller.de\t"], "info@müller.de"),
        ("email", ISO, ["n/a", "-", "a@b", "a@b.de, c@d.de", "Ann <a@b.de>", "a\u200b@b.de"], None),
        ("phone", AMERICAN, ["(202) 555-0102", "1-202-555-0102"], "+12025550102"),
        ("phone", GERMAN, ["030\u20131234567", "0049 30 1234567", "+49 (0)30 1234567"], "+49301234567"),
        ("phone", ParseOptions(default_country="AT"), ["\uff0b49 30 1234567"], "+49301234567"),
        ("phone", ISO, ["030 1234567", "n/a", "+1 555"], None),
        ("country", ISO, ["Germany", "de", "DEU", " deutschland ", "Allemagne", "D", "BRD"], "DE"),
        ("country", ISO, ["Österreich", "A"], "AT"),
        ("country", ISO, ["United States", "U.S.A.", "United States of America"], "US"),
        ("country", ISO, ["n/a", "n.a.", "-", "Europe"], None),
        ("date", GERMAN, ["05.06.2007", "5/6/2007", "2007-06-05", "2007-06-05T23:30:00-08:00"], "2007-06-05"),
        ("date", AMERICAN, ["05/06/2007", "5/6/2007 3:04 PM"], "2007-05-06"),
        ("date", GERMAN, ["05.06.07", "30.02.2007", "0000-00-00", "39238"], None),
        ("date", ISO, ["05.06.2007", "05.06.07"], None),
        ("number", GERMAN, ["1.234,50", "+1234,5", "1\u00a0234,5"], "1234.5"),
        ("number", ISO, ["100", "0100.00"], "100"),
        ("number", ISO, ["1,5", "1e9", "NaN", "-", "12 €"], None),
        ("boolean", ISO, ["TRUE", "true", "t", "Yes", "Y", "1", "x", "WAHR", "ja"], "true"),
        ("boolean", ISO, ["FALSE", "f", "No", "0", "nein"], "false"),
        ("boolean", ISO, ["maybe", "2", ""], None),
    ],
)
def test_equivalent_contact_values_are_normalized_to_the_same_text(
    field_type: str, options: ParseOptions, spellings: list[str], expected: str | None
) -> None:
    assert {text: normalize(field_type, text, options) for text in spellings} == dict.fromkeys(spellings, expected)


@given(st.sampled_from(FieldType), st.text() | st.text("0123456789+-., "))
def test_normalizing_a_contact_value_is_idempotent(field_type: FieldType, text: str) -> None:
    canonical = normalize(field_type, text)

    assert canonical is None or normalize(field_type, canonical) == canonical


def test_normalization_does_not_truncate_long_text() -> None:
    assert normalize("text", "e\u0301\nx" * 1_000 + "語" * 1_234) == "é\nx" * 1_000 + "語" * 1_234
