"""The command that installs and upgrades the database."""

from argparse import ArgumentParser
from io import StringIO
from typing import Any

from django.conf import settings
from django.core.management import call_command
from django.core.management.base import BaseCommand, CommandError
from django.db import OperationalError, connection

from config.backups.archive import list_daily_backups
from config.local_installation import get_backup_directory
from exports.background.heartbeats import is_any_process_running
from exports.compat.driver_connection import open_driver_connection
from exports.conf import get_settings
from exports.database.schema import find_mismatch, find_obstacle
from exports.errors import ExportError
from exports.imports.applying.rehashing import rehash_contacts
from exports.support.credentials import SecretError
from exports.support.program import PROGRAM, locate_page


class Command(BaseCommand):
    """Create or upgrade the database and its roles, tables and privileges.

    It is safe to run this command each time the application starts.
    """

    help = __doc__ or ""
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--reset-passwords", action="store_true", help="accept a changed MASTER_SECRET")

    def handle(self, *_: Any, reset_passwords: bool, verbosity: int, **__: Any) -> None:
        required = {
            "DATABASE_URL": settings.ADMIN_DATABASE_URL,
            "BROKER_URL": settings.CELERY_BROKER_URL,
            "MASTER_SECRET": get_settings().credential_keys,
            "PUBLIC_URL": get_settings().public_url,
        }
        if missing := [name for name, value in required.items() if not value]:
            raise CommandError(f"Set {', '.join(missing)}. See {locate_page('guides/install.md')}.")

        _check_upgrade()
        step_verbosity = max(0, verbosity - 1)
        call_command("provision_roles", reset_passwords=reset_passwords, verbosity=step_verbosity)
        _refuse_lost_database()
        call_command("migrate", interactive=False, verbosity=step_verbosity)
        try:
            rehash_contacts(self.stdout.write)  # At any verbosity, because it changes how people are matched.
        except SecretError as error:
            raise CommandError(f"{error} Run setup with the secrets of the installation.") from None
        except ExportError as error:
            raise CommandError(str(error)) from None
        if verbosity:
            self.stdout.write("The database is up to date.")
        link = StringIO()
        call_command("setup_link", stdout=link, stderr=StringIO())
        if link.getvalue():
            self.stdout.write(f"Open this one-time link to create the first user:\n\n    {link.getvalue()}\n")


def _check_upgrade() -> None:
    """Before anything is changed, refuse a database that cannot be upgraded, or that an earlier release is using."""
    try:
        session = open_driver_connection(connection)
    except OperationalError:  # The database or its roles do not exist yet. `provision_roles` reports other causes.
        return
    if obstacle := find_obstacle(session):
        raise CommandError(obstacle)
    # No process of this release starts before the upgrade, so any that is running belongs to another.
    if find_mismatch(session) and is_any_process_running():
        raise CommandError(
            "The database belongs to another version, whose processes are still running. "
            f"Stop all of them, on every machine, and run `{PROGRAM} setup` again."
        )
    connection.close()  # The next session gets the role's defaults as they are after provisioning.


def _refuse_lost_database() -> None:
    """Raise CommandError if the database is empty although this installation has made daily backups."""
    if not get_settings().daily_backups:
        return
    archives = list_daily_backups(get_backup_directory())
    if archives and "django_migrations" not in connection.introspection.table_names():
        raise CommandError(
            f"The database is empty, but there is a backup of an earlier one: {archives[0]}. "
            "Check DATABASE_URL, and that the database's disk is mounted. "
            f"If the database is lost, follow {locate_page('guides/back-up-and-restore.md')}. "
            "To start a new installation instead, move the daily backups to another directory."
        )
