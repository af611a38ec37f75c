"""The audit log: one chronological list of who did what, merged from several tables.

Some entries come from history tables. Each history row is written by the same SQL statement that
performs the action, so the action always appears in the log.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from uuid import UUID

from django.db.models import (
    BigIntegerField,
    Case,
    F,
    OuterRef,
    Q,
    QuerySet,
    Subquery,
    TextChoices,
    TextField,
    UUIDField,
    Value,
    When,
)
from django.db.models.functions import Cast, Coalesce, Concat

from exports import models
from exports.access import TenantScope
from exports.actor_names import ActorKind
from exports.choices import Approval, HoldCause
from exports.models.audit import DOWNLOADED_REPORT, RAN_COMMAND
from exports.queries.actor_filters import match_actor, match_creator
from exports.states import EventKind


class Category(TextChoices):
    STARTS = "starts", "Started exports"
    EXPORTS = "exports", "Changes to exports"
    RECONCILIATION = "reconciliation", "Reconciliation"
    CONTRACTS = "contracts", "Contracts"
    HOLDS = "holds", "Holds"
    SIGN_INS = "sign_ins", "Sign-ins and credentials"
    TEAM = "team", "Team and API clients"
    PRIVACY = "privacy", "Privacy requests"
    CONTACT_ACCESS = "contact_access", "Access to contacts"
    COMMANDS = "commands", "Commands"
    REPORTS = "reports", "Reports"
    OTHER = "other", "Data and setup"


def _about(*kinds: str) -> Q:
    """Return a condition for the entries whose target is of one of `kinds`, such as "auth.user"."""
    condition = Q()
    for kind in kinds:
        condition |= Q(target_key__startswith=f"{kind}:")
    return condition


_ENTRY_CATEGORIES = {
    Category.COMMANDS: Q(action=RAN_COMMAND),
    Category.REPORTS: Q(action=DOWNLOADED_REPORT),
    Category.SIGN_INS: _about("auth.user") & Q(action__regex="Signed in|password|second factor|single sign-on"),
    Category.PRIVACY: _about("exports.privacyrequest")
    | Q(action__regex="disclosure records|for a person|objections|deletion request"),
    Category.CONTACT_ACCESS: _about("contacts", "exports.exportjob"),
    Category.TEAM: _about("auth.user", "exports.invitation", "exports.client", "exports.tenant"),
    Category.CONTRACTS: _about("exports.destinationcontract"),
    Category.OTHER: Q(),
}
"""An `AuditEntry` belongs to the first category that it matches."""


_DECISIONS = {EventKind.RECONCILED: "Reconciled export", EventKind.CORRECTED: "Corrected export"}


@dataclass(frozen=True, slots=True)
class LogLine:
    """One entry of the audit log.

    `subject` names the affected object, such as a partner. `export_id` is set if the action concerned an
    export. If the action was a reconciliation or correction, `decision` is its `ExportAttemptEvent`.
    For the selections, see `AuditEntry`.
    """

    at: datetime
    who: str
    what: str
    subject: str
    note: str | None
    export_id: UUID | None
    decision: models.ExportAttemptEvent | None
    tenant_id: UUID | None
    old_selection: models.Selection | None
    new_selection: models.Selection | None


@dataclass(frozen=True, slots=True)
class AuditFilter:
    """Selects entries of the audit log.

    Attributes:
        scope: The tenants to include. Entries without a tenant are included only if the scope is unrestricted.
        condition: A filter on the fields of `LogLine`.
        actor: The name of a user or API client, or empty for all.
        category: A `Category` value, or empty for all.
    """

    scope: TenantScope
    condition: Q
    actor: str
    category: str


def read_audit_log(wanted: AuditFilter, limit: int) -> list[LogLine]:
    """Return up to `limit` audit log entries, newest first. No more rows than that are read from each table."""
    columns = ("at", "who", "what", "subject", "note", "export_id", "owner", "event_id", "old_id", "new_id")
    found: list[Any] = []
    for rows in _filter_sources(wanted):
        found += rows.order_by("-at").values_list(*columns, named=True)[:limit]
    newest = sorted(found, key=lambda row: row.at, reverse=True)[:limit]

    event_ids = [row.event_id for row in newest if row.event_id is not None]
    decisions = models.ExportAttemptEvent.objects.in_bulk(event_ids)
    selection_ids = {row.old_id for row in newest} | {row.new_id for row in newest}
    selections = models.Selection.objects.in_bulk(selection_ids - {None})
    return [
        LogLine(
            at=row.at,
            who=row.who,
            what=row.what,
            subject=row.subject,
            note=row.note,
            export_id=row.export_id,
            decision=decisions.get(row.event_id),
            tenant_id=row.owner,
            old_selection=selections.get(row.old_id),
            new_selection=selections.get(row.new_id),
        )
        for row in newest
    ]


def has_more_entries(wanted: AuditFilter, limit: int) -> bool:
    """Return whether more than `limit` entries match, without reading them."""
    count = 0
    for rows in _filter_sources(wanted):
        count += rows.order_by("-at").values("at")[: limit + 1].count()
        if count > limit:
            return True
    return False


def _filter_sources(wanted: AuditFilter) -> Iterator[QuerySet[Any]]:
    by_actor = match_actor("who", wanted.actor) if wanted.actor else Q()
    for source_category, source in _list_sources(wanted.category):
        if wanted.category and wanted.category != source_category:
            continue
        rows = wanted.scope.narrow(source, "owner").filter(wanted.condition)
        if wanted.actor and source_category is Category.STARTS:
            rows = rows.filter(match_creator(wanted.actor))
        else:
            rows = rows.filter(by_actor)
        yield rows


def _select(rows: QuerySet[Any], **columns: Any) -> QuerySet[Any]:
    """Annotate a queryset with the columns that the audit log needs.

    These columns are `owner` (the tenant) and the fields of `LogLine`, with IDs in place of its records.
    Each value in `columns` is an expression or a field lookup string.
    """
    defaults = {
        "at": "recorded_at",
        "note": "reason",
        "export_id": Value(None, UUIDField()),
        "event_id": Value(None, BigIntegerField()),
        "old_id": Value(None, UUIDField()),
        "new_id": Value(None, UUIDField()),
    }
    expressions: dict[str, Any] = defaults | columns
    for name, value in expressions.items():
        if isinstance(value, str):
            expressions[name] = F(value)
    annotated: QuerySet[Any] = rows.annotate(**expressions)
    return annotated


def _label(column: str, labels: dict[Any, str], default: str) -> Case:
    """Return an SQL expression that looks up the value of `column` in `labels`."""
    cases = [When(Q((column, value)), then=Value(label)) for value, label in labels.items()]
    return Case(*cases, default=Value(default))


def _join(*parts: Any) -> Concat:
    return Concat(*parts, output_field=TextField())


def _filter_entries(category: str) -> QuerySet[models.AuditEntry]:
    entries = models.AuditEntry.objects.all()
    if not category:
        return entries
    for candidate, condition in _ENTRY_CATEGORIES.items():
        if candidate == category:
            return entries.filter(condition)
        entries = entries.exclude(condition)
    return entries.none()


def _list_sources(category: str) -> Iterator[tuple[str, QuerySet[Any]]]:
    """Yield each queryset that contributes to the audit log, with the category of its rows."""
    # An entry names an export only by its ID. A command's entry also exists if its export was refused.
    is_about_export = _about("exports.exportjob")
    export = models.ExportJob.objects.filter(id=Cast(OuterRef("target_name"), UUIDField()))
    partner = Coalesce(Subquery(export.values("destination__name")), Value("No export"), output_field=TextField())
    # This table has rows of several categories, so it is narrowed to the one that was asked for.
    entries = _select(
        _filter_entries(category),
        who="actor",
        what="action",
        subject=Case(When(is_about_export, then=partner), default="target_name"),
        export_id=Case(When(is_about_export, then=Subquery(export.values("id")))),
        note="detail",
        old_id="old_selection_id",
        new_id="new_selection_id",
        owner="tenant_id",
    )
    yield category, entries
    yield Category.STARTS, _select_started_exports()
    for rows in _list_export_sources():
        yield Category.EXPORTS, rows
    for rows in _list_reconciliation_sources():
        yield Category.RECONCILIATION, rows
    for rows in _list_contract_sources():
        yield Category.CONTRACTS, rows
    for rows in _list_hold_sources():
        yield Category.HOLDS, rows


_EXPORT_COLUMNS = {"subject": "job__destination__name", "export_id": "job_id", "owner": "job__tenant_id"}


def _select_started_exports() -> QuerySet[Any]:
    # Read from the job table, which is already indexed by time, tenant and creator.
    request = models.CreationRequest.objects.filter(job_id=OuterRef("id"))
    return _select(
        models.ExportJob.objects.all(),
        at="created_at",
        who="created_by",
        what=_label("replaces_job_id", {None: "Started export"}, "Replaced export"),
        subject=Subquery(request.values("destination__name")),
        note="replacement_reason",
        export_id="id",
        owner="tenant_id",
    )


def _list_export_sources() -> Iterator[QuerySet[Any]]:
    outcomes = {"CanceledWhileQueued": "Cancelled export", "StopRequested": "Stopped export"}
    yield _select(
        models.CancellationRequest.objects.all(),
        who="requested_by",
        what=_label("outcome", outcomes, "Tried to cancel export"),
        # A subquery runs only for the rows on the page, and keeps the planner on the time index.
        subject=Subquery(models.ExportJob.objects.filter(id=OuterRef("job_id")).values("destination__name")),
        export_id="job_id",
        owner="tenant_id",
    )
    yield _select(
        models.TermsChange.objects.all(),
        who="changed_by",
        what=Value("Changed the export's partner"),
        **_EXPORT_COLUMNS | {"subject": "to_destination__name"},
    )
    dismissed = _label("is_undone", {True: "Undid dismissal"}, "Dismissed export")
    yield _select(models.Dismissal.objects.all(), who="recorded_by", what=dismissed, **_EXPORT_COLUMNS)


def _list_reconciliation_sources() -> Iterator[QuerySet[Any]]:
    yield _select(
        models.ExportAttemptEvent.objects.filter(observed_by__startswith=ActorKind.USER.prefix),
        who="observed_by",
        what=_label("kind", _DECISIONS, "Added evidence"),
        note=Value(None, TextField()),
        event_id=Case(When(kind__in=list(_DECISIONS), then="id")),
        **_EXPORT_COLUMNS,
    )
    yield _select(
        models.OverwriteAgreement.objects.all(),
        who="recorded_by",
        what=Value("Recorded overwrite agreement"),
        subject="destination__name",
        note="ref",
        owner="tenant_id",
    )


def _list_contract_sources() -> Iterator[QuerySet[Any]]:
    yield _select(
        models.DestinationContract.objects.all(),
        at="created_at",
        who="created_by",
        what=Value("Proposed contract"),
        subject=_join("destination__name", Value(", version "), "version"),
        owner="destination__tenant_id",
    )
    yield _select(
        models.ContractDecision.objects.all(),
        at="decided_at",
        who="decided_by",
        what=Case(
            When(decision=Approval.DECLINED, is_self_approved=True, then=Value("Withdrew contract")),
            When(decision=Approval.DECLINED, then=Value("Declined contract")),
            When(is_self_approved=True, then=Value("Approved own contract")),
            default=Value("Approved contract"),
        ),
        subject=_join("contract__destination__name", Value(", version "), "contract__version"),
        owner="contract__destination__tenant_id",
    )


def _list_hold_sources() -> Iterator[QuerySet[Any]]:
    partner_of_export = models.ExportJob.objects.filter(id=OuterRef("job_id")).values("destination__name")
    common = {
        "subject": Coalesce("destination__name", Subquery(partner_of_export), "tenant__name", Value("All exports")),
        "export_id": "job_id",
        "owner": Coalesce("tenant_id", "destination__tenant_id", output_field=UUIDField()),
    }
    yield _select(
        models.Hold.objects.filter(
            created_by__startswith=ActorKind.USER.prefix, cause__in=(HoldCause.PAUSED, HoldCause.FROZEN)
        ),
        at="created_at",
        who="created_by",
        what=_label("cause", {HoldCause.FROZEN: "Stopped all exports"}, "Paused exports"),
        **common,
    )
    yield _select(
        models.Hold.objects.filter(
            Q(ended_by__startswith=ActorKind.USER.prefix) | Q(ended_by__startswith=ActorKind.CLIENT.prefix)
        ),
        at="ended_at",
        who="ended_by",
        what=_label(
            "cause", {HoldCause.GUARD: "Released export", HoldCause.DELAYED: "Started export early"}, "Ended hold"
        ),
        note="ended_reason",
        **common,
    )
