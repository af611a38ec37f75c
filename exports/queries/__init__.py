"""Tenant-scoped, indexed read queries for the console and the API."""
