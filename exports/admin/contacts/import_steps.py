"""Decides what an import's page says about its status, and which buttons it offers to one user."""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Final, NamedTuple, assert_never

from django.http import HttpRequest
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.utils.text import get_text_list

from exports.access import IMPORT_PERMISSIONS
from exports.admin.base.access import may
from exports.admin.base.buttons import Button, LinkButton, Style, SubmitButton
from exports.admin.base.colleagues import advise
from exports.admin.base.formats import time_tag
from exports.imports.background import describe_wait
from exports.models import ContactImport, ImportMode, ImportSource, ImportStatus, ImportTarget, SyncFile
from exports.models.imports import StallCause
from exports.queries.attention import STALLED_SOURCES

NOTHING_YET: Final = "Nothing has changed yet."


class Paragraph(NamedTuple):
    """A paragraph of a notice. `headline` comes first, in bold."""

    headline: str = ""
    text: str = ""


@dataclass
class ImportSteps:
    request: HttpRequest
    record: ContactImport

    @property
    def may_decide(self) -> bool:
        return may(self.request, IMPORT_PERMISSIONS[self.record.target])

    @property
    def may_overwrite(self) -> bool:
        """Whether the user is offered to overwrite the newer data that this import would keep."""
        record = self.record
        return self.may_decide and record.status == ImportStatus.WAITING and record.source == ImportSource.CONSOLE

    @cached_property
    def choose_feed_url(self) -> str:
        """Empty unless the user can give the import another feed."""
        if self.may_decide and may(self.request, "view_contact") and self.record.can_choose_feed:
            return reverse("admin:import_feed", args=[self.record.id])
        return ""

    def choose_buttons(self) -> list[Button]:
        if not self.may_decide:
            return []
        buttons = list(self._list_status_buttons())
        if self.record.is_open_failure or self._is_source_stalled:
            buttons.append(_submit("Dismiss", "dismiss"))
        return buttons

    def _list_status_buttons(self) -> Iterator[Button]:
        status = ImportStatus(self.record.status)
        match status:
            case ImportStatus.MAPPING:
                yield from self._offer_mapping("Map columns", Style.PRIMARY)
                yield _cancel()
            case ImportStatus.QUEUED | ImportStatus.RUNNING:
                yield _cancel()
            case ImportStatus.WAITING if self.record.question:
                yield from self._offer_mapping("Change mapping")  # The answer has a form of its own.
                yield _cancel()
            case ImportStatus.WAITING if self.record.risks:
                yield _submit("Import anyway", "confirm")
                yield from self._offer_mapping("Change mapping")
                # If exports wait for this import, cancelling is no safer: they would go on without its opt-outs.
                yield _cancel(Style.SECONDARY if self.record.holds_exports else Style.PRIMARY)
            case ImportStatus.WAITING:
                yield from self._offer_mapping("Change mapping")
                yield _cancel()
                if self.record.settings.deletes_field:
                    yield _submit("Delete the field and its values", "confirm", Style.DANGEROUS)
                else:
                    yield _submit("Confirm import", "confirm", Style.PRIMARY)
            case ImportStatus.COMPLETED:
                yield from self._offer_result()
            case ImportStatus.FAILED:
                yield from self._offer_sync()
            case ImportStatus.UNCHANGED | ImportStatus.CANCELED:
                pass
            case _:
                assert_never(status)

    def _offer_mapping(self, label: str, style: Style = Style.SECONDARY) -> Iterator[Button]:
        if self.record.can_be_mapped:
            yield LinkButton(label, reverse("admin:import_mapping", args=[self.record.id]), style)

    def _offer_result(self) -> Iterator[Button]:
        target = ImportTarget(self.record.target)
        match target:
            case ImportTarget.CONTACTS:
                yield LinkButton("View contacts", reverse("admin:exports_contact_changelist"))
            case ImportTarget.OBJECTIONS:
                yield LinkButton("View requests", reverse("admin:privacy_requests"))
            case ImportTarget.LIST:
                pass  # The import's details link to the list.
            case _:
                assert_never(target)

    def _offer_sync(self) -> Iterator[Button]:
        sync_id = self.record.sync_id
        if sync_id is None or not may(self.request, "change_databasesync"):
            return
        if self.record.is_open_failure:
            yield SubmitButton("Run the sync now", Style.PRIMARY, url=reverse("admin:sync_run", args=[sync_id]))
        yield LinkButton("Edit sync", reverse("admin:sync_edit", args=[sync_id]))

    def describe_status(self) -> Iterator[Paragraph]:
        """Yield the first paragraphs of the notice. A completed import has no notice."""
        record = self.record
        status = ImportStatus(record.status)
        match status:
            case ImportStatus.MAPPING if record.detail:
                yield Paragraph(record.detail, NOTHING_YET)
            case ImportStatus.MAPPING:
                yield Paragraph(text="The columns are not mapped yet.")
            case ImportStatus.QUEUED:
                yield _describe_queued(record)
            case ImportStatus.RUNNING:
                yield Paragraph(text=f"{record.rows_read:,} rows read.")
            case ImportStatus.WAITING if record.question and record.question.column:
                columns = get_text_list([f"“{question.column}”" for question in record.questions], "and")
                yield Paragraph(f"This file has {columns}, which may say who must be left out.", NOTHING_YET)
            case ImportStatus.WAITING if record.question:
                yield Paragraph(record.question.summary, f"{record.question.note} {NOTHING_YET}")
            case ImportStatus.WAITING:
                yield from _describe_preview(record)
            case ImportStatus.UNCHANGED | ImportStatus.FAILED | ImportStatus.CANCELED:
                subject = "No contact" if record.target == ImportTarget.CONTACTS else "Nothing"
                yield Paragraph(record.detail, f"{subject} was changed.")
            case ImportStatus.COMPLETED:
                pass
            case _:
                assert_never(status)

    def list_advice(self) -> Iterator[str]:
        """Yield the notice's further paragraphs: who decides or what is at stake, and which exports wait."""
        record = self.record
        if record.needs_decision and not self.may_decide:
            yield self._advise("review this import")
        elif warning := _warn_of_skipping(record):
            yield warning
        if record.holds_exports:
            yield _describe_hold(record)

    def describe_stall(self) -> Paragraph | None:
        """Return the warning about the import's source, if one is due."""
        if not self._is_source_stalled:
            return None

        condition = "the source has been retired"
        cause = StallCause(self.record.stall_cause)
        match cause:
            case StallCause.NO_CHANGE:
                headline = "No later import from this source has changed anything, which is unusual."
            case StallCause.NO_FILE:
                headline = "A new file is overdue."
            case StallCause.OLD_FILES:
                headline = "A current file is overdue."
            case StallCause.OVERWRITTEN:
                headline = "A file of new changes was overwritten."
                condition = "the sender has only corrected the file"
            case _:
                assert_never(cause)

        sentences = ["Opt-outs may not be arriving."]
        if self.record.status == ImportStatus.COMPLETED:  # Any other import shows its detail with its status.
            sentences.append(self.record.detail)
        sentences.append(self._advise(f"dismiss this warning if {condition}"))
        return Paragraph(headline, " ".join(sentences))

    @cached_property
    def _is_source_stalled(self) -> bool:
        return STALLED_SOURCES.find_due().filter(id=self.record.id).exists()

    def _advise(self, step: str) -> str:
        return advise(self.request, self.record.tenant_id, IMPORT_PERMISSIONS[self.record.target], step)


