"""Registers the SQL statements for recovery, reconciliation and outcome correction."""

from pathlib import Path

from exports.sql import register

register(Path(__file__).parent)
