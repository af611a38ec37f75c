"""`/healthz/live` and `/healthz/ready`: without a token, so without a word about the inside."""

import logging
from typing import Any

from celery import current_app
from django.conf import settings
from django.db import DEFAULT_DB_ALIAS, DatabaseError, InterfaceError, connections
from django.http import HttpRequest, JsonResponse
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_safe
from kombu.exceptions import KombuError
from redis.exceptions import RedisError

from exports.queries.rewinds import find_open_rewind
from exports.queue.heartbeats import MAX_AGE_SECONDS, ComponentStatus, read_heartbeats

logger = logging.getLogger(__name__)

BROKER_SECONDS = 1.0
"""A broker that takes longer to answer than this is not ready to wake anybody."""


@never_cache
@require_safe
def live(_request: HttpRequest) -> JsonResponse:
    """Answer that this process answers; nobody else is asked, so that it is not restarted for them."""
    return JsonResponse({"status": "ok"})


@never_cache
@require_safe
def ready(_request: HttpRequest) -> JsonResponse:
    """Answer whether an export would go out now: 200, or 503 and what does not work.

    Database and broker are asked; processes, beat and queues were seen so many seconds ago, of at most so many.
    """
    has_database, is_rewound, parts = _read_parts()
    checks = {"database": has_database, "database_history": not is_rewound, "broker": is_broker_ready()}
    checks |= {part.name: part.is_healthy for part in parts}
    body = {
        "status": _word(all(checks.values())),
        "checks": {name: _word(is_healthy) for name, is_healthy in checks.items()},
        "ages": {part.name: _age(part) for part in parts},
    }
    return JsonResponse(body, status=200 if all(checks.values()) else 503)


def _read_parts() -> tuple[bool, bool, list[ComponentStatus]]:
    """Return whether the database responds, whether a rewind awaits review, and the state of each part."""
    try:
        return True, find_open_rewind() is not None, read_heartbeats()[0]
    except (DatabaseError, InterfaceError) as error:
        logger.warning("database_unavailable", extra={"error": type(error).__name__})
        connections[DEFAULT_DB_ALIAS].close()
        return False, False, [ComponentStatus(name, None, bound) for name, bound in MAX_AGE_SECONDS.items()]


def _word(is_healthy: bool) -> str:  # noqa: FBT001 - one private helper
    return "ok" if is_healthy else "unavailable"


def _age(part: ComponentStatus) -> dict[str, Any]:
    seconds = None if part.age_seconds is None else round(part.age_seconds, 1)
    return {"age_seconds": seconds, "max_age_seconds": part.max_age_seconds}


def is_broker_ready() -> bool:
    """Whether the broker lets this process sign in and answers; a connection alone would not say so."""
    bound = {"socket_timeout": BROKER_SECONDS, "socket_connect_timeout": BROKER_SECONDS, "max_retries": 0}
    try:
        with current_app.connection_for_write(settings.CELERY_BROKER_URL, transport_options=bound) as connection:
            channel: Any = connection.default_channel
            return bool(channel.client.ping())
    except (KombuError, RedisError, OSError) as error:
        logger.warning("broker_unavailable", extra={"error": type(error).__name__})
        return False
