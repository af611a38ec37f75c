"""Notifications, which are sent by email, posted to webhooks, and listed in the API's event feed."""
