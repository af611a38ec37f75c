"""The embedded PostgreSQL server and broker behind `make run`, which the demo and the tests use too.

The servers keep all of their state in one directory, listen on free loopback ports and use generated passwords.
"""
