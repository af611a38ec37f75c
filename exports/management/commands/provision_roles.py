"""Create or repair the database, its roles, their session defaults and their grants."""

from argparse import ArgumentParser
from typing import Any

import psycopg
from django.conf import settings
from django.core.management.base import BaseCommand, CommandError

from exports.database import provisioning
from exports.states import Role


class Command(BaseCommand):
    """Connect as the database administrator, and create or repair the database, roles and grants."""

    help = __doc__ or ""
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--check", action="store_true", help="only report differences; exit 1 if there are any")
        parser.add_argument("--reset-passwords", action="store_true", help="replace an installation's passwords")
        parser.add_argument(
            "--print-owner", action="store_true", help="only print the table owner's connection string, for psql"
        )

    def handle(self, *_: Any, check: bool, reset_passwords: bool, print_owner: bool, verbosity: int, **__: Any) -> None:
        urls = {}
        for role, url in settings.ROLE_DATABASE_URLS.items():
            if url:
                urls[Role(f"exports_{role}")] = url

        try:
            connection_urls = provisioning.ConnectionUrls(settings.ADMIN_DATABASE_URL, urls)
            if print_owner:
                self.stdout.write(connection_urls.role_urls[Role.OWNER])
                return
            if check:
                differences = provisioning.check(connection_urls)
            else:
                differences = provisioning.provision(
                    connection_urls,
                    reset_passwords=reset_passwords,
                    unhashed_passwords=settings.DATABASE_UNHASHED_PASSWORDS,
                )
        except (provisioning.ProvisioningError, psycopg.Error) as error:
            raise CommandError(str(error)) from error
        if verbosity:
            for difference in differences:
                self.stdout.write(difference)
        if check and differences:
            raise CommandError(f"{len(differences)} differences; run provision_roles.")
