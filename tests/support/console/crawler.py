"""Lists the console's pages, filters and search terms for use in tests and benchmarks."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from django.apps import apps
from django.contrib import admin
from django.contrib.auth.models import User
from django.db.models import Max
from django.urls import NoReverseMatch, reverse

from exports.admin.exports.cancel import outcome_url
from exports.admin.exports.filter_form import TABS
from exports.contacts.reports import find_reports, read_contacts
from exports.models import (
    CancellationRequest,
    Client,
    ClientToken,
    Contact,
    ContactField,
    ContactImport,
    Destination,
    DestinationContract,
    ExportAttemptEvent,
    ExportJob,
    Feed,
    FeedEvent,
    Hold,
    IdentifierList,
    OutboxMessage,
    PrivacyNotice,
    PrivacyRequest,
    Schedule,
    Subscription,
    Sync,
    Tenant,
)
from exports.states import EventKind, Status
from tests.support.roles import RoleClient

LIST = "/admin/exports/exportjob/"
EXPORT_PAGES = {
    "terms": Status.QUEUED,
    "send_now": Status.QUEUED,
    "cancel_recall": Status.COMPLETED,
    "sent_twice": Status.COMPLETED,
    "again": Status.FAILED,
    "dismiss": Status.OUTCOME_UNKNOWN,
    "replace": Status.OUTCOME_UNKNOWN,
    "replace_agreement": Status.OUTCOME_UNKNOWN,
    "reconcile": Status.OUTCOME_UNKNOWN,
    "answer": Status.FAILED,
    "correct": Status.COMPLETED,
    "receipt": Status.COMPLETED,
    "contacts": Status.COMPLETED,
    "recipients": Status.COMPLETED,
    "file": Status.COMPLETED,
}
"""Maps the name of each export page in the console to a status in which that page is available."""
RECORD_PAGES = {
    "destination": (
        "contract",
        "contract_selection",
        "contract_file",
        "contract_review",
        "contract_discard",
        "archive",
        "copy",
        "count",
        "file",
        "deletion_request",
        "resend",
        "host_key",
        "settings",
    ),
    "client": ("issue",),
    "hold": ("end",),
    "subscription": ("secret",),
}
SITE_PAGES = (
    "index",
    "attention",
    "attention_count",
    "switch_tenant",
    "audit_log",
    "audit_log_download",
    "reports",
    "partner_report",
    "privacy_report",
    "health",
    "rewind",
    "privacy_requests",
    "privacy_search",
    "privacy_decisions",
    "login",
    "password_change",
    "jsi18n",
)
MODEL_PAGES = (
    "exportjob_download",
    "exportjob_start",
    "destination_new",
    "destination_apply",
    "hold_freeze",
    "cancellationrequest_changelist",
)


@dataclass(frozen=True, slots=True)
class Page:
    """A console page for tests to visit.

    If `form` is set, the page is reached by posting that data to `path` and following the redirect.
    """

    name: str
    path: str
    form: dict[str, Any] | None = None
    suffix: str = ""
    """Text to append to the redirect URL after the form is posted."""


def list_pages(tenant: Tenant) -> list[Page]:
    """Return all console pages. The detail pages show records that belong to `tenant`."""
    many = f"{LIST}many/?kind=cancel&matching=yes"
    return [
        *(Page(f"list {query}", f"{LIST}?{query}") for query in _queries(tenant)),
        *(
            Page(name, path)
            for name, path in (
                *_exports(tenant),
                *_records(tenant),
                *_contacts(tenant),
                *_privacy(tenant),
                *_others(tenant),
            )
        ),
        Page("plan to cancel 5,000", many, {"status": "Queued"}),
        Page("results of 5,000", many, {"status": "Queued"}, "table/"),
    ]


def _queries(tenant: Tenant) -> Iterator[str]:
    """Yield query strings that cover the filters and the search box on the export list page."""
    destination = Destination.objects.filter(tenant=tenant).order_by("name")[0]
    job = ExportJob.objects.filter(tenant=tenant).order_by("created_at").first()
    request = CancellationRequest.objects.order_by("recorded_at").first()
    assert job is not None and request is not None  # noqa: PT018 - the data set has them
    yield from ("", "attention=yes", "status=Failed&age=day", "status=Running&end=2020-01-01", f"tenant={tenant.slug}")
    yield from (f"status={status}" for status in Status)
    yield from (f"created_by={name}" for name in ("crm", "olga", "rare", "gone", "nobody"))
    yield from (f"status={tab}&start=2020-01-01" for tab in TABS)
    yield from ("age=day", "end=2020-01-01", f"q={destination.name}", f"q={job.delivery_key[:8]}")
    yield from (f"destination={destination.id}", f"destination={destination.id}&status=Failed")
    yield from (
        f"q={text}" for text in (job.id, f"contacts-{job.delivery_key}.csv", request.id, "no-such-key", "contacts-1")
    )


def _exports(tenant: Tenant) -> Iterator[tuple[str, str]]:
    newest = {
        status: ExportJob.objects.filter(tenant=tenant, status=status).order_by("-created_at").first()
        for status in Status
    }
    for status, job in newest.items():
        if job is not None:
            actions = [
                "change",
                "cancel",
                *(action for action, required_status in EXPORT_PAGES.items() if required_status is status),
            ]
            for action in actions:
                yield f"{action}: {status}", reverse(f"admin:exports_exportjob_{action}", args=[job.id])
    request = CancellationRequest.objects.filter(tenant=tenant).order_by("-recorded_at", "-id").first()
    if request is not None:
        yield "cancellation outcome", outcome_url(request.job_id, request.id)


def _records(tenant: Tenant) -> Iterator[tuple[str, str]]:
    """Yield (label, URL) for the admin pages of every model. Detail pages use one sample record per model."""
    keys = _keys(tenant)
    for model in filter(admin.site.is_registered, apps.get_models()):
        app = model._meta.app_label
        name = str(model._meta.model_name)
        yield f"all of {name}", reverse(f"admin:{app}_{name}_changelist")
        if name == "exportjob" or keys[name] is None:
            continue
        with suppress(NoReverseMatch):  # some sections do not route these pages of Django's
            yield f"{name} add", reverse(f"admin:{app}_{name}_add")
            for page in ("history", "delete"):
                yield f"{name} {page}", reverse(f"admin:{app}_{name}_{page}", args=[keys[name]])
        for page in ("change", *RECORD_PAGES.get(name, ())):
            yield f"{name} {page}", reverse(f"admin:{app}_{name}_{page}", args=[keys[name]])
    if keys["subscription"] is not None:
        number = FeedEvent.objects.filter(tenant=tenant).aggregate(latest=Max("number"))["latest"] or 1
        yield "subscription again", reverse("admin:exports_subscription_again", args=[keys["subscription"], number])
    token = ClientToken.objects.filter(client_id=keys["client"]).first()
    if token is not None:
        yield "client revoke", reverse("admin:exports_client_revoke", args=[keys["client"], token.prefix])


def _keys(tenant: Tenant) -> dict[str, Any]:
    """Map model names to the primary key of a sample record, or to None if the tenant has no such record."""
    claimed = ExportJob.objects.filter(tenant=tenant, attempt_id__isnull=False).order_by("-created_at", "-id").first()
    of_job = {"job_id": claimed.id if claimed else None}
    rows: dict[str, Any] = {
        "exportattemptevent": ExportAttemptEvent.objects.filter(**of_job).order_by("-id"),
        "outboxmessage": OutboxMessage.objects.filter(**of_job),
        "destination": Destination.objects.filter(tenant=tenant).order_by("name"),
        "destinationcontract": DestinationContract.objects.filter(destination__tenant=tenant).order_by("-version"),
        "hold": Hold.objects.filter(destination__tenant=tenant, ended_at=None).order_by("created_at"),
        "schedule": Schedule.objects.filter(destination__tenant=tenant).order_by("id"),
        "client": Client.objects.filter(tenants=tenant).order_by("id"),
        "tenant": Tenant.objects.filter(id=tenant.id),
        "subscription": Subscription.objects.filter(tenant=tenant).order_by("id"),
    }
    return {name: found.values_list("pk", flat=True).first() for name, found in rows.items()}


def _privacy(tenant: Tenant) -> Iterator[tuple[str, str]]:
    if request := PrivacyRequest.objects.filter(tenant=tenant).first():
        destination = Destination.objects.filter(tenant=tenant)[0]
        for name in ("privacy_request", "privacy_lift", "privacy_erase", "privacy_widen", "privacy_narrow"):
            yield name, reverse(f"admin:{name}", args=[request.id])
        yield "privacy_dismiss_removal", reverse("admin:privacy_dismiss_removal", args=[request.id, destination.id])
    if notice := PrivacyNotice.objects.filter(request__tenant=tenant).first():
        yield "privacy_dismiss_notice", reverse("admin:privacy_dismiss_notice", args=[notice.request_id, notice.id])


def _contacts(tenant: Tenant) -> Iterator[tuple[str, str]]:
    for name in ("exports_contact_changelist", "fields", "field_new", "imports", "import_new", "sync_new"):
        yield name, reverse(f"admin:{name}")
    yield from ((name, reverse(f"admin:{name}")) for name in ("lists", "list_new", "import_objections"))
    yield "file_sync_choice", reverse("admin:file_sync_choice")
    yield "file_sync_new", reverse("admin:file_sync_new", query={"engine": "sftp"})
    if sync := Sync.objects.filter(tenant=tenant, engine="https").first():
        yield "file_sync_edit", reverse("admin:file_sync_edit", args=[sync.pk])
    if report := find_reports(tenant.id).first():
        yield "opt_out_end", reverse("admin:opt_out_end", args=[read_contacts(report).min(), report.field_id])
    pages: dict[Any, tuple[str, ...]] = {
        Contact: ("exports_contact_change",),
        ContactField: ("field_edit", "field_narrow", "field_answer", "field_delete"),
        ContactImport: ("import", "import_mapping", "import_feed", "import_problem_rows"),
        Feed: ("feed", "feed_edit", "feed_answer", "feed_forget"),
        IdentifierList: (
            "list",
            "list_near_matches",
            "list_released",
            "list_upload",
            "list_recipients",
            "list_settings",
            "list_delete",
        ),
        Sync: ("sync_edit", "sync_run", "sync_delete"),
    }
    only: dict[Any, dict[str, str]] = {ContactImport: {"target": "contacts"}, Sync: {"engine": "postgresql"}}
    for model, names in pages.items():
        if record := model.objects.filter(tenant=tenant, **only.get(model, {})).first():
            yield from ((name, reverse(f"admin:{name}", args=[record.pk])) for name in names)


def _others(tenant: Tenant) -> Iterator[tuple[str, str]]:
    yield from ((name, reverse(f"admin:{name}")) for name in SITE_PAGES)
    yield from ((name, reverse(f"admin:exports_{name}")) for name in MODEL_PAGES)
    events = reverse("admin:exports_exportattemptevent_changelist")
    event = ExportAttemptEvent.objects.latest("id")
    for kind in (EventKind.DELIVERY_EVIDENCE, EventKind.FAILED, EventKind.CORRECTED):
        yield f"events: {kind}", f"{events}?kind={kind}"
    yield "events of an export", f"{events}?q={event.job_id}"
    yield "messages of an export", f"{reverse('admin:exports_outboxmessage_changelist')}?q={event.job_id}"
    for actor in ("crm", "rare", "nobody"):
        yield f"audit log: {actor}", reverse("admin:audit_log", query={"actor": actor})
    yield "audit log: privacy", reverse("admin:audit_log", query={"category": "privacy"})
    yield "deliveries", reverse("admin:exports_delivery_changelist")
    yield "holds: open", f"{reverse('admin:exports_hold_changelist')}?state=open"
    yield "pause", f"{reverse('admin:exports_hold_pause')}?tenant={tenant.id}"
    yield "an app's lists", reverse("admin:app_list", args=["exports"])
    yield from ((name, reverse(f"admin:{name}")) for name in ("team", "team_invite", "tenant_new"))
    yield "tenant edit", reverse("admin:tenant_edit", args=[tenant.id])
    yield "invitation", reverse("admin:team_invitation", args=[tenant.id])
    for name in ("team_member", "team_remove", "team_email", "team_recover"):
        yield name, reverse(f"admin:{name}", args=[User.objects.latest("id").id])


def resolve_url(web_client: RoleClient, page: Page) -> str:
    """Return a console page's URL. If the page is reached through a form, submit that form first."""
    if page.form is None:
        return page.path
    sent = web_client.post(page.path, page.form)
    return str(sent.headers.get("Location", page.path)) + page.suffix


def list_custom_urls(model: str) -> set[str]:
    """Return the names of a model's custom admin URLs."""
    prefix = f"exports_{model}_"
    framework = {"changelist", "change", "add", "history", "delete"}
    patterns: Any = [each for group in admin.site.urls[0] for each in getattr(group, "url_patterns", [])]
    names = {str(each.name).removeprefix(prefix) for each in patterns if str(each.name).startswith(prefix)}
    return names - framework
