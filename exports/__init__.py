"""Exports CRM contacts to partners, with cancellation and crash recovery."""

__version__ = "2.9.5"
