"""Which texts are nothing but an email address or a phone number, and which keys they get."""

import pytest

from exports.contacts.matching.mentions import list_mentions
from exports.contacts.phones import find_written_numbers, list_national_forms, strip_country


@pytest.mark.parametrize(
    "text",
    [
        *("ann@example.org", " <Ann@example.org> ", "mailto:ann@example.org", "+441134960002", "'+44 113 496 0002"),
        *("0113 496 0002", "030/123456", "(202) 555-0123 ext. 7", "1-202-555-0123", "612 34 56 78", "01.23.45.67.89"),
        *("1 (202) 555-0123", "202/555-0124", "98765 43210", "347 1234567", "11 98765-4321", "8 (916) 123-45-67"),
        *("+33\u00a06\u00a012\u00a034\u00a056\u00a078", "(202) 555\u20110125", "\u202a+44 113 496 0002\u202c"),
    ],
)
def test_whole_value_is_a_mention(text):
    assert [mention.strip() for mention in list_mentions([None, "", text])] == [text.strip()]


@pytest.mark.parametrize("separator", [";", "; ", ",", ", ", " | ", " ::: ", "\r\n"])
@pytest.mark.parametrize("end", ["", ";"])
def test_each_of_several_values_is_a_mention(separator, end):
    values = ["ann@example.org", "a.adler@work.example", "+44 113 496 0002", "030 / 123456", "ann@home.example"]

    assert [text.strip() for text in list_mentions([separator.join(values) + end])] == values


@pytest.mark.parametrize(
    ("first", "separator", "second"),
    [
        ("ann@example.org", " ", "ann@work.example"),
        ("ann@example.org", " / ", "ann@work.example"),
        ("ann@example.org", "\u00a0", "ann@work.example"),
        ("ann@example.org", " ", "+44 113 496 0002"),
        ("+44 113 496 0002", " / ", "+44 113 496 0003"),
        ("ann@example.org", "/", "ann@work.example"),
        ("+44 113 496 0002", " ", "+44 113 496 0003"),
        ("202-555-0123", " / ", "202-555-0124"),
        ("202-555-0123", "\t", "202-555-0124"),
        ("+441134960002", ";", "ann@example.org"),  # As a whole, this could be one address.
    ],
)
def test_two_values_are_told_apart(first, separator, second):
    assert [text.strip() for text in list_mentions([first + separator + second])] == [first, second]


@pytest.mark.parametrize(("count", "expected"), [(10, 10), (11, 0)])
def test_distribution_list_is_no_mention(count, expected):
    assert len(list_mentions(["".join(f"member{n}@example.org; " for n in range(count))])) == expected


@pytest.mark.parametrize(
    ("text", "values"),
    [
        ("Mobile: +44 113 496 0002", ["+44 113 496 0002"]),
        ("Tel.0113 496 0002", ["0113 496 0002"]),
        ("Home phone - (202) 555-0123", ["(202) 555-0123"]),
        ("202-555-0123 (home)", ["202-555-0123"]),
        ("MÓVIL 612 34 56 78", ["612 34 56 78"]),
        ("Work +44 113 496 0002, cell +44 7400 123456", ["+44 113 496 0002", "+44 7400 123456"]),
        ("E-mail: home@work.example", ["home@work.example"]),
        ("ann@example.org; n/a", ["ann@example.org"]),
        ("Ann Adler <ann@example.org>", ["ann@example.org"]),
        ("Ann Adler <ann1980@example.org>", ["ann1980@example.org"]),
        ('"Adler, Ann" <ann@example.org>', ["ann@example.org"]),
    ],
)
def test_label_or_name_does_not_hide_a_mention(text, values):
    assert [mention.strip() for mention in list_mentions([text])] == values


@pytest.mark.parametrize(
    "text",
    [
        *("ann@example.org, who referred him", "05.12.2019; 06.12.2019", "12 345 678,90", "52.520008, 13.404954"),
        *("Ask ann@example.org", "@ann", "Call 0113 496 0002", "01134960002", "2025550123", "0030123456"),
        *("05.12.2019", "05/12/2019", "5 12 2019", "2019-12-05", "05.12.2019 10:30", "06457-7792", "0.123456789"),
        *("Spouse: +44 113 496 0002", "Spouse mobile +44 113 496 0002", "Work: 05.12.2019", "Home: 06457-7792"),
        *("Home work cell phone +44 113 496 0002", f"Mobile:{' ' * 80}+44 113 496 0002", "Homework +44 113 496 0002"),
        *("Spouse: Max <max@example.org>", "He was referred to us by Ann <ann@example.org>", "Mobile: 01134960002"),
        *("2019 05 12", "2019/05/12", "2019-2020", "12 Mill Road"),
        *("123-45-6789", "2024-001234", "1.234.567,89", "192.168.100.200", "+5", "0" * 10_000 + "x", " " * 10_000),
    ],
    ids=lambda text: text[:20],
)
def test_other_text_is_no_mention(text):
    assert list_mentions([text]) == []


@pytest.mark.parametrize(
    ("text", "numbers"),
    [
        ("0113 496 0002 x12", ["1134960002"]),
        ("0044 (0)113 496 0002", ["+441134960002"]),
        ("011 44 113 496 0002", ["+441134960002", "11441134960002"]),  # 011 is an exit code, or an area code.
        ("1 202 555 0123", ["12025550123", "+12025550123"]),
        ("030 / 123456", ["30123456"]),
        ("0113 496 0002 / 0113 496 0003, +1 202 555 0123", ["1134960002", "1134960003", "+12025550123"]),
        ("0000000000", []),
        ("496 002", []),
    ],
)
def test_written_numbers_assume_no_country(text, numbers):
    assert find_written_numbers(text) == numbers


@pytest.mark.parametrize(
    ("number", "forms"),
    [("+79161234567", ["9161234567", "89161234567"]), ("+390612345678", ["612345678"]), ("+3725122019", ["5122019"])],
)
def test_national_forms_lack_the_calling_code(number, forms):
    assert list_national_forms(number) == forms
    assert strip_country(number) == forms[0]
