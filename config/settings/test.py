"""Settings for tests.

The `default` database alias connects as the owner of the tables. Each other database role has its own alias for the
same database.
"""

from typing import Any

from config.service_urls import database_options
from config.settings.local import *  # noqa: F403 - settings are inherited as a whole
from config.settings.local import CACHES, REST_FRAMEWORK, ROLE_DATABASE_URLS

SECRET_KEY = "only for tests, never for a server"  # noqa: S105 - no server runs with these settings
CACHES["default"] = CACHES["local"]  # Keeps rate limits out of the Redis server that tests share.
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
REST_FRAMEWORK = REST_FRAMEWORK | {"DEFAULT_THROTTLE_RATES": dict.fromkeys(("read", "write", "cancel"))}


def _alias(url: str) -> dict[str, Any]:
    return {**database_options(url), "TEST": {"MIRROR": "default"}}


DATABASES = {
    "default": database_options(ROLE_DATABASE_URLS["owner"]),
    "api": _alias(ROLE_DATABASE_URLS["api"]),
    "worker": _alias(ROLE_DATABASE_URLS["worker"]),
    "dispatcher": _alias(ROLE_DATABASE_URLS["dispatcher"]),
    "acknowledger": _alias(ROLE_DATABASE_URLS["acknowledger"]),
    "auditor": _alias(ROLE_DATABASE_URLS["auditor"]),
    "retention": _alias(ROLE_DATABASE_URLS["retention"]),
    "reconciliation": _alias(ROLE_DATABASE_URLS["reconciler"]),
}
