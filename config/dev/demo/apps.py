"""The demo as a Django application. Only `config.settings.demo` installs it."""

from pathlib import Path

from django.apps import AppConfig

from config.dev.demo.crashes import arm_crashes
from exports.conf import get_settings


def get_demo_directory() -> Path:
    return get_settings().spool_dir.parent


class DemoConfig(AppConfig):
    name = "config.dev.demo"

    def ready(self) -> None:
        arm_crashes(get_demo_directory())
