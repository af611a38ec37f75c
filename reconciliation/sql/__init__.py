"""Registers the statements for recovery, reconciliation and correction."""

from pathlib import Path

from exports.sql import register

register(Path(__file__).parent)
