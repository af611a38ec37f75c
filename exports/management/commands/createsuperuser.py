"""Django's `createsuperuser` command, with an entry in the audit log."""

from typing import Any

from django.contrib.auth.management.commands import createsuperuser

from exports.management.audited import audit_saved_users


class Command(createsuperuser.Command):
    """Create an owner, and record it in the audit log."""

    def handle(self, *args: Any, **options: Any) -> Any:
        with audit_saved_users("createsuperuser", "Created owner"):
            return super().handle(*args, **options)