def _submit(label: str, action: str, style: Style = Style.SECONDARY) -> Button:
    return SubmitButton(label, style, name="action", value=action)


def _cancel(style: Style = Style.SECONDARY) -> Button:
    return _submit("Cancel import", "cancel", style)


def _describe_queued(record: ContactImport) -> Paragraph:
    if record.detail:
        return Paragraph(record.detail, "The run is tried again for some minutes, and new exports wait for it.")
    if record.queued_at > timezone.now():
        return Paragraph(text="The run was stopped for an erasure, and starts again within a minute.")
    return Paragraph(text=format_html("Queued {}. {}", time_tag(record.queued_at), describe_wait(record)))


def _describe_preview(record: ContactImport) -> Iterator[Paragraph]:
    if record.risks:
        *others, last = _describe_risks(record)
        yield from others
        yield Paragraph(last.headline, f"{last.text} {NOTHING_YET}")
    else:
        yield Paragraph(text=f"This is a preview. {NOTHING_YET}")

    if record.source == ImportSource.CONSOLE and record.target == ImportTarget.CONTACTS:
        fate = "deleted" if record.mode == ImportMode.FULL else "kept"
        yield Paragraph(text=f"Contacts that are not in this file will be {fate}.")
    if record.overwrites_newer:
        yield Paragraph("This file will overwrite newer data, including any opt-outs that its feed can end.")


def _describe_risks(record: ContactImport) -> Iterator[Paragraph]:
    for risk in record.risks:
        first_line, *lines = risk.note.split("\n")
        yield Paragraph(risk.summary, first_line)
        yield from (Paragraph(text=line) for line in lines)


def _warn_of_skipping(record: ContactImport) -> str:
    """Say what is lost if the import is cancelled or dismissed. Empty if nothing is."""
    if record.file:
        return _warn_of_skipping_file(record, record.file)
    if record.holds_exports and (record.is_unconfirmed or not record.sync_id):
        verb = "dismiss" if record.finished_at else "cancel"
        return f"If you {verb} the import, exports go on, and any opt-outs in it are lost. Import corrected data first."
    return ""


def _warn_of_skipping_file(record: ContactImport, file: SyncFile) -> str:
    if record.is_unconfirmed:
        return "If you cancel the import, this file is skipped for good, with any opt-outs in it."
    if not record.is_open_failure:
        return ""
    if file.is_listed:
        return (
            "Each run tries this file again while it is on the server. "
            "If you dismiss the import, the file is skipped for good, with any opt-outs in it."
        )
    if file.sync.repeats_earlier_files:
        return ""
    missing = "this file" if file.name else "the files of that time"
    return f"Opt-outs may be missing. Have the sender deliver {missing} again before you dismiss this import."


def _describe_hold(record: ContactImport) -> str:
    exports = "New exports that use the list" if record.target == ImportTarget.LIST else "New exports"
    text = f"{exports} are held until {_describe_end_of_hold(record)}."
    if record.finished_at and record.sync and record.sync.next_run_at:
        text += " After a dismissal, the sync runs again before they start."
    return text


def _describe_end_of_hold(record: ContactImport) -> str:
    if not record.finished_at:
        if record.is_unconfirmed or not record.sync_id:
            return "this import is completed or cancelled"
        return "this import is completed"
    if record.source == ImportSource.SYNC and record.sync_id is None:  # A deleted sync has no later run.
        return "this import is dismissed"
    if record.file is None or record.file.sync.repeats_earlier_files:
        return "this import is dismissed or a later one makes up for it"
    if record.file.is_listed:
        return "this import is dismissed or its file is repaired"
    return "this import is dismissed"
