"""The CSV download of the exports that match the list's filter."""

from collections.abc import Iterator
from functools import cache
from typing import Any, Final
from uuid import UUID

from django.contrib import messages
from django.db.models import OuterRef, QuerySet, Subquery
from django.db.models.functions import JSONArray
from django.http import HttpRequest
from django.shortcuts import redirect

from exports.access import TenantScope
from exports.admin.base import navigation
from exports.admin.base.csv_streams import stream_report
from exports.admin.base.views import Page
from exports.admin.exports.filter_form import ExportFilterForm
from exports.contracts.versions import prefetch_contracts, read_contract
from exports.models import AuthorizedFile, CreationRequest, DestinationContract, ExportAttemptEvent, ExportJob
from exports.queries.exports import NEWEST_FIRST
from exports.states import EventKind

MAX_DOWNLOAD_ROWS: Final = 500_000
EXPORT_COLUMNS: Final = {
    "id": "id",
    "tenant": "tenant__slug",
    "partner": "destination__name",
    "status": "status",
    "failure_reason": "failure_reason",
    "created_at": "created_at",
    "created_by": "created_by",
    "authorized_at": "delivery_authorized_at",
    "file_name": "expected_file_name",
    "rows": "file_rows",
    "bytes": "expected_file_bytes",
    "sha256": "expected_file_sha256",
    "replaces": "replaces_job_id",
    "name": "export_name",
}
"""Maps each header to the ORM lookup that supplies its values."""
CONTRACT_COLUMNS: Final = ("purposes", "columns", "contract_version", "approved_by")
"""These describe the version under which the export was built, and are empty if it never was."""


class DownloadView(Page[Any]):
    """Times are in UTC. If there are too many exports, it refuses rather than truncates."""

    parent = navigation.EXPORTS
    permission = "view_exportjob"

    def get(self, request: HttpRequest, *_: Any, **__: Any) -> Any:
        form = ExportFilterForm(request, request.GET)
        list_url = f"{self.get_back_url()}?{request.GET.urlencode()}"
        if not form.is_valid():
            return redirect(list_url)
        exports = form.get_exports()
        if exports.order_by()[MAX_DOWNLOAD_ROWS:].exists():
            messages.warning(request, f"More than {MAX_DOWNLOAD_ROWS:,} exports match. Choose a shorter date range.")
            return redirect(list_url)
        return stream_report(request, "exports.csv", _list_rows(exports, form.scope), form.scope, back_url=list_url)


def _list_rows(exports: QuerySet[ExportJob], scope: TenantScope) -> Iterator[list[object]]:
    yield [*EXPORT_COLUMNS, *CONTRACT_COLUMNS]
    versions = scope.narrow(DestinationContract.objects.all(), "destination__tenant_id")
    prefetch_contracts(versions.values_list("id", flat=True))
    describe = cache(_describe_contract)

    claims = ExportAttemptEvent.objects.filter(
        job_id=OuterRef("id"), attempt_id=OuterRef("attempt_id"), kind=EventKind.CLAIMED
    )
    version = JSONArray("contract_id", "contract__version", "contract__decision__decided_by")
    rows = exports.order_by(*NEWEST_FIRST.ordering()).annotate(
        file_rows=Subquery(AuthorizedFile.objects.filter(attempt_id=OuterRef("attempt_id")).values("rows")),
        export_name=Subquery(CreationRequest.objects.filter(job_id=OuterRef("id")).values("name")),
        claimed=Subquery(claims.values(described=version)),
    )
    for *cells, claimed in rows.values_list(*EXPORT_COLUMNS.values(), "claimed").iterator():
        contract_id, *approval = claimed or (None, None, None)
        own = [cell.hex() if isinstance(cell, bytes) else cell for cell in cells]
        yield [*own, *describe(contract_id), *approval]


def _describe_contract(version_id: str | None) -> tuple[str, str]:
    contract = read_contract(UUID(version_id)) if version_id else None
    if contract is None:
        return "", ""
    return "; ".join(contract.purposes), "; ".join(column.title for column in contract.columns)
