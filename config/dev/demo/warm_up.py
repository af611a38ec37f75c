"""Caches the application's bytecode on a spare core. In a fresh clone, compiling takes most of an import's time."""

import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager

from exports.support.program import BASE_DIR

IMPORTS = "import django; django.setup(); import config.urls, config.preload, gunicorn.app.wsgiapp"
ENVIRONMENT = {"DJANGO_SETTINGS_MODULE": "config.settings.local"}


@contextmanager
def warm_up() -> Iterator[None]:
    """Import the application in another process during the block. Its errors are left to the real processes."""
    command = [sys.executable, "-c", IMPORTS]
    with subprocess.Popen(command, cwd=BASE_DIR, env=ENVIRONMENT, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.kill()
