"""The page that counts an export's recipients, and offers them as a CSV file."""

from collections.abc import Mapping
from typing import Any, Final

from django.http import StreamingHttpResponse

from exports.admin.base.views import Notice, Page
from exports.admin.exports.action_page import EXPORT
from exports.delivery.facts import is_unclear_rejection
from exports.models import ExportJob
from exports.queries.history import History, load_history
from exports.queries.recipients import (
    NoRecipientsError,
    Recipients,
    RecipientStatus,
    RecipientsUnknownError,
    stream_recipients_csv,
)

WARNINGS: Final[Mapping[RecipientStatus, Notice]] = {
    RecipientStatus.OUTCOME_UNKNOWN: Notice("amber", "We do not know whether the partner got this file."),
    RecipientStatus.DISPUTED: Notice("amber", "It is disputed whether the partner got this file."),
    RecipientStatus.RECALLED: Notice("amber", "This file was recalled, so the partner may not have used it."),
}


def _choose_warning(status: RecipientStatus, history: History) -> Notice | None:
    if status is RecipientStatus.DISPUTED and (rejection := history.partner_rejection):
        verb = "may have" if is_unclear_rejection(rejection) else "has"
        return Notice("amber", f"The partner {verb} rejected this file.")
    return WARNINGS.get(status)


class RecipientsView(Page[ExportJob]):
    """Shows only counts. With `?format=csv`, it streams the IDs, which is audited."""

    parent = EXPORT
    permission = ("view_exportjob", "view_contact")
    template_name = "admin/exports/export_recipients.html"
    title = "Recipients"

    def get(self, *_: Any, **__: Any) -> Any:
        job = self.record
        is_download = self.request.GET.get("format") == "csv"
        try:
            if is_download:
                pieces = stream_recipients_csv(job, self.actor)
                headers = {"Content-Disposition": f'attachment; filename="recipients-{job.id}.csv"'}
                return StreamingHttpResponse(pieces, content_type="text/csv; charset=utf-8", headers=headers)
            history = load_history(job)
            recipients = Recipients.of(history)
            return self.render(tally=recipients.count(), notice=_choose_warning(recipients.status, history))
        except (NoRecipientsError, RecipientsUnknownError) as error:
            status = 409 if is_download else 200
            return self.render_notice(Notice("grey", str(error)), status=status, back=self.get_back_url())
