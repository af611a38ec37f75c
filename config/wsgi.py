"""The web process: serves the console and the REST API under the `api` database role."""

import os

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "config.settings.base")
os.environ.setdefault("EXPORT_ROLE", "api")

from django.core.wsgi import get_wsgi_application

application = get_wsgi_application()

from config import startup, urls  # noqa: E402, F401 - requires loaded apps; urls preloads every view
from exports.periodic import PeriodicThread  # noqa: E402 - requires loaded apps
from exports.queue.heartbeats import EVERY_SECONDS, name_process, record_heartbeats  # noqa: E402 - requires loaded apps

startup.check("web")
PeriodicThread("heartbeat", lambda: record_heartbeats([name_process("web")]), EVERY_SECONDS).start()
startup.freeze_gc()
