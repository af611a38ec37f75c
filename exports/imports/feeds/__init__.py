"""Finds the feed of an import, and stores what the feed learns from it."""
