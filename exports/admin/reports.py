"""The Reports page, and its files about partners and privacy requests. The one about exports belongs to their list."""

from collections.abc import Iterator
from datetime import date, datetime
from typing import Any, Final

from django.db.models import Count, OuterRef, Q, QuerySet, Subquery
from django.http import HttpRequest
from django.utils import timezone

from exports.admin.base import navigation
from exports.admin.base.access import selected_scope
from exports.admin.base.csv_streams import stream_report
from exports.admin.base.forms import DateRangeForm
from exports.admin.base.views import Page, Route
from exports.admin.contract_text import describe_rule, describe_who, get_field_label
from exports.admin.partners.pages import find_completion_times
from exports.admin.partners.states import get_state
from exports.choices import LinkState
from exports.contacts.fields import load_fields
from exports.contracts.contract import Contract
from exports.contracts.versions import get_decision, prefetch_contracts, read_contract
from exports.files.conditions import Fields
from exports.models import Destination, PrivacyLink, PrivacyRequest

PARTNER_COLUMNS: Final = (
    *("tenant", "partner", "state", "transport"),
    *("purposes", "fields", "conditions", "sent_to", "encrypted", "record_retention_days"),
    *("contract_version", "approved_by", "approved_at", "last_file_at"),
)
REQUEST_COLUMNS: Final = (
    *("id", "tenant", "kind", "purposes", "received_on", "due_on", "finished_on", "in_time", "lifted_on"),
    *("notices_sent", "notices_open", "notices_dismissed", "undecided_matches"),
)
"""A request's reference and author are left out, because either can name a person."""


class ReportsView(Page[Any]):
    parent = navigation.REPORTS
    permission = "view_auditentry"
    template_name = "admin/exports/reports.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(form=DateRangeForm(self.request.GET), **kwargs)


class PartnerReportView(ReportsView):
    def get(self, request: HttpRequest, *_: Any, **__: Any) -> Any:
        scope = selected_scope(request)
        rows = _list_partners(scope.narrow(Destination.objects.all()))
        return stream_report(request, "partners.csv", rows, scope, back_url=self.get_back_url())


class PrivacyReportView(ReportsView):
    def get(self, request: HttpRequest, *_: Any, **__: Any) -> Any:
        form = DateRangeForm(request.GET)
        if not form.is_valid():
            return self.render()
        period = (form.cleaned_data["start"] or date.min, form.cleaned_data["end"] or date.max)
        scope = selected_scope(request)
        rows = _list_requests(scope.narrow(PrivacyRequest.objects.filter(received_on__range=period)))
        return stream_report(request, "privacy-requests.csv", rows, scope, back_url=self.get_back_url())


def _list_partners(partners: QuerySet[Destination]) -> Iterator[tuple[object, ...]]:
    yield PARTNER_COLUMNS
    listed = partners.select_related("tenant", "active_contract__decision").defer("active_contract__terms")
    listed = listed.annotate(last_file_at=Subquery(find_completion_times(OuterRef("id"))[:1]))
    rows: list[Any] = list(listed.order_by("tenant__slug", "name"))
    prefetch_contracts(partner.active_contract_id for partner in rows)
    fields = load_fields({partner.tenant_id for partner in rows})

    for partner in rows:
        version = partner.active_contract
        contract = read_contract(partner.active_contract_id)
        decision = get_decision(version) if version else None
        yield (
            *(partner.tenant.slug, partner.name, get_state(partner, is_held=False).badge.label, partner.kind),
            *(_describe_terms(contract, fields[partner.tenant_id]) if contract else [None] * 6),
            version.version if version else None,
            *((decision.decided_by, decision.decided_at) if decision else (None, None)),
            partner.last_file_at,
        )


def _describe_terms(contract: Contract, fields: Fields) -> tuple[object, ...]:
    keys = dict.fromkeys(key for column in contract.columns for key in column.field_keys)
    conditions = describe_who(contract, fields)
    if contract.one_row_per:
        conditions.append(f"One row per: {describe_rule(contract.one_row_per, fields)}")
    return (
        "; ".join(contract.purposes),
        "; ".join(get_field_label(key, fields) for key in keys),
        "; ".join(conditions),
        contract.connection.address,
        _say(bool(contract.pgp_keys)),
        contract.keep_days,
    )


def _list_requests(requests: QuerySet[PrivacyRequest]) -> Iterator[tuple[object, ...]]:
    yield REQUEST_COLUMNS
    undecided = PrivacyLink.objects.filter(request=OuterRef("id"), state__in=[s for s in LinkState if s.is_undecided])
    counted = requests.select_related("tenant").annotate(
        undecided=Subquery(undecided.values("request").annotate(count=Count("*")).values("count")),
        sent=Count("notices", filter=Q(notices__sent_to__gt="")),
        closed=Count("notices__closed_at"),
        planned=Count("notices"),
    )
    today = timezone.localdate()
    request: Any
    for request in counted.order_by("received_on", "created_at", "id").iterator():
        finished_on, lifted_on = _get_day(request.finished_at), _get_day(request.lifted_at)
        # An open request is late once its day has passed, and until then neither late nor in time.
        is_late = (finished_on or lifted_on or today) > request.due_on
        yield (
            *(request.id, request.tenant.slug, request.kind, "; ".join(request.purposes)),
            *(request.received_on, request.due_on, finished_on, _say(not is_late) if finished_on or is_late else None),
            *(lifted_on, request.sent, request.planned - request.closed, request.closed - request.sent),
            request.undecided or 0,
        )


def _get_day(moment: datetime | None) -> date | None:
    return timezone.localdate(moment) if moment else None


def _say(answer: bool) -> str:  # noqa: FBT001 - it is the value to print
    return "yes" if answer else "no"


REPORT_ROUTES: Final[tuple[Route, ...]] = (
    ("reports/", ReportsView, "reports"),
    ("reports/partners/", PartnerReportView, "partner_report"),
    ("reports/privacy-requests/", PrivacyReportView, "privacy_report"),
)
