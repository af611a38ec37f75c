"""Wrappers around private APIs of third-party libraries.

Each module explains why it is needed, and names the test that checks its assumptions about the library.
"""
