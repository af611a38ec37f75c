"""Settings for `make demo`. They extend the local settings and add guided scenarios to the overview page."""

from pathlib import Path
from typing import Any

from config.settings.base import INSTALLED_APPS, TEMPLATES
from config.settings.local import *  # noqa: F403 - settings are inherited as a whole

INSTALLED_APPS = [*INSTALLED_APPS, "config.dev.demo"]
ROOT_URLCONF = "config.dev.demo.urls"

_engine: dict[str, Any] = TEMPLATES[0]
_engine["DIRS"].insert(0, Path(__file__).parent.parent / "dev" / "demo" / "templates")
_engine["OPTIONS"]["context_processors"].append("config.dev.demo.scenarios.list_scenarios")
WORKER_REMOTE_CONTROL = True  # The scenario in which the broker loses its messages pauses the worker.
