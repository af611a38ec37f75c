"""Compares the migrations that a database has applied with those of this release."""

import pkgutil
from collections.abc import Collection
from importlib.util import find_spec
from pathlib import Path
from typing import Final, NamedTuple

from django.apps import apps
from psycopg import Connection, errors

from exports import __version__
from exports.support.program import PROGRAM, locate_page

LAST_REPLACED: Final = "0021_partner_notations"
"""The last of the migrations that the baseline replaces. Django still records their names."""
OLDER_RELEASES_GUIDE: Final = f"See “From 1.2 or earlier” in {locate_page('guides/upgrade.md')}."
REFUSE_OLDER_DATA: Final = Path(__file__).with_name("refuse_older_data.sql").read_bytes()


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
        known |= _list_known(app.label, app.name)

    if problem := _describe_other_release(applied):
        return problem
    if missing := known - applied:
        return (
            f"The database is not set up for version {__version__}: it lacks the migration {min(missing)}. "
            f"Make a backup, stop all processes, and run `{PROGRAM} setup`."
        )
    if connection.execute("SELECT FROM public.contact_stores WHERE hashed_revision IS NULL LIMIT 1").rowcount:
        return f"The contacts have not been prepared for version {__version__}. Run `{PROGRAM} setup`."
    return ""


def find_obstacle(connection: Connection) -> str:
    """Return why this release must not migrate the database or change its grants, or "" if it may.

    `connection` must be the owner's, and in autocommit mode.
    """
    if problem := _describe_other_release(_list_applied(connection)):
        return problem
    try:
        connection.execute(REFUSE_OLDER_DATA)
    except errors.RaiseException as error:
        return str(error.diag.message_primary)
    return ""


def is_too_old(names: Collection[str]) -> bool:
    """Return whether the applied migrations of the `exports` app end before `LAST_REPLACED`."""
    return bool(names) and LAST_REPLACED not in names


def list_unknown(names: Collection[str]) -> list[str]:
    """Return those migrations of the `exports` app that this release neither has nor replaces, in order."""
    known = {migration.name for migration in _list_known("exports", "exports")}
    return sorted(name for name in names if name not in known and name > LAST_REPLACED)


def _describe_other_release(applied: set[Migration]) -> str:
    # Other apps are not compared, because a library may delete migrations after it has squashed them.
    names = {migration.name for migration in applied if migration.app == "exports"}
    if unknown := list_unknown(names):
        found = f"The database has the migration exports.{unknown[-1]}, which version {__version__} does not know."
        if _list_known("exports", "exports") <= applied:
            return f"{found} Install the newer release again, or restore a backup from before the upgrade."
        return (
            f"{found} It comes from an unreleased version and cannot be upgraded. Use that version, or a new database."
        )
    if is_too_old(names):
        return (
            "The database is older than version 1.3. Nothing was changed. "
            f"Upgrade it with version 1.3 first. {OLDER_RELEASES_GUIDE}"
        )
    return ""


def _list_applied(connection: Connection) -> set[Migration]:
    """Return the applied migrations. `connection` must be in autocommit mode."""
    try:
        return {Migration(*row) for row in connection.execute("SELECT app, name FROM public.django_migrations")}
    except errors.UndefinedTable, errors.InsufficientPrivilege:
        return set()


def _list_known(label: str, package: str) -> set[Migration]:
    # Django's MigrationLoader would import every migration into every process.
    spec = find_spec(f"{package}.migrations")
    paths = spec.submodule_search_locations if spec else None
    return {Migration(label, module.name) for module in pkgutil.iter_modules(paths or [])}
