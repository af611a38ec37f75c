"""The contract's model: an ordinary partner needs few fields, and every mistake is named at its field."""

import re
from datetime import UTC, date, datetime, time
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st
from pydantic import ValidationError

from exports.contracts.contract import Contract, list_problems
from exports.contracts.delivery import Publishing

HOST_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJDbUOXyb0lPTjZBnsfRXL9B6nFLKIbKUzLhUmRGQ1p2"
SMALLEST: dict[str, Any] = {
    "host": "sftp.partner.example",
    "user": "crm",
    "host_keys": [HOST_KEY],
    "folder": "/upload",
    "columns": ["email"],
}


def problems(**fields: object) -> dict[str, list[str]]:
    """Return what is wrong with the smallest contract after these changes."""
    with pytest.raises(ValidationError) as caught:
        Contract.model_validate(SMALLEST | fields)
    return list_problems(caught.value)


def test_an_ordinary_partner_needs_host_user_key_folder_and_columns() -> None:
    contract = Contract.model_validate(SMALLEST)

    assert contract.port == 22
    assert contract.publishing is Publishing.RENAME
    assert contract.final_name("0b5e") == "contacts-0b5e.csv"
    assert not contract.accepted_is_delivered
    assert not contract.size_identifies


def test_contract_describes_every_field() -> None:
    assert all(info.description for info in Contract.model_fields.values())


@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("host", ""),
        ("host", "-oProxyCommand=x"),
        ("host", "a b"),
        ("host", "a..b"),
        ("host", "127.1"),
        ("host", "0x7f000001.1"),
        ("host", "x" * 254),
        ("port", 0),
        ("port", 65_536),
        ("user", ""),
        ("user", "a\nb"),
        ("host_keys", []),
        ("columns", []),
        ("folder", ""),
        ("folder", "/upload/../etc"),
        ("folder", "a//b"),
        ("folder", "a/./b"),
        ("folder", "a\\b"),
        ("folder", "a\x00b"),
        ("file_name", ""),
        ("file_name", "../{key}.csv"),
        ("file_name", "{key}-{key}.csv"),
        ("file_name", "{date}.csv"),
        ("file_name", "{mm}{dd}{hh}{mm}.csv"),
        ("file_name", "{yyyy}{mm}{dd}{n}{nn}.csv"),
        ("time_zone", "Berlin"),
        ("temporary_name", "{name}"),
        ("temporary_name", "x/{name}"),
        ("acknowledgment_name", "ACK"),
        ("acknowledgment_name", "../{name}"),
        ("delimiter", "ab"),
        ("encoding", "utf-7"),
        ("max_running", 0),
        ("deadline_seconds", 0),
        ("colour", "blue"),
        # Fields that contradict each other:
        ("existence_check", "not_allowed"),
        ("acknowledgment_completes", True),
        ("acknowledgment_name", "{name}"),
        ("control_files", [{"suffix": ".a"}, {"suffix": ".a"}]),
        ("control_files", [{"suffix": ".csv", "replaces_extension": True}]),
        ("acknowledgment_name", "{stem}.csv"),
        ("trailer_record", "{count}"),
        ("columns", [{"field": "email", "value": "ignored"}]),
        ("columns", [{"field": "consent", "format": "boolean", "value": "Y/Y"}]),
        ("filters", [{"field": "country", "values": []}]),
        ("filters", [{"field": "country", "values": ["DE", "AT"]}]),
    ],
)
def test_nonsense_is_refused_at_its_field(field: str, value: object) -> None:
    assert any(path.partition(".")[0] == field for path in problems(**{field: value}))


def test_fields_that_contradict_each_other_are_named() -> None:
    assert "temporary_folder" in problems(publishing="direct", temporary_folder="/work")
    assert "acknowledgment_name" in problems(file_name="contacts.{key}", acknowledgment_name="{stem}.ok")
    assert "unquoted_header" in problems(unquoted_header=True, columns=[{"field": "email", "header": "a,b"}])
    assert "rejection_name" in problems(acknowledgment_name="a{name}", rejection_name="a{name}")
    assert "acknowledgment_name" in problems(acknowledgment_name="x{name}", acknowledged_by="disappears")


