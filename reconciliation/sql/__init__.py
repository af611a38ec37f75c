"""Registers the SQL statements that recover attempts and that reconcile or correct outcomes."""

from pathlib import Path

from exports.sql import register

register(Path(__file__).parent)
