"""Encrypt all stored credentials with the newest of CREDENTIAL_KEYS, and say whether the older keys can go."""

from __future__ import annotations

from typing import Any

from django.core.management.base import BaseCommand, CommandError

from exports.conf import get_settings
from exports.credentials import SecretError, rotate
from exports.models import ContactStore, DatabaseSync, DestinationSecret, SubscriptionSecret


class Command(BaseCommand):
    """May run beside everything else: each credential stays readable to whoever has both keys."""

    help = __doc__ or ""
    requires_system_checks = ()

    def handle(self, *_: Any, **__: Any) -> None:
        """Go through the credentials of partners and webhooks; exit 1 when one cannot be read with any key."""
        keys, problems = get_settings().credential_keys, []
        rows: list[Any] = [
            *DestinationSecret.objects.all(),
            *SubscriptionSecret.objects.all(),
            *ContactStore.objects.all(),
            *DatabaseSync.objects.all(),
        ]
        for row in rows:
            try:
                type(row).objects.filter(pk=row.pk).update(ciphertext=rotate(bytes(row.ciphertext), keys))
            except SecretError as error:
                problems.append(f"{row._meta.db_table} {row.pk}: {error}")  # noqa: SLF001 - Django's public name for it
        self.stdout.write(f"{len(rows) - len(problems)} credentials are encrypted with the newest key.")
        if problems:
            raise CommandError(
                "\n".join([*problems, "Keep the older keys. Add the key that is missing, and run again."])
            )
        self.stdout.write(
            "The older keys can go from CREDENTIAL_KEYS if every process was restarted with the newest one before this"
            " run. If not, restart them and run this again."
        )
