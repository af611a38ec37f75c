"""An SFTP version 3 client that reports the status of every write. Independent of Django."""
