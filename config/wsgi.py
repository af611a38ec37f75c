"""The Django application of the web process: serves the console and the REST API under the `api` database role."""

import os

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "config.settings.base")
os.environ.setdefault("EXPORT_ROLE", "api")

from django.core.wsgi import get_wsgi_application

from config import startup

startup.load_settings("web")
application = get_wsgi_application()

from config import urls  # noqa: E402, F401 - requires loaded apps; preloads every view
from exports.background.heartbeats import start_web_heartbeat  # noqa: E402 - requires loaded apps

startup.check("web")
start_web_heartbeat()
startup.freeze_gc()
