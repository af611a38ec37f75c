"""Tests for the status labels that the console displays."""

from exports.admin.status_text import HOLD_CAUSES
from exports.choices import HoldCause


def test_every_hold_cause_has_a_label() -> None:
    assert HOLD_CAUSES.keys() == set(HoldCause)
