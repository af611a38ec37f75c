"""The `export_recipients` management command."""

from argparse import ArgumentParser
from typing import Any

from django.core.management.base import CommandError

from exports.management.export_command import UserCommand
from exports.queries.recipients import NoRecipientsError, RecipientsUnknownError, Tally, stream_recipients_csv


class Command(UserCommand):
    """Print the CRM's IDs of the contacts in an export's file, as CSV."""

    help = __doc__ or ""
    permissions = ("view_exportjob", "view_contact")

    def add_arguments(self, parser: ArgumentParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("export", metavar="ID")

    def act(self, options: dict[str, Any]) -> None:
        job = self.find_export(options["export"])
        self.audit(job, "export_recipients")
        tally = Tally()
        try:
            for piece in stream_recipients_csv(job, self.actor, tally):
                self.stdout.write(piece, ending="")
        except (NoRecipientsError, RecipientsUnknownError) as error:
            raise CommandError(str(error)) from error
        if tally.deleted:
            self.say(f"Not listed, because they were deleted or erased since: {tally.deleted:,}.")
        if tally.reassigned:
            self.say(f"Not listed, because their ID has passed to someone else: {tally.reassigned:,}.")
