"""Exports CRM contacts to partners, with cancellation and crash recovery."""

__version__ = "1.3.0"
