"""Embedded PostgreSQL, broker and SFTP servers for `make run`, the demo and the tests.

A stack keeps all of its state in one directory. Its servers listen on free loopback ports and use generated passwords.
"""
