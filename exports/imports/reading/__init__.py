"""Reads the table in a file: CSV, JSON Lines, workbooks and archives, in any common encoding."""
