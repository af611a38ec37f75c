"""The `apply_partner` management command."""

import json
from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.contrib.auth.models import User
from django.core.management.base import CommandError

from exports.access import actor_name, can_propose
from exports.actions.partner_files import DEFAULT_REASON, apply_partner_file
from exports.actions.partner_format import PartnerFile
from exports.errors import ExportError
from exports.management.tenant_command import TenantCommand


class Command(TenantCommand):
    """Propose the contract and schedules in a partner file, and print the difference. A person still approves them."""

    help = __doc__ or ""

    def add_arguments(self, parser: ArgumentParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("file", type=Path)
        parser.add_argument(
            "--author", required=True, metavar="USERNAME", help="you; the approver must be someone else"
        )
        parser.add_argument("--name", default="", help="the partner's name, instead of the one in the file")
        parser.add_argument("--reason", default=DEFAULT_REASON, help="shown to the approver")
        parser.add_argument("--credential", type=Path, metavar="FILE", help='JSON, such as {"password": "…"}')
        parser.add_argument("--check", action="store_true", help="print the difference without changing anything")
        parser.add_argument("--exit-code", action="store_true", help="with --check, exit with 1 if the file differs")

    def run(self, options: dict[str, Any]) -> None:
        tenant, file, credential, check = self.tenant, options["file"], options["credential"], options["check"]
        if options["exit_code"] and not check:
            raise CommandError("--exit-code needs --check. Nothing was changed.", returncode=2)
        author = User.objects.filter(username=options["author"], is_active=True).first()
        if author is None:
            raise CommandError("--author must be an active user's name.")
        if not can_propose(author, tenant.id):
            raise CommandError(f"{author} may not propose contracts for {tenant}. Name an administrator in --author.")
        try:
            proposal = apply_partner_file(
                tenant,
                PartnerFile.parse(file.read_text(encoding="utf-8"), name=options["name"]),
                author=actor_name(author),
                reason=options["reason"],
                credential=json.loads(credential.read_bytes()) if credential else None,
                is_dry_run=check,
            )
        except (ExportError, OSError, UnicodeDecodeError, json.JSONDecodeError) as error:
            raise CommandError(f"Nothing was changed.\n{error}") from error

        if not proposal.is_changed:
            outcome = "No differences."
        elif proposal.version:
            outcome = (
                f"Proposed version {proposal.version.version} for {proposal.destination}. Approve it in the console."
            )
        else:
            outcome = "This was a check. Nothing was changed."
        for text in (proposal.difference, outcome, *proposal.notes):
            if text:
                self.stdout.write(f"{text}\n")
        if options["exit_code"] and proposal.is_changed:
            raise SystemExit(1)
