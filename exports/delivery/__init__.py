"""How a file gets to a partner over SFTP: connections, the delivery in its fixed order, and the connection test."""
