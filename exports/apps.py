"""The exports app."""

from typing import Any

from django.apps import AppConfig
from django.core.management import CommandError
from django.db import connections
from django.db.backends.signals import connection_created
from django.db.models.signals import post_migrate, pre_migrate

from exports.compat.connection_params import get_connection_params
from exports.compat.driver_connection import open_driver_connection
from exports.conf import get_settings
from exports.database import grant_check, rewinds, schema, sessions
from exports.support import failpoints


def reject_transaction_pooler(*, using: str, **_: Any) -> None:
    """Refuse to run migrations through a connection pooler in transaction mode.

    Such a pooler would leak the migration's session settings and locks to other clients.
    """
    if sessions.is_transaction_pooler(**get_connection_params(connections[using])):
        raise CommandError(sessions.UNSUPPORTED_POOLER)


def reject_other_release(*, using: str, **_: Any) -> None:
    """Refuse a database that this release cannot upgrade. Django would ignore the migrations that it does not know."""
    if problem := schema.find_obstacle(open_driver_connection(connections[using])):
        raise CommandError(problem)


def apply_grants(*, using: str, **_: Any) -> None:
    """Synchronize the roles' privileges with `exports.database.grants` after a migration (invariant I7)."""
    grant_check.apply_grants(open_driver_connection(connections[using]))


class ExportsConfig(AppConfig):
    name = "exports"

    def ready(self) -> None:
        connection_created.connect(sessions.prepare_session, dispatch_uid="exports.database.sessions")
        connection_created.connect(rewinds.check_on_connect, dispatch_uid="exports.database.rewinds")
        failpoints.arm_from(get_settings().failpoints)
        pre_migrate.connect(reject_transaction_pooler, sender=self, dispatch_uid="exports.reject_transaction_pooler")
        pre_migrate.connect(reject_other_release, sender=self, dispatch_uid="exports.reject_other_release")
        post_migrate.connect(apply_grants, sender=self, dispatch_uid="exports.apply_grants")
