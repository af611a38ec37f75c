"""Pages for partners, their contracts, connection tests and approvals."""
