"""The pages that archive a partner and ask it to delete the data that it received."""

from collections.abc import Iterator
from functools import cached_property
from typing import Any, Final

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.mail import EmailMessage
from django.db.models import Max, Min, QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect
from django.utils import timezone

from exports.actions.archive_destination import archive_destination, find_cancellable, find_delivering
from exports.admin.base.access import audit, current_user
from exports.admin.base.formats import counted
from exports.admin.base.forms import ActionForm, long_text
from exports.admin.base.mail_failures import report_mail_failure
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import Notice
from exports.admin.partners.base import PartnerFormPage, destination_url
from exports.contracts.versions import read_contract
from exports.models import Destination, ExportJob, StoredFile
from exports.models.downloads import has_unfetched_file
from exports.queries.responses import find_awaiting_response
from exports.states import Status
from exports.support.dates import format_day

SUBJECT: Final = "Please delete the personal data that you received from us"
LETTER: Final = (
    "Hello,\n\n"
    "Our partnership has ended, and you will receive no further files from us.\n\n"
    "Please delete all personal data in the files that we sent you {days}, including copies and incomplete uploads, "
    "and have anyone you passed it to do the same. If we have an account with you, please close it.\n\n"
    "Please confirm in writing when you have done so, or tell us which law requires you to keep the data.\n\n"
    "{sender}"
)
NOT_ARCHIVED_YET: Final = Notice(
    "amber",
    "The partner is disabled, but not archived yet.",
    ("An export is being delivered, or could not be cancelled just now. Archive the partner when it has ended.",),
)


def _find_possibly_received(destination: Destination) -> QuerySet[ExportJob]:
    """Return the authorized exports, except files that nobody downloaded. Even a failed one can leave a file behind."""
    authorized = ExportJob.objects.filter(destination=destination, delivery_authorized_at__isnull=False)
    return authorized.exclude(has_unfetched_file())


def may_hold_data(destination: Destination) -> bool:
    return _find_possibly_received(destination).exists()


class ArchiveForm(ActionForm):
    reason = long_text("Reason", help_text="Saved permanently in the audit log.", rows=2)


class ArchiveView(PartnerFormPage):
    permission = "change_destination"
    stale_guard = StaleGuard.NONE
    form_class = ArchiveForm
    title = "Archive {record}"
    submit_label = "Archive permanently"
    is_dangerous = True

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(effects=list(self._list_effects()), **kwargs)

    def _list_effects(self) -> Iterator[str]:
        destination = self.destination
        yield "Nothing is exported to this partner again. To work with it later, add it as a new partner."
        if count := destination.schedules.exclude(next_run_at=None).count():
            yield f"Stops {counted(count, 'schedule')}."
        if count := find_cancellable(destination).count():
            yield f"Cancels {counted(count, 'export')}."
        if count := find_delivering(destination).count():
            yield (
                f"Cannot cancel {counted(count, 'export')} in delivery. "
                "The partner is only disabled, so archive it again when the delivery has ended."
            )

        stored = StoredFile.objects.with_content().filter(job__destination=destination, expires_at__gt=timezone.now())
        if count := stored.count():
            yield f"{counted(count, 'stored file')} can no longer be downloaded."
        if self.versions.proposed or destination.drafts.exists():
            yield "Discards contract changes that are not approved."
        if destination.secrets.exists():
            yield "Deletes the stored passwords and keys."

        awaited = find_awaiting_response(destination.id, timezone.now())
        if count := awaited.filter(status=Status.OUTCOME_UNKNOWN).count():
            yield f"Stops checking {counted(count, 'export')} with an unknown outcome. You can still reconcile by hand."
        if count := awaited.filter(status=Status.COMPLETED).count():
            yield f"Stops waiting for the partner to acknowledge or reject {counted(count, 'file')}."

        contract = read_contract(destination.active_contract_id)
        if contract and contract.uploads_notices:
            yield "Privacy notices can no longer be uploaded, so each one becomes a task."
        yield "Keeps the exports, receipts, contracts and the record of who was in each file."

    def act(self, form: ArchiveForm) -> HttpResponse:
        destination = self.destination
        reason = form.cleaned_data["reason"]
        if not archive_destination(destination, archived_by=self.actor, reason=reason):
            return self.render(form=form, notice=NOT_ARCHIVED_YET, status=409)
        return self.respond_if_archived()

    def respond_if_archived(self) -> HttpResponse:
        page = "deletion_request" if may_hold_data(self.destination) else "change"
        return redirect(destination_url(self.destination, page))


class DeletionRequestForm(ActionForm):
    to = forms.EmailField(label="Send to")


class DeletionRequestView(PartnerFormPage):
    """Shows a letter that asks an archived partner to delete its data (GDPR article 28(3)(g)), and emails it."""

    permission = "change_destination"
    stale_guard = StaleGuard.NONE
    template_name = "admin/exports/partner/deletion_request.html"
    form_class = DeletionRequestForm
    title = "Ask {record} to delete its data"
    success_message = "The deletion request was sent."
    allows_archived = True

    def intercept(self) -> HttpResponse | None:
        if self.destination.archived_at and may_hold_data(self.destination):
            return None
        return redirect(self.get_back_url())

    @cached_property
    def letter(self) -> str:
        """The text of the request. It names no contact, so it may go to any address."""
        received = _find_possibly_received(self.destination)
        period = received.aggregate(first=Min("delivery_authorized_at"), last=Max("delivery_authorized_at"))
        first = format_day(timezone.localdate(period["first"]))
        last = format_day(timezone.localdate(period["last"]))
        days = f"on {last}" if first == last else f"from {first} to {last}"
        return LETTER.format(days=days, sender=self.destination.tenant.name)

    def get_initial(self) -> dict[str, Any]:
        contract = read_contract(self.destination.active_contract_id)
        if contract is None or not contract.emails_notices:
            return {"to": ""}
        return {"to": contract.notices_to}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(subject=SUBJECT, can_send=settings.HAS_MAIL_SERVER, **kwargs)

    def act(self, form: DeletionRequestForm) -> None:
        address = form.cleaned_data["to"]
        sender = current_user(self.request).email
        try:
            EmailMessage(SUBJECT, self.letter, to=[address], reply_to=[sender] if sender else None).send()
        except OSError as error:
            reason = report_mail_failure(self.request, "deletion_request_not_sent", error)
            raise ValidationError(f"The email could not be sent, so copy the text. {reason}") from error
        audit(self.request, "Sent deletion request", self.destination, f"To {address}.")
