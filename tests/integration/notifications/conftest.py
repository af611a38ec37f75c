"""Notifications are written by every role, sent by workers, and set up in the console."""

from tests.support.plugins.web import browser, destination, tenant, web_process

__all__ = ["browser", "destination", "tenant", "web_process"]
