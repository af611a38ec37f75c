"""A phone number is read as it was written, or it is invalid. It is never made up."""

import phonenumbers
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from exports.contacts.phones import find_phones, keep_digits, list_national_numbers, normalize_phone

MOBILE = "+491712345678"


@pytest.mark.parametrize(
    "text",
    [
        "+49 171 2345678 Handy",
        "Tel.: 0171 / 234 56 78",
        "Tel./Fax 0171 / 234 56 78",
        "(0171) 2345678 (privat, ab 18 Uhr)",
        "+49 (0)171/2345678",
        "0171-2345678 ext. 12",
        "0171-2345678 ext. 12 / 13",
        "491712345678.0",
        "1712345678",
        "'+491712345678",
        "\u202a+49 171 2345678\u202c",
    ],
)
def test_labels_and_spreadsheet_damage_do_not_change_a_number(text: str) -> None:
    assert normalize_phone(text, "DE") == MOBILE


@pytest.mark.parametrize(
    "text",
    [
        "030 123456 / 654321",
        "030 123456 / 57",
        "030 123456 oder 654321",
        "030 123456, 0171 2345678",
        "030 123456 030 654321",
        "+49 800 123 TAXI",
        "030 12345O8",
        "4.91712E+11",
        "491712345678.5",
        "01.02.2020",
        "17123456789",  # a German mobile number without its zero, or an American one without its plus sign
        "436641234567",
    ],
)
def test_text_that_is_not_exactly_one_number_is_invalid(text: str) -> None:
    assert normalize_phone(text, "DE") is None


@pytest.mark.parametrize(("text", "country"), [("00000 000000", "GB"), ("+49 000 0000000", ""), ("000-000-0000", "US")])
def test_placeholder_of_zeros_is_invalid(text: str, country: str) -> None:
    assert normalize_phone(text, country) is None


@pytest.mark.parametrize("separator", [" / ", ", ", " oder ", "\n", " (office); ", " ::: ", " ", " ext. 5 / "])
def test_every_number_in_a_cell_is_found(separator: str) -> None:
    assert find_phones(f"030 123456{separator}+49 171 2345678", "DE") == ["+4930123456", MOBILE]


def test_the_end_of_a_second_number_is_not_taken_for_a_number() -> None:
    assert find_phones("030 123456 / 654321", "DE") == ["+4930123456"]


def test_example_numbers_of_every_country_are_read_in_both_notations() -> None:
    formats = phonenumbers.PhoneNumberFormat
    misread = []
    for country in phonenumbers.SUPPORTED_REGIONS:
        for kind in (phonenumbers.PhoneNumberType.FIXED_LINE, phonenumbers.PhoneNumberType.MOBILE):
            if number := phonenumbers.example_number_for_type(country, kind):
                expected = phonenumbers.format_number(number, formats.E164)
                for notation in (formats.NATIONAL, formats.INTERNATIONAL):
                    text = phonenumbers.format_number(number, notation)
                    if normalize_phone(text, country) != expected:
                        misread.append((country, text))

    assert misread == []


@settings(max_examples=1_000)
@given(st.sampled_from(sorted(phonenumbers.SUPPORTED_REGIONS)), st.data())
def test_fast_path_agrees_with_the_full_parser(country: str, data: st.DataObject) -> None:
    code = phonenumbers.country_code_for_region(country)
    prefix = data.draw(st.sampled_from(["", "0", "00", f"+{code}", f"+{code}0", str(code)]))
    text = prefix + data.draw(st.text("0123456789", min_size=6, max_size=12))

    assert normalize_phone(text, country) == normalize_phone(f"{text}\t", country)  # the tab rules out the fast path


@pytest.mark.parametrize("text", ["Phone 1 #0171/2345678", "030 123456 x 0171/2345678; 030 654321"])
def test_area_code_is_not_taken_for_an_extension(text: str) -> None:
    assert MOBILE in find_phones(text, "DE")


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("0171/2345678 x12 / 020 7946 0958", ["01712345678", "02079460958"]),
        ("555 1234 / +49 30 1234567 / 020 7946 0958", ["5551234", "02079460958"]),
        ("+44 20 7946 0097 / 2024-03-12", []),
        ("+44 20 7946 0097 (since 4/3/2021)", []),
    ],
)
def test_national_numbers_are_split_only_at_slashes_between_them(text: str, expected: list[str]) -> None:
    assert list(map(keep_digits, list_national_numbers(text))) == expected


@pytest.mark.parametrize(
    ("text", "country", "expected"),
    [
        ("33 12 34 56 x12 / 20 12 34 56", "DK", ["+4533123456", "+4520123456"]),
        ("6123 4567 ext 12 / 9123 4567", "SG", ["+6561234567", "+6591234567"]),
        ("020 7946 0951 (ext 12) / 07911 123451", "GB", ["+442079460951", "+447911123451"]),
        ("020 7946 0953 (after 6) / 07911 123453", "GB", ["+442079460953", "+447911123453"]),
        ("01 42 68 53 00 poste 12 / 06 12 34 56 78", "FR", ["+33142685300", "+33612345678"]),
        ("030 1234567 Durchwahl 30 / 0171 2345678", "DE", ["+49301234567", MOBILE]),
        ("030 1234567 seit 1/02/2021 / 0171 2345678", "DE", ["+49301234567", MOBILE]),
        # These digits are area codes.
        ("030 1234567 mobil 171 / 2345678", "DE", ["+49301234567", MOBILE]),
        ("030 1234567 #030/23456789", "DE", ["+49301234567", "+493023456789"]),
        ("11 3456-7890 cel 11/98765-4321", "BR", ["+551134567890", "+5511987654321"]),
    ],
)
def test_digits_of_a_remark_are_no_area_code_of_the_next_number(text, country, expected):
    assert find_phones(text, country) == expected
