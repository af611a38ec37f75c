"""The `start_export` management command."""

import shlex
from argparse import ArgumentParser, ArgumentTypeError
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, Final, assert_never
from uuid import UUID

from django.core.management.base import CommandError
from rest_framework.exceptions import ParseError, ValidationError

from exports.actions import create_export as creation
from exports.actions.check_export import Forecast, build_unsaved_export
from exports.api.new_exports import NewExport
from exports.api.serializers import CreationBody, ForecastSerializer, represent_in_detail
from exports.api.strict import MAX_BODY_BYTES, parse_json
from exports.files.counts import StepKind
from exports.management import export_command
from exports.management.export_command import UserCommand
from exports.management.tenant_command import parse_text
from exports.management.waiting import describe_standing, wait_for_outcome
from exports.models import Destination, ExportJob
from exports.queries.outcomes import Outcome, find_standing
from exports.states import Status
from exports.support.ids import derive_id
from exports.support.rounding import describe_rounded

DEFAULT_TIMEOUT_SECONDS: Final = 3_600
EXIT_STATUSES: Final = {
    Outcome.NOT_SENT: export_command.EXIT_NOT_SENT,
    Outcome.WAITING: export_command.EXIT_WAITING,
    Outcome.UNKNOWN: export_command.EXIT_MAY_HAVE_ARRIVED,
}
OPTIONS: Final = {
    "destination_id": "partner",
    "name": "--name",
    "selection": "--selection",
    "column_values": "--value",
    "not_before": "--not-before",
    "check": "--check",
}
"""What the command calls each field of the API's request."""
GOES_ON: Final = "Only the waiting has ended: a started export goes on. To wait again, repeat the same command."


