"""Decides which column fills which field."""
