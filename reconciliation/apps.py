"""The reconciliation app."""

from importlib import import_module

from django.apps import AppConfig
from django.conf import settings

from reconciliation import admin
from reconciliation.conf import ALIAS


class ReconciliationConfig(AppConfig):
    """The Django app for recovery and reconciliation."""

    name = "reconciliation"

    def ready(self) -> None:
        """Register the app's SQL statements, and its console pages if the reconciler's database alias exists."""
        import_module("reconciliation.sql")
        if ALIAS in settings.DATABASES:
            admin.register()
