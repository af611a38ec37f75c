"""A batch reaches PostgreSQL as it is, whatever characters its values contain."""

from typing import Any

import pytest

from exports.contacts.batches import compose_rows, pack_rows
from exports.sql import execute

pytestmark = pytest.mark.django_db

TYPES = {"n": "bigint", "flag": "boolean", "data": "bytea", "label": "text", "hashes": "bigint[]", "cells": "text[]"}
EMPTY: tuple[Any, ...] = (None, None, None, "", [], [])
TEXTS = ["NULL", " a ", 'a","b', "\\", '\\"', "{a,b}", "[1]", "a\r\n\tb", "%s", "é😀", "\x1e", "a\x1fb", "\x1f\x1e"]


def send(rows: list[tuple[Any, ...]]) -> list[tuple[Any, ...]]:
    return execute(compose_rows(TYPES), pack_rows(TYPES, rows), prepare=False)


def test_no_value_spills_into_another_cell_or_row() -> None:
    for text in TEXTS:
        rows = [
            EMPTY,
            (-(2**63), True, b'\0"\\', text, [2**63 - 1, -1], [None, text, text, None]),
            (0, False, b"", "next", [0], ["next"]),
            EMPTY,
        ]
        assert send(rows) == rows


def test_one_row_without_values_has_empty_arrays() -> None:
    assert send([EMPTY]) == [EMPTY]
