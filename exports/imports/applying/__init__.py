"""Saves the rows of a table as contacts."""
