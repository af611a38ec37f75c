"""Exports CRM contacts to partners over SFTP, with cancellation and crash recovery."""

__version__ = "1.0.0"
