"""Delivery to a partner over SFTP: sessions, publishing, evidence, verdicts and the connection test."""
