"""Pages for email, webhook and chat notifications."""
