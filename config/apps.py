"""App configurations for the admin site and for the project itself."""

from django.apps import AppConfig, apps
from django.conf import settings
from django.contrib.admin.apps import SimpleAdminConfig
from django.db.models.signals import post_migrate


class ConsoleAdminConfig(SimpleAdminConfig):
    default_site = "exports.admin.site.ConsoleSite"

    def ready(self) -> None:
        """Load the console's pages if needed, and connect a `post_migrate` handler that creates the user roles."""
        from exports.access import create_groups  # noqa: PLC0415 - Django would resolve a lazy import too early

        super().ready()
        post_migrate.connect(create_groups)
        if settings.LOADS_CONSOLE:
            self.module.autodiscover()  # type: ignore[union-attr] # set before an app is ready


class ConfigConfig(AppConfig):
    name = "config"
    default = True

    def ready(self) -> None:
        """Set this project's Celery application as the current application, so that the process can send tasks."""
        if apps.is_installed("exports"):
            from config import celery  # noqa: F401, PLC0415 - for its side effect, once the apps are loaded
