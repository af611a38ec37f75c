"""The `cancel_export` management command."""

import uuid
from argparse import ArgumentParser
from typing import Any

from django.core.management.base import CommandError

from exports.access import may_cancel
from exports.actions.request_cancellation import CancellationInput, Recorded, request_cancellation
from exports.management.export_command import EXIT_MAY_HAVE_ARRIVED, EXIT_WAITING, UserCommand
from exports.management.tenant_command import parse_text
from exports.models import ExportJob
from exports.queries.evidence_text import MAX_REASON_LENGTH
from exports.queries.outcomes import Outcome, list_standings
from exports.states import Status
lazy from exports.api.serializers import CancellationRequestSerializer


class Command(UserCommand):
    """Cancel an export.

    The exit status is 0 if nothing was or will be sent, 5 if another export waits to take its place, and 6 if the
    partner has the file, or may have.
    """

    help = __doc__ or ""
    permissions = ("view_exportjob",)  # The rest depends on the export.

    def add_arguments(self, parser: ArgumentParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("export", metavar="ID")
        parser.add_argument("--reason", default="", type=parse_text)
        parser.add_argument("--json", action="store_true", help="print what the API returns")

    def act(self, options: dict[str, Any]) -> None:
        job = self.find_export(options["export"])
        if not may_cancel(self.user, job):
            self.require("cancel_exportjob")
        if len(options["reason"]) > MAX_REASON_LENGTH:
            raise CommandError(f"--reason has more than {MAX_REASON_LENGTH:,} characters. Nothing was cancelled.")

        self.audit(job, "cancel_export")
        cancellation = CancellationInput(
            tenant_id=job.tenant_id,
            job_id=job.id,
            request_id=uuid.uuid4(),
            requested_by=self.actor,
            reason=options["reason"].strip() or None,
        )
        result = request_cancellation(cancellation)
        if not isinstance(result, Recorded):
            raise CommandError("The export or the database was busy. Run the command again.")
        if options["json"]:
            self.print_json(CancellationRequestSerializer(result.request).data)
        else:
            self.stdout.write(result.request.outcome)
        self._report(job)

    def _report(self, job: ExportJob) -> None:
        """Say what the partner gets. A request covers one export, but another may have taken its place."""
        status = 0
        for outcome, history in list_standings(job):
            other = history.job
            if outcome is Outcome.WAITING and other.status != Status.DELIVERING:
                self.say(f"Export {other.id} is still to be sent in its place. To stop the mailing, cancel that too.")
                status = max(status, EXIT_WAITING)
            elif outcome is not Outcome.NOT_SENT:
                self.say(f"The partner has the file of export {other.id}, or may have. Its page says what to do.")
                status = EXIT_MAY_HAVE_ARRIVED
        if status:
            raise SystemExit(status)
        self.say("Nothing was sent, and nothing will be.")
