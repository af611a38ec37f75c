"""Wrappers around private library APIs. Each module explains why it is needed and names its contract test."""
