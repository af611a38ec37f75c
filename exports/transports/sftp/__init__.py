"""The SFTP transport: everything that connects to a partner's server or reads its terms."""
