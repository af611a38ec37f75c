"""Tests for validation of contract terms."""

import re
from datetime import UTC, date, datetime, time
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st
from pydantic import ValidationError

from exports.contracts.contract import Contract, list_groups, list_problems
from exports.contracts.stored import restore_contract
from exports.transports.sftp.terms import Publishing, get_terms

HOST_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJDbUOXyb0lPTjZBnsfRXL9B6nFLKIbKUzLhUmRGQ1p2"
MINIMAL: dict[str, Any] = {
    "host": "sftp.partner.example",
    "user": "crm",
    "host_keys": [HOST_KEY],
    "folder": "/upload",
    "columns": ["email"],
}
TERMS = {name: info for group in list_groups("sftp") for name, info in group.list_terms().items()}


def get_errors(**fields: object) -> dict[str, list[str]]:
    """Merge `fields` into the `MINIMAL` contract, and return the validation errors."""
    with pytest.raises(ValidationError) as caught:
        Contract.from_flat(MINIMAL | fields)
    return list_problems(caught.value)


def test_minimal_contract_has_safe_defaults() -> None:
    contract = Contract.from_flat(MINIMAL)

    assert get_terms(contract).port == 22
    assert get_terms(contract).publishing is Publishing.RENAME
    assert contract.final_name("0b5e") == "contacts-0b5e.csv"
    assert not get_terms(contract).accepted_is_delivered
    assert not get_terms(contract).size_identifies


@pytest.mark.parametrize(
    ("name", "compression", "problem"),
    [
        ("calls.csv.gz", "none", "not compressed"),
        ("CALLS.ZIP", "gzip", "not compressed"),
        ("calls.csv.pgp", "none", "not encrypted"),
        ("calls.csv.gz.gpg", "gzip", "not encrypted"),
    ],
)
def test_only_a_stored_name_may_misstate_how_the_file_is_packed(name: str, compression: str, problem: str) -> None:
    terms = {"file_name": name, "compression": compression}
    stored = Contract.from_flat(MINIMAL).model_dump(mode="json") | terms

    assert problem in get_errors(**terms)["file_name"][0]
    assert restore_contract(stored).file_name == name


def test_every_contract_field_has_a_description() -> None:
    assert all(info.description for info in TERMS.values())


@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("host", ""),
        ("host", "-oProxyCommand=x"),
        ("notices_to", "dpo@example.com."),
        ("notices_to", "dpo@example..com"),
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
def test_invalid_contract_value_is_reported_under_its_field_name(field: str, value: object) -> None:
    assert any(path.partition(".")[0] == field for path in get_errors(**{field: value}))


def test_conflicting_contract_fields_are_reported() -> None:
    assert "temporary_folder" in get_errors(publishing="direct", temporary_folder="/work")
    assert "acknowledgment_name" in get_errors(file_name="contacts.{key}", acknowledgment_name="{stem}.ok")
    assert "unquoted_header" in get_errors(unquoted_header=True, columns=[{"field": "email", "header": "a,b"}])
    assert "rejection_name" in get_errors(acknowledgment_name="a{name}", rejection_name="a{name}")
    assert "acknowledgment_name" in get_errors(acknowledgment_name="x{name}", acknowledged_by="disappears")


def test_unencodable_column_header_is_rejected() -> None:
    columns = [{"field": "email", "header": "電話"}]
    assert "latin-1 has no “電” (U+96FB)" in get_errors(columns=columns, encoding="latin-1")["columns"][0]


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
def test_malformed_host_key_is_rejected(key: str) -> None:
    assert "host_keys.0" in get_errors(host_keys=[key])


def test_host_key_comment_is_removed() -> None:
    assert get_terms(Contract.from_flat(MINIMAL | {"host_keys": [f"{HOST_KEY} root@partner"]})).host_keys == (HOST_KEY,)


def test_all_validation_errors_are_reported_together() -> None:
    assert get_errors(port="x", folder="..", max_running="0") == {
        "port": ["Enter a whole number."],
        "folder": ["Enter a path without empty parts, '.' and '..'."],
        "max_running": ["Enter 1 or more."],
    }


json_values = st.recursive(
    st.none() | st.booleans() | st.integers() | st.text(max_size=20),
    lambda inner: st.lists(inner, max_size=2) | st.dictionaries(st.text(max_size=8), inner, max_size=2),
    max_leaves=5,
)


@given(st.dictionaries(st.sampled_from([*TERMS, "format"]), json_values, max_size=3))
def test_any_accepted_contract_survives_a_json_round_trip(raw: dict[str, Any]) -> None:
    try:
        contract = Contract.from_flat(MINIMAL | raw)
    except ValidationError as error:
        list_problems(error)
        return
    assert Contract.model_validate(contract.model_dump(mode="json")) == contract


@pytest.mark.parametrize(
    "folder", ["..", "../", "/..", "../in", "/in/..", "/in/../", "in/../etc", "in\\..\\etc", "in\0"]
)
def test_contract_rejects_a_folder_with_path_traversal(folder: str) -> None:
    assert get_errors(folder=folder).keys() == {"folder"}


def make_patterns(date_parts: tuple[str, ...]) -> st.SearchStrategy[str]:
    """Return a Hypothesis strategy that generates file name patterns.

    Each pattern contains the placeholders in `date_parts`, in random order and with random separators.
    """
    between = st.lists(st.sampled_from(["", "-", "1", "x_2"]), min_size=len(date_parts), max_size=len(date_parts))
    return st.builds(
        lambda parts, rest: "".join(map("".join, zip(parts, rest, strict=True))), st.permutations(date_parts), between
    )


PATTERNS = [("{yyyy}", "{mm}", "{dd}", "{n}"), ("{yy}", "{mm}", "{dd}", "{nnn}"), ("{key}",), ("{mm}", "{key}", "{nn}")]
DAYS = st.dates(date(2026, 1, 1), date(2099, 12, 31)).map(lambda day: datetime.combine(day, time.min, UTC))
EXPORTS = st.tuples(st.uuids().map(str), DAYS, st.integers(1, 2_000))


@given(pattern=st.sampled_from(PATTERNS).flatmap(make_patterns), one=EXPORTS, other=EXPORTS)
def test_unique_placeholder_gives_each_export_a_distinct_file_name(
    pattern: str, one: tuple[str, datetime, int], other: tuple[str, datetime, int]
) -> None:
    contract = Contract.from_flat(MINIMAL | {"file_name": pattern})

    name = contract.final_name(*one)

    assert re.fullmatch(r"[A-Za-z0-9._-]+", name)
    assert name == contract.final_name(*one)
    is_same = one[0] == other[0] if "{key}" in pattern else one[1:] == other[1:]
    assert (name == contract.final_name(*other)) == is_same
