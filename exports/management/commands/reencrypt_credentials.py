"""The `reencrypt_credentials` management command."""

from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.db import connection

from exports.compat.driver_connection import open_driver_connection
from exports.conf import get_settings
from exports.database.schema import find_mismatch
from exports.models import ContactStore, DestinationSecret, StoredFile, SubscriptionSecret, Sync
from exports.support.credentials import SecretError, rotate


class Command(BaseCommand):
    """Re-encrypt all stored credentials with the first key in CREDENTIAL_KEYS.

    It is safe to run this command while the application is running.
    """

    help = __doc__ or ""
    requires_system_checks = ()

    def handle(self, *_: Any, **__: Any) -> None:
        if mismatch := find_mismatch(open_driver_connection(connection)):
            raise CommandError(mismatch)
        keys = get_settings().credential_keys
        problems = []
        rows: list[Any] = [
            *DestinationSecret.objects.all(),
            *SubscriptionSecret.objects.all(),
            *ContactStore.objects.all(),
            *Sync.objects.all(),
            *StoredFile.objects.with_content(),
        ]
        for row in rows:
            ciphertext = bytes(row.ciphertext)
            # Compare and swap, so that a password changed during this run is not overwritten.
            unchanged = type(row).objects.filter(pk=row.pk, ciphertext=ciphertext)
            try:
                unchanged.update(ciphertext=rotate(ciphertext, keys))
            except SecretError as error:
                problems.append(f"{row._meta.db_table} {row.pk}: {error}")  # noqa: SLF001 - _meta is public API
        self.stdout.write(f"{len(rows) - len(problems)} credentials are encrypted with the newest key.")
        if problems:
            raise CommandError(
                "\n".join([*problems, "Keep the older keys. Add the key that is missing, and run again."])
            )
        self.stdout.write(
            "You can remove the older keys if every process was restarted with the new CREDENTIAL_KEYS before this"
            " run. If not, restart them and run this again."
        )
