"""Exports CRM contacts to partners, with cancellation and crash recovery."""

__version__ = "4.0.0"
