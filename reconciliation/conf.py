"""Defines the database alias that the reconciliation app uses."""

ALIAS = "reconciliation"
"""The alias of the web process's second database connection, which uses the role `exports_reconciler`.

Users can reconcile or correct an export's outcome only through this connection.
"""
