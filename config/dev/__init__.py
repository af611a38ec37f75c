"""Real servers for the demo and the tests: PostgreSQL, a broker and a partner's SFTP server.

All they have is in one directory. They listen on loopback, on free ports and with passwords of their own.
"""
