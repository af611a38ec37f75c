"""Django's `changepassword` command, with an entry in the audit log."""

from typing import Any

from django.contrib.auth.management.commands import changepassword

from exports.management.audited import audit_saved_users


class Command(changepassword.Command):
    """Change a user's password, and record it in the audit log."""

    def handle(self, *args: Any, **options: Any) -> Any:
        with audit_saved_users("changepassword", "Changed password"):
            return super().handle(*args, **options)
