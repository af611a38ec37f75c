"""Pages for partners, contracts, connection tests and approvals."""
