"""The page on which the recipient of a download export fetches its file."""

from collections.abc import Mapping
from typing import Final

from django.http import HttpRequest, StreamingHttpResponse
from django.http.response import HttpResponseBase
from django.utils.http import content_disposition_header
from django.views.decorators.http import require_http_methods

from exports.admin.access import audit, current_user
from exports.admin.exports.action_page import (
    ExportAction,
    export_url,
    render_busy,
    render_export_notice,
    render_export_page,
    repeat_url,
)
from exports.admin.views import Notice
from exports.models import ExportJob, StoredFile
from exports.states import Status
from exports.support.credentials import SecretError
from exports.transports.download.downloading import Access, DownloadRefusedError, check_access, start_download
from exports.transports.download.storage import FileUnreadableError

TITLE: Final = "Download the file"

_REFUSALS: Final[Mapping[Access, tuple[int, str]]] = {
    Access.NOT_STORED: (404, "This export has no file to download."),
    Access.NOT_RECIPIENT: (403, "Only the user who started this export can download it."),
    Access.NOT_DOWNLOADER: (403, "Downloading requires the role Downloaders."),
    Access.EXPIRED: (410, "A file can be downloaded for one hour only."),
    Access.DELETED: (410, "The file no longer exists."),
    Access.CONTACT_SUPPRESSED: (409, "Someone in this file has objected since it was built."),
    Access.DISABLED: (409, "Exports to this partner are disabled."),
    Access.HELD: (409, "Exports to this partner are paused. Try again when they resume."),
}
_NEEDS_NEW_FILE: Final = frozenset({Access.EXPIRED, Access.DELETED, Access.CONTACT_SUPPRESSED})


@require_http_methods(["GET", "HEAD", "POST"])
def download_view(request: HttpRequest, job: ExportJob) -> HttpResponseBase:
    """Show the button or, for a POST request, record a download and send the file."""
    user_id = current_user(request).id
    if request.method != "POST":
        if (access := check_access(job, user_id)) is not Access.ALLOWED:
            return _render_refusal(request, job, access)
        return render_export_page(request, job, "admin/exports/transports/download/file.html", TITLE)
    try:
        chunks = start_download(job, user_id)
    except DownloadRefusedError as error:
        return _render_refusal(request, job, error.access)
    except (FileUnreadableError, SecretError) as error:
        notice = Notice("red", "The stored file cannot be read.", (str(error),), (("Run again", repeat_url(job)),))
        return render_export_notice(request, job, TITLE, notice, status=409)
    audit(request, "Downloaded the file of an export", job)
    headers = {
        "Content-Disposition": content_disposition_header(as_attachment=True, filename=str(job.expected_file_name)),
        # Browsers discard a file that ends early.
        "Content-Length": job.expected_file_bytes,
    }
    return StreamingHttpResponse(chunks, content_type="application/octet-stream", headers=headers)


def _render_refusal(request: HttpRequest, job: ExportJob, access: Access) -> HttpResponseBase:
    if access is Access.BUSY:
        return render_busy(request, "The database is busy. Try again.", export_url(job.id))
    status, reason = _REFUSALS[access]
    links = (("Run again", repeat_url(job)),) if access in _NEEDS_NEW_FILE else ()
    notice = Notice("amber", "The file cannot be downloaded.", (reason,), links)
    return render_export_notice(request, job, TITLE, notice, status=status if request.method == "POST" else 200)


def _is_offered(job: ExportJob) -> bool:
    if job.status != Status.COMPLETED or not job.destination.is_download or job.destination.archived_at:
        return False
    file = StoredFile.objects.filter(job_id=job.id).first()
    return file is not None and file.ended_by is None


DOWNLOAD: Final = ExportAction(
    name="file",
    label="Download",
    permission="download_exportjob",
    view=download_view,
    is_offered=_is_offered,
    is_personal=True,
    requires_reauthentication=True,
)
