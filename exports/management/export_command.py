"""The base of the commands with which a script starts, cancels and reads exports."""

import json
from argparse import ArgumentParser
from typing import Any, ClassVar, Final

from django.contrib.auth.models import User
from django.core.management.base import CommandError

from exports.access import TenantScope, actor_name, find_tenant_scope, name_roles
from exports.actors import AccessChangedError, Actor, guard_writes
from exports.management.tenant_command import TenantCommand, parse_text
from exports.models import AuditEntry, ExportJob
from exports.models.audit import RAN_COMMAND
from exports.queries.exports import as_uuid, find_export

# 1 is an error, 2 a wrong option, and 3 a wrong setting.
EXIT_NOT_SENT: Final = 4
EXIT_WAITING: Final = 5
EXIT_MAY_HAVE_ARRIVED: Final = 6


class ExportCommand(TenantCommand):
    @property
    def scope(self) -> TenantScope:
        return TenantScope(frozenset({self.tenant.id}))

    def print_json(self, value: object) -> None:
        self.stdout.write(json.dumps(value, indent=2, ensure_ascii=False, default=str))

    def say(self, message: str) -> None:
        """Write for a person. Standard output is for the script."""
        self.stderr.write(message, style_func=str)


class UserCommand(ExportCommand):
    """Acts for the user in `--user`, with their permissions. Whoever has the installation's secrets may name anyone."""

    permissions: ClassVar[tuple[str, ...]]
    user: User

    def add_arguments(self, parser: ArgumentParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("--user", required=True, type=parse_text, metavar="USERNAME", help="for whom it acts")

    def run(self, options: dict[str, Any]) -> None:
        user = User.objects.filter(username=options["user"], is_active=True, is_staff=True).first()
        if user is None:
            raise CommandError(f"There is no active user {options['user']!r}.")
        self.user = user
        try:
            with guard_writes(Actor.of_user(user.id)):
                if not find_tenant_scope(user).covers(self.tenant.id):
                    raise CommandError(f"{user} is not a member of {self.tenant}.")
                for permission in self.permissions:
                    self.require(permission)
                self.act(options)
        except AccessChangedError as error:
            raise CommandError(f"The access of {user} has just changed. Run the command again.") from error

    def act(self, options: dict[str, Any]) -> None:
        raise NotImplementedError

    @property
    def actor(self) -> str:
        return actor_name(self.user)

    def require(self, permission: str) -> None:
        if not self.user.has_perm(f"exports.{permission}"):
            raise CommandError(f"{self.user} may not do this. It needs the role {name_roles(permission)}.")

    def find_export(self, text: str) -> ExportJob:
        job = find_export(self.scope, as_uuid(text), actor=self.actor)
        if job is None:
            raise CommandError(f"{self.tenant} has no export with the ID {text!r}. `list_exports` prints the IDs.")
        return job

    def audit(self, job: ExportJob, command_line: str) -> None:
        """Call this before the action, whose own record names only the user, so that a kill cannot lose it."""
        AuditEntry.objects.record(self.actor, RAN_COMMAND, job, command_line)
