"""Notifications by email, webhooks and the API's event feed."""
