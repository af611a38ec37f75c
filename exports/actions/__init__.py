"""Actions that users and API clients can perform.

Each action manages its own transaction and returns a typed result.
"""