def test_a_heading_that_the_encoding_cannot_write_is_refused() -> None:
    columns = [{"field": "email", "header": "電話"}]
    assert "latin-1 has no “電” (U+96FB)" in problems(columns=columns, encoding="latin-1")["columns"][0]


@pytest.mark.parametrize(
    "key",
    [
        "ssh-ed25519",
        "ssh-dss AAAAB3NzaC1kc3M=",
        "ssh-ed25519 !!!!",
        "ssh-rsa AAAAC3NzaC1lZDI1NTE5AAAAIJDbUOXyb0lPTjZBnsfRXL9B6nFLKIbKUzLhUmRGQ1p2",
        "ssh-ed25519 " + "A" * 20_000,
    ],
)
def test_a_host_key_is_a_public_key_of_the_type_it_names(key: str) -> None:
    assert "host_keys.0" in problems(host_keys=[key])


def test_a_host_key_is_kept_without_its_comment() -> None:
    assert Contract.model_validate(SMALLEST | {"host_keys": [f"{HOST_KEY} root@partner"]}).host_keys == (HOST_KEY,)


def test_all_mistakes_are_reported_at_once_in_words_that_help() -> None:
    assert problems(port="x", folder="..", max_running="0") == {
        "port": ["Enter a whole number."],
        "folder": ["Enter a path without empty parts, '.' and '..'."],
        "max_running": ["Enter 1 or more."],
    }


json_values = st.recursive(
    st.none() | st.booleans() | st.integers() | st.text(max_size=20),
    lambda inner: st.lists(inner, max_size=2) | st.dictionaries(st.text(max_size=8), inner, max_size=2),
    max_leaves=5,
)


@given(st.dictionaries(st.sampled_from([*Contract.model_fields, "format"]), json_values, max_size=3))
def test_any_json_is_a_contract_that_survives_its_own_json_or_is_refused_by_field(raw: dict[str, Any]) -> None:
    try:
        contract = Contract.model_validate(SMALLEST | raw)
    except ValidationError as error:
        list_problems(error)
        return
    assert Contract.model_validate(contract.model_dump(mode="json")) == contract


@given(st.text(max_size=40))
def test_no_accepted_folder_leaves_its_place(folder: str) -> None:
    try:
        contract = Contract.model_validate(SMALLEST | {"folder": folder})
    except ValidationError:
        return
    assert ".." not in contract.folder.split("/")
    assert "\x00" not in contract.folder


def make_patterns(date_parts: tuple[str, ...]) -> st.SearchStrategy[str]:
    """Return names with these parts in any order, with anything between them."""
    between = st.lists(st.sampled_from(["", "-", "1", "x_2"]), min_size=len(date_parts), max_size=len(date_parts))
    return st.builds(
        lambda parts, rest: "".join(map("".join, zip(parts, rest, strict=True))), st.permutations(date_parts), between
    )


PATTERNS = [("{yyyy}", "{mm}", "{dd}", "{n}"), ("{yy}", "{mm}", "{dd}", "{nnn}"), ("{key}",), ("{mm}", "{key}", "{nn}")]
DAYS = st.dates(date(2026, 1, 1), date(2099, 12, 31)).map(lambda day: datetime.combine(day, time.min, UTC))
EXPORTS = st.tuples(st.uuids().map(str), DAYS, st.integers(1, 2_000))


@given(pattern=st.sampled_from(PATTERNS).flatmap(make_patterns), one=EXPORTS, other=EXPORTS)
def test_no_two_exports_have_the_same_name(
    pattern: str, one: tuple[str, datetime, int], other: tuple[str, datetime, int]
) -> None:
    contract = Contract.model_validate(SMALLEST | {"file_name": pattern})

    name = contract.final_name(*one)

    assert re.fullmatch(r"[A-Za-z0-9._-]+", name)
    assert name == contract.final_name(*one)
    is_same = one[0] == other[0] if "{key}" in pattern else one[1:] == other[1:]
    assert (name == contract.final_name(*other)) == is_same
