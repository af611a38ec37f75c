"""Database roles, grants, provisioning and session timeouts.

This package also handles writes whose outcome is unknown because the database's response was lost.
"""
