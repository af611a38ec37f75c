"""The reasons for which an import waits for a user."""
