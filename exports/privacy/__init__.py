"""Suppressions, erasure, disclosure records and notices to partners."""
