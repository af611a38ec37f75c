"""Exports CRM contacts to partners, with cancellation and crash recovery."""

__version__ = "3.0.0"
