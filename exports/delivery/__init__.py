"""Delivers files to a partner over SFTP.

This package manages SFTP sessions, publishes files and collects evidence to determine each delivery's
outcome. It also contains the connection test.
"""