class Command(UserCommand):
    """Start an export, and print its ID. Repeating the command with the same --id never starts a second one.

    With --wait, the exit status is 0 if it was delivered, 4 if it was not sent, 5 if it is still waiting, and 6 if
    it may have arrived. After 6, do not start it under another --id.
    """

    help = __doc__ or ""
    permissions = ("add_exportjob",)

    def add_arguments(self, parser: ArgumentParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("partner", type=parse_text, help="the partner's name")
        parser.add_argument(
            "--id", type=_parse_id, help="required: any text that only this mailing and its retries have"
        )
        parser.add_argument("--name", type=parse_text, help="the export's name")
        parser.add_argument("--selection", type=Path, metavar="FILE", help="JSON, like the API's `selection`")
        parser.add_argument(
            "--value",
            action="append",
            default=[],
            type=_parse_value,
            metavar="HEADER=TEXT",
            help="fill a column that the contract leaves to each export",
        )
        parser.add_argument("--not-before", metavar="TIME", help="for example, 2027-01-31T09:00:00+01:00")
        parser.add_argument("--wait", action="store_true", help="wait for the outcome, for an hour at most")
        parser.add_argument("--timeout", type=_parse_seconds, metavar="SECONDS", help="wait this long at most")
        parser.add_argument("--check", action="store_true", help="only count the rows, and print what would hold it")
        parser.add_argument("--json", action="store_true", help="print what the API returns")

    def act(self, options: dict[str, Any]) -> None:
        if options["id"] is None and not options["check"]:
            raise CommandError(
                "--id is required, so that a retry sends nothing twice. Pass the run's ID.", returncode=2
            )
        try:
            new = self._read_request(options)
            given = ["--check"] if options["check"] else ["--id", options["id"]]
            command_line = shlex.join(["start_export", options["partner"], *given])
            self.audit(build_unsaved_export(new.destination, new.job_id), command_line)
            if options["check"]:
                self._check(new, as_json=options["json"])
                return
            job = self._start(new)
            if options["wait"] or options["timeout"] is not None:
                self._wait(job, options)
            else:
                if job.status != Status.QUEUED:
                    self.say(describe_standing(find_standing(job), job))
                self._print_export(job, as_json=options["json"])
        except ValidationError as error:
            raise CommandError("\n".join(["Nothing was started.", *_list_problems(error.detail)])) from error
        except KeyboardInterrupt as interruption:
            interruption.add_note(GOES_ON)
            raise

    def _read_request(self, options: dict[str, Any]) -> NewExport:
        partner = self.find_partner(options["partner"])
        values = dict(options["value"])
        if len(values) < len(options["value"]):
            raise CommandError("--value names a column twice.")

        data: dict[str, object] = {"destination_id": str(partner.id), "column_values": values}
        data |= {name: options[name] for name in ("name", "not_before") if options[name] is not None}
        if options["selection"]:
            data["selection"] = _read_selection(options["selection"])
        request = CreationBody(data=data)
        request.is_valid(raise_exception=True)
        body = dict(request.validated_data)
        if options["id"]:
            body["id"] = self._derive_export_id(partner, options["id"])
        return NewExport(partner, self.actor, body)

    def _derive_export_id(self, partner: Destination, run_id: str) -> UUID:
        """Refuse if a user has moved this run's export here from another partner, as it would then be sent twice."""
        partner_ids = self.tenant.destinations.values_list("id", flat=True)
        ids = {partner_id: derive_id(partner_id, f"start_export:{run_id}") for partner_id in partner_ids}
        started = ExportJob.objects.filter(id__in=ids.values())
        moved = started.filter(destination=partner).first()
        if moved and not started.filter(id=ids[partner.id]).exists():
            raise CommandError(
                f"This --id has started export {moved.id}, which was then moved to {partner}. Nothing was started."
            )
        return ids[partner.id]

    def _start(self, new: NewExport) -> ExportJob:
        match new.create():
            case creation.Created(job):
                self.say(f"Started export {job.id}.")
                self._warn_of_unknown_ids(new)
                return job
            case creation.Repeated(job):
                self.say(f"This --id has already started export {job.id}. No second one was started.")
                return job
            case creation.IdReused():
                raise CommandError(
                    f"This --id has already started export {new.job_id}, with other terms or for another user. "
                    "Nothing was started."
                )
            case creation.ResultUnknown():
                raise CommandError("The database did not respond. Repeat the command with the same --id.")
            case result:
                assert_never(result)

    def _wait(self, job: ExportJob, options: dict[str, Any]) -> None:
        seconds = DEFAULT_TIMEOUT_SECONDS if options["timeout"] is None else options["timeout"]
        standing = wait_for_outcome(job, seconds)
        self._print_export(standing.history.job, as_json=options["json"])
        self.say(describe_standing(standing, job))
        if standing.outcome is Outcome.WAITING:
            self.say(GOES_ON)
        if standing.outcome is not Outcome.DELIVERED:
            raise SystemExit(EXIT_STATUSES[standing.outcome])

    def _print_export(self, job: ExportJob, *, as_json: bool) -> None:
        if as_json:
            self.print_json(represent_in_detail(job))
        else:
            self.stdout.write(str(job.id))

    def _check(self, new: NewExport, *, as_json: bool) -> None:
        may_view_contacts = self.user.has_perm("exports.view_contact")
        forecast = new.check(may_view_contacts=may_view_contacts)
        if as_json:
            self.print_json(ForecastSerializer(forecast).data)
        else:
            self.stdout.write("\n".join(_describe_forecast(forecast)))
        if may_view_contacts:  # A started export shows this count to everyone, but a check must not.
            self._warn_of_unknown_ids(new)
        if ExportJob.objects.filter(id=new.job_id).exists():
            self.say(f"This --id has already started export {new.job_id}, and starts no second one.")
        self.say("This was a check. Nothing was started.")
        if forecast.rejections or forecast.holds:
            raise SystemExit(EXIT_STATUSES[Outcome.NOT_SENT if forecast.rejections else Outcome.WAITING])

    def _warn_of_unknown_ids(self, new: NewExport) -> None:
        if new.unknown_ids:
            self.say(f"IDs in the selection that match no contact: {len(new.unknown_ids):,}.")


def _describe_forecast(forecast: Forecast) -> Iterator[str]:
    for line in forecast.waterfall or ():
        is_exact = not forecast.is_rounded or line.step is StepKind.ALL_CONTACTS
        remaining = f"{line.remaining:,}" if is_exact else describe_rounded(line.remaining)
        change = f"{line.change:+,}" if line.change else ""
        yield f"{change:>11} {remaining:>16}  {line.label}"
    if forecast.is_rounded:
        yield "Exact counts, and the safety checks that count, need the permission to view contacts."
    yield from (f"Export {job_id} has the same selection, so its people may get both." for job_id in forecast.repeats)
    yield from (f"It would wait: {reason}" for reason in forecast.holds)
    yield from (f"It would not be sent: {reason}" for reason in forecast.rejections)


def _read_selection(path: Path) -> object:
    try:
        with path.open("rb") as file:
            content = file.read(MAX_BODY_BYTES + 1)
        if len(content) > MAX_BODY_BYTES:
            raise CommandError(f"{path} is larger than {MAX_BODY_BYTES:,} bytes.")
        return parse_json(content)
    except (OSError, ValueError, ParseError) as error:
        raise CommandError(f"--selection cannot be read as JSON: {error}") from error


def _list_problems(detail: object, place: str = "") -> Iterator[str]:
    """Yield a line for each message in REST framework's nested errors."""
    if isinstance(detail, Mapping):
        for key, inner in detail.items():
            if not place:
                yield from _list_problems(inner, OPTIONS[key])
            else:
                yield from _list_problems(inner, place if key == "non_field_errors" else f"{place} → {key}")
    elif isinstance(detail, list):
        for inner in detail:
            yield from _list_problems(inner, place)
    else:
        yield f"{place}: {detail}"


def _parse_id(text: str) -> str:
    if not text.strip():
        raise ArgumentTypeError("it is empty, perhaps because a variable is not set")
    return parse_text(text)


def _parse_value(text: str) -> tuple[str, str]:
    header, equals, value = parse_text(text).rpartition("=")
    if not equals:
        raise ArgumentTypeError("expected HEADER=TEXT")
    return header, value


def _parse_seconds(text: str) -> int:
    if not text.isdecimal():
        raise ArgumentTypeError("expected a whole number of seconds")
    return int(text)
