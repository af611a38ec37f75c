"""Actions of users and API clients. Each action manages its own transaction and returns a typed result."""
