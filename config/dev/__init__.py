"""Embedded PostgreSQL, broker and SFTP servers for `make run`, the demo and the tests.

Together, these servers form a stack. Each stack keeps all of its state in one directory. The servers
listen on free loopback ports and use generated passwords.
"""
