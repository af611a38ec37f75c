"""The page on which the recipient of a download export fetches its file."""

from collections.abc import Mapping
from typing import Any, Final

from django.forms import Form
from django.http import HttpRequest, HttpResponse

from exports.access import actor_name
from exports.admin.base.access import audit, current_user
from exports.admin.base.reauthentication import require_reauthentication
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import REFRESH_HEADER, Notice
from exports.admin.exports.action_page import ExportAction, render_busy
from exports.admin.exports.remedies import repeat_url
from exports.admin.exports.situations import Situation
from exports.admin.exports.urls import export_url
from exports.admin.transports.file_response import respond_with_file
from exports.models import ExportJob
from exports.states import Status
from exports.support.credentials import SecretError
from exports.transports.stored.downloading import Access, DownloadRefusedError, check_access, start_download
from exports.transports.stored.storage import FileUnreadableError

_REFUSALS: Final[Mapping[Access, tuple[int, str]]] = {
    Access.NOT_STORED: (404, "This export has no file to download."),
    Access.NOT_RECIPIENT: (403, "Only the user who started this export can download it."),
    Access.NOT_DOWNLOADER: (403, "Downloading requires the role Downloaders."),
    Access.EXPIRED: (410, "A file can be downloaded for one hour only."),
    Access.DELETED: (410, "The file no longer exists."),
    Access.CONTACT_SUPPRESSED: (409, "Someone in this file has objected since it was built."),
    Access.OPTED_OUT: (409, "Someone in this file has opted out since it was built."),
    Access.DISABLED: (409, "Exports to this partner are disabled."),
    Access.HELD: (409, "Exports to this partner are paused. Try again when they resume."),
}
_NEEDS_NEW_FILE: Final = frozenset({Access.EXPIRED, Access.DELETED, Access.CONTACT_SUPPRESSED, Access.OPTED_OUT})


class DownloadView(ExportAction):
    name = "file"
    label = "Download"
    permission = "download_exportjob"
    stale_guard = StaleGuard.CUSTOM  # `start_download()` checks the file again.
    template_name = "admin/exports/transports/download/file.html"
    title = "Download the file"

    @classmethod
    def accepts(cls, request: HttpRequest, situation: Situation) -> bool:
        # `check_access()` decides. The checks before it spare a list one query for each row.
        job = situation.job
        if job.status != Status.COMPLETED or job.created_by != actor_name(request.user):
            return False
        file = situation.history.stored_file
        if file is None or file.ended_by:
            return False
        return check_access(job, current_user(request).id) is Access.ALLOWED

    def get(self, *_: Any, **__: Any) -> HttpResponse:
        access = check_access(self.record, current_user(self.request).id)
        if access is not Access.ALLOWED:
            return self._render_refusal(self.record, access)

        # Ask now. A download leaves the browser on the page that started it, which must not be the prompt.
        if REFRESH_HEADER not in self.request.headers:
            require_reauthentication(self.request)
        return self.render()

    def act(self, _form: Form) -> Any:
        """Record a download, and stream the file."""
        require_reauthentication(self.request, keep_form=False)
        job = self.record
        try:
            chunks = start_download(job, user_id=current_user(self.request).id)
        except DownloadRefusedError as error:
            return self._render_refusal(job, error.access)
        except (FileUnreadableError, SecretError) as error:
            notice = Notice("red", "The stored file cannot be read.", (str(error),), (("Run again", repeat_url(job)),))
            return self.render_notice(notice)

        audit(self.request, "Downloaded the file of an export", job)
        return respond_with_file(job, chunks)

    def _render_refusal(self, job: ExportJob, access: Access) -> HttpResponse:
        if access is Access.BUSY:
            return render_busy(self.request, "The database is busy. Try again.", export_url(job.id))

        status, reason = _REFUSALS[access]
        if self.request.method != "POST":
            status = 200  # The page was shown, and no download was refused.
        links = []
        if access in _NEEDS_NEW_FILE:
            links.append(("Run again", repeat_url(job)))
        notice = Notice("amber", "The file cannot be downloaded.", (reason,), tuple(links))
        return self.render_notice(notice, status=status)
