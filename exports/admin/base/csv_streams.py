"""CSV downloads of any length, in constant memory."""

import csv
import io
from collections.abc import Iterable

from django.contrib import messages
from django.db import transaction
from django.http import FileResponse, HttpRequest, HttpResponseBase
from django.shortcuts import redirect

from exports.access import TenantScope, actor_name
from exports.errors import NoSpaceError
from exports.files.columns import escape_formula
from exports.files.temporary import open_temporary
from exports.models import AuditEntry, Tenant
from exports.models.audit import DOWNLOADED_REPORT


def stream_report(
    request: HttpRequest, name: str, rows: Iterable[Iterable[object]], scope: TenantScope, *, back_url: str
) -> HttpResponseBase:
    """Return a download of `rows`, the first of which is the header, and record it in each tenant's audit log.

    The rows pass through a temporary file. Their cursor could not stay open for a slow client, because another thread
    may produce the response's next block. An error therefore also gives an error page, and never a short file.
    """
    actor = actor_name(request.user)
    text = io.TextIOWrapper(open_temporary(actor), encoding="utf-8", newline="")
    try:
        with transaction.atomic():  # Outside of one, PostgreSQL would store the cursor's whole result first.
            csv.writer(text).writerows(map(escape_formula, row) for row in rows)
        text.seek(0)
    except NoSpaceError as error:
        text.buffer.raw.close()  # type: ignore[attr-defined] # closing the buffers would write again
        messages.error(request, f"The report could not be written. {error}")
        return redirect(back_url)

    tenants = scope.narrow(Tenant.objects.all(), "id")
    AuditEntry.objects.record_each(actor, DOWNLOADED_REPORT, ((tenant, name) for tenant in tenants))
    return FileResponse(text.detach(), as_attachment=True, filename=name, content_type="text/csv; charset=utf-8")
