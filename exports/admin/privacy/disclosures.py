"""Renders a person's disclosure records, which show where their data was sent.

The records are rendered as a card in the console, as a list to download, or in the answer to an access request.
"""

from collections import Counter
from collections.abc import Sequence
from typing import Any, Final
from uuid import UUID

from django.http import HttpResponse
from django.template.loader import render_to_string
from django.utils import timezone

from exports.admin.base.formats import render_csv
from exports.contacts.fields import get_fields
from exports.models import Contact, Tenant
from exports.privacy.disclosures import Disclosure
from exports.privacy.personal_data import PersonalData
from exports.purposes import describe_purposes
from exports.queries.evidence_text import format_actor
from exports.queries.rewinds import find_disclosure_gaps
from exports.states import Status

MAX_SHOWN: Final = 10
"""The number of exports shown for each partner. The downloaded file lists all exports."""
MAX_LOADED: Final = MAX_SHOWN + 1
"""One more than is shown tells that there are older ones."""
BADGES: Final[dict[str, tuple[str, str]]] = {
    Status.COMPLETED: ("Delivered", "green"),
    Status.DELIVERING: ("Sending", "blue"),
    Status.OUTCOME_UNKNOWN: ("May have arrived", "amber"),
    Status.FAILED: ("Not delivered", "grey"),
}
_HEADER: Final = (
    *("Time (UTC)", "Recipient", "Delivery", "Data"),
    *("Purposes", "Contract version", "Approved by", "Started by", "File name"),
)
_UNKNOWN_TERMS: Final = ("Unknown",) * 5


def _describe_purposes(disclosure: Disclosure) -> str:
    return describe_purposes(disclosure.contract.purposes).capitalize() or "Not stated"


def _get_badge(disclosure: Disclosure) -> tuple[str, str]:
    if disclosure.is_not_downloaded:
        return "Not downloaded", "grey"
    if disclosure.is_download_presumed:
        return "Possibly downloaded", "amber"
    if disclosure.export.destination.traits.stores_files and disclosure.export.status == Status.COMPLETED:
        return "Downloaded", "green"
    if disclosure.failed_but_arrived:
        return "May have the file", "amber"
    if disclosure.is_left_behind:
        return "May have all or part of the file", "amber"
    return BADGES[disclosure.export.status]


def get_disclosure_context(
    tenant_id: UUID, disclosures: Sequence[Disclosure], candidates: Sequence[Contact] = ()
) -> dict[str, Any]:
    """Return the context of the template admin/exports/privacy/disclosures.html.

    The `candidates` may be different people, so each export names those that it contained.
    """
    counts: Counter[UUID] = Counter()
    rows = []
    for disclosure in disclosures:
        counts[disclosure.export.destination_id] += 1
        if counts[disclosure.export.destination_id] <= MAX_SHOWN:
            label, tone = _get_badge(disclosure)
            contained = [contact for contact in candidates if contact.id in disclosure.contact_ids]
            rows.append((disclosure, label, tone, _describe_purposes(disclosure), contained))
    return {
        "disclosures": rows,
        "has_older_disclosures": len(disclosures) > len(rows),
        "disclosure_gaps": find_disclosure_gaps(tenant_id),
    }


def download_personal_data(tenant: Tenant, data: PersonalData) -> HttpResponse:
    fields = get_fields(tenant.id)
    disclosures = []
    for each in data.disclosures:
        keys = dict.fromkeys(key for column in each.columns for key in column.field_keys)
        labels = [fields[key].label if key in fields else key for key in keys]
        disclosures.append((each, _get_badge(each)[0], _describe_purposes(each), labels))
    context = {"tenant": tenant, "today": timezone.localdate(), "data": data, "disclosures": disclosures}
    page = render_to_string("admin/exports/privacy/personal_data.html", context)
    return HttpResponse(page, headers={"Content-Disposition": 'attachment; filename="personal-data.html"'})


def download_disclosures(tenant_id: UUID, disclosures: Sequence[Disclosure]) -> HttpResponse:
    """Return the list for an auditor: who got the data, and who allowed that. It names colleagues."""
    rows: list[Sequence[object]] = [_HEADER]
    for disclosure in disclosures:
        export = disclosure.export
        columns = ", ".join(column.title for column in disclosure.columns)
        sent_at = f"{export.delivery_authorized_at:%Y-%m-%d %H:%M}"
        delivery, _tone = _get_badge(disclosure)
        terms = (_describe_purposes(disclosure), disclosure.contract.version, format_actor(disclosure.approved_by))
        origin = (format_actor(export.created_by), export.expected_file_name)
        rows.append((sent_at, export.destination.name, delivery, columns, *terms, *origin))

    for gap in find_disclosure_gaps(tenant_id):
        period = f"{gap.start:%Y-%m-%d %H:%M} - {gap.end:%Y-%m-%d %H:%M}"
        rows.append((period, "Unknown", "Records of this period may be incomplete", *_UNKNOWN_TERMS, "Unknown"))
        for scan in gap.scans:
            rows.append((period, scan.destination.name, "Possibly disclosed", *_UNKNOWN_TERMS, ", ".join(scan.files)))
    return render_csv("disclosures.csv", rows)
