"""Exports CRM contacts to partners over SFTP, with cancellation and crash recovery."""
