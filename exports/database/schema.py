"""Compares the migrations that a database has applied with those of this release."""

import pkgutil
from importlib.util import find_spec
from typing import NamedTuple

from django.apps import apps
from psycopg import Connection, errors

from exports import __version__


class Migration(NamedTuple):
    app: str
    name: str

    def __str__(self) -> str:
        return f"{self.app}.{self.name}"


def find_mismatch(connection: Connection) -> str:
    """Return why a process cannot use the database, and what to do, or "" if the schema is this release's."""
    applied = _list_applied(connection)
    known: set[Migration] = set()
    for app in apps.get_app_configs():
        known |= list_known(app.label, app.name)

    if problem := _describe_unknown(applied):
        return problem
    if missing := known - applied:
        return (
            f"The database is not set up for version {__version__}: it lacks the migration {min(missing)}. "
            "Make a backup, stop all processes, and run `manage.py setup`."
        )
    if connection.execute("SELECT FROM public.contact_stores WHERE hashed_revision IS NULL LIMIT 1").rowcount:
        return f"The contacts have not been prepared for version {__version__}. Run `manage.py setup`."
    return ""


def find_unknown(connection: Connection) -> str:
    """Return why this release must not migrate the database or change its grants, or "" if it may."""
    return _describe_unknown(_list_applied(connection))


def _describe_unknown(applied: set[Migration]) -> str:
    # Other apps are not compared, because a library may delete migrations after it has squashed them.
    known = list_known("exports", "exports")
    unknown = {migration for migration in applied if migration.app == "exports"} - known
    if not unknown:
        return ""
    found = f"The database has the migration {max(unknown)}, which version {__version__} does not know."
    if known <= applied:
        return f"{found} Install the newer release again, or restore a backup from before the upgrade."
    return f"{found} It comes from an unreleased version and cannot be upgraded. Use that version, or a new database."


def _list_applied(connection: Connection) -> set[Migration]:
    """Return the applied migrations. `connection` must be in autocommit mode."""
    try:
        return {Migration(*row) for row in connection.execute("SELECT app, name FROM public.django_migrations")}
    except (errors.UndefinedTable, errors.InsufficientPrivilege):
        return set()


def list_known(label: str, package: str) -> set[Migration]:
    # Django's MigrationLoader would import every migration into every process.
    spec = find_spec(f"{package}.migrations")
    paths = spec.submodule_search_locations if spec else None
    return {Migration(label, module.name) for module in pkgutil.iter_modules(paths or [])}
