"""Every page of the console: each list, filter and search, and the pages behind them."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from django.contrib import admin
from django.contrib.auth.models import User
from django.db.models import Max
from django.urls import NoReverseMatch, reverse

from exports.admin.exports.filter_form import TABS
from exports.models import (
    CancellationRequest,
    Client,
    ClientToken,
    Contact,
    ContactField,
    ContactImport,
    DatabaseSync,
    Destination,
    DestinationContract,
    ExportAttemptEvent,
    ExportJob,
    FeedEvent,
    Hold,
    OutboxMessage,
    PrivacyRequest,
    Schedule,
    Subscription,
    Tenant,
)
from exports.states import EventKind, Status
from tests.support.routing import RoleClient

LIST = "/admin/exports/exportjob/"
OF_AN_EXPORT = {
    "terms": Status.QUEUED,
    "send_now": Status.QUEUED,
    "again": Status.FAILED,
    "dismiss": Status.OUTCOME_UNKNOWN,
    "replace": Status.OUTCOME_UNKNOWN,
    "replace_agreement": Status.OUTCOME_UNKNOWN,
    "reconcile": Status.OUTCOME_UNKNOWN,
    "evidence": Status.OUTCOME_UNKNOWN,
    "correct": Status.COMPLETED,
    "receipt": Status.COMPLETED,
    "contacts": Status.COMPLETED,
}
"""The pages of a verb, and the status of an export that each is about."""
OF_A_RECORD = {
    "destination": (
        "contract",
        "contract_selection",
        "contract_file",
        "contract_review",
        "contract_discard",
        "resend",
        "host_key",
        "settings",
    ),
    "client": ("issue",),
    "hold": ("end",),
    "subscription": ("secret",),
}
PLAIN = (
    "index",
    "attention",
    "attention_count",
    "switch_tenant",
    "audit_log",
    "health",
    "rewind",
    "privacy_requests",
    "privacy_search",
    "login",
    "password_change",
    "password_change_done",
    "jsi18n",
    "autocomplete",
)
ONCE = ("exportjob_download", "exportjob_start", "destination_new", "hold_freeze", "cancellationrequest_changelist")


@dataclass(frozen=True, slots=True)
class Page:
    """One page to open; with `form`, what is sent to it first, whose answer leads to the page."""

    name: str
    path: str
    form: dict[str, Any] | None = None
    below: str = ""
    """What is added to the address that a form's answer leads to."""


def pages_of(tenant: Tenant) -> list[Page]:
    """Return the pages, about this tenant's newest things where they are about some."""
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
    """Yield what exports can be filtered by, and what finds them."""
    destination = Destination.objects.filter(tenant=tenant).order_by("name")[0]
    job = ExportJob.objects.filter(tenant=tenant).order_by("created_at").first()
    request = CancellationRequest.objects.order_by("recorded_at").first()
    assert job is not None and request is not None  # noqa: PT018 - the data set has them
    yield from ("", "attention=yes", "status=Failed&age=day", "status=Running&end=2020-01-01", f"tenant={tenant.slug}")
    yield from (f"status={status}" for status in Status)
    yield from (f"created_by={name}" for name in ("crm", "olga", "rare", "gone", "nobody"))
    yield from (f"status={tab}&start=2020-01-01" for tab in TABS)
    yield from ("age=day", "end=2020-01-01", f"q={destination.name}")
    yield from (f"destination={destination.id}", f"destination={destination.id}&status=Failed")
    yield from (f"q={text}" for text in (job.id, f"contacts-{job.delivery_key}.csv", request.id, "no-such-key"))


def _exports(tenant: Tenant) -> Iterator[tuple[str, str]]:
    newest = {
        status: ExportJob.objects.filter(tenant=tenant, status=status).order_by("-created_at").first()
        for status in Status
    }
    for status, job in newest.items():
        if job is not None:
            verbs = ["change", "cancel", *(verb for verb, its in OF_AN_EXPORT.items() if its is status)]
            for verb in verbs:
                query = "?kind=statement" if verb == "evidence" else ""
                yield f"{verb}: {status}", reverse(f"admin:exports_exportjob_{verb}", args=[job.id]) + query
    request = CancellationRequest.objects.filter(tenant=tenant).order_by("-recorded_at", "-id").first()
    if request is not None:
        yield "cancel's answer", reverse("admin:exports_exportjob_cancel_outcome", args=[request.job_id, request.id])


def _records(tenant: Tenant) -> Iterator[tuple[str, str]]:
    """Yield every list, and every page of one record of each."""
    keys = _keys(tenant)
    for model in admin.site._registry:
        app, name = model._meta.app_label, str(model._meta.model_name)
        yield f"all of {name}", reverse(f"admin:{app}_{name}_changelist")
        if name == "exportjob" or keys[name] is None:
            continue
        with suppress(NoReverseMatch):  # some sections do not route these pages of Django's
            yield f"{name} add", reverse(f"admin:{app}_{name}_add")
            for page in ("history", "delete"):
                yield f"{name} {page}", reverse(f"admin:{app}_{name}_{page}", args=[keys[name]])
        for page in ("change", *OF_A_RECORD.get(name, ())):
            yield f"{name} {page}", reverse(f"admin:{app}_{name}_{page}", args=[keys[name]])
    if keys["subscription"] is not None:
        number = FeedEvent.objects.filter(tenant=tenant).aggregate(latest=Max("number"))["latest"] or 1
        yield "subscription again", reverse("admin:exports_subscription_again", args=[keys["subscription"], number])
    token = ClientToken.objects.filter(client_id=keys["client"]).first()
    if token is not None:
        yield "client revoke", reverse("admin:exports_client_revoke", args=[keys["client"], token.beginning])


def _keys(tenant: Tenant) -> dict[str, Any]:
    """Return the key of one thing of each table that has a page, None where there is none."""
    begun = ExportJob.objects.filter(tenant=tenant, attempt_id__isnull=False).order_by("-created_at", "-id").first()
    of_job = {"job_id": begun.id if begun else None}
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
        for name in ("privacy_request", "privacy_lift", "privacy_erase"):
            yield name, reverse(f"admin:{name}", args=[request.id])
        for name in ("privacy_dismiss_notice", "privacy_dismiss_removal"):
            yield name, reverse(f"admin:{name}", args=[request.id, destination.id])


def _contacts(tenant: Tenant) -> Iterator[tuple[str, str]]:
    for name in ("exports_contact_changelist", "fields", "field_new", "imports", "import_new", "sync_new"):
        yield name, reverse(f"admin:{name}")
    pages: dict[Any, tuple[str, ...]] = {
        Contact: ("exports_contact_change",),
        ContactField: ("field_edit", "field_delete"),
        ContactImport: ("import", "import_mapping"),
        DatabaseSync: ("sync_edit", "sync_run", "sync_delete"),
    }
    for model, names in pages.items():
        if record := model.objects.filter(tenant=tenant).first():
            yield from ((name, reverse(f"admin:{name}", args=[record.pk])) for name in names)


def _others(tenant: Tenant) -> Iterator[tuple[str, str]]:
    yield from ((name, reverse(f"admin:{name}")) for name in PLAIN)
    yield from ((name, reverse(f"admin:exports_{name}")) for name in ONCE)
    events, event = reverse("admin:exports_exportattemptevent_changelist"), ExportAttemptEvent.objects.latest("id")
    for kind in (EventKind.DELIVERY_EVIDENCE, EventKind.FAILED, EventKind.CORRECTED):
        yield f"events: {kind}", f"{events}?kind={kind}"
    yield "events of an export", f"{events}?q={event.job_id}"
    yield "messages of an export", f"{reverse('admin:exports_outboxmessage_changelist')}?q={event.job_id}"
    for actor in ("crm", "rare", "nobody"):
        yield f"audit log: {actor}", reverse("admin:audit_log", query={"actor": actor})
    yield "deliveries", reverse("admin:exports_delivery_changelist")
    yield "holds: open", f"{reverse('admin:exports_hold_changelist')}?state=open"
    yield "pause", f"{reverse('admin:exports_hold_pause')}?tenant={tenant.id}"
    yield "an app's lists", reverse("admin:app_list", args=["exports"])
    yield from ((name, reverse(f"admin:{name}")) for name in ("team", "team_invite", "tenant_new"))
    yield "tenant edit", reverse("admin:tenant_edit", args=[tenant.id])
    yield "invitation", reverse("admin:team_invitation", args=[tenant.id])
    for name in ("team_member", "team_remove", "team_email", "team_recover"):
        yield name, reverse(f"admin:{name}", args=[User.objects.latest("id").id])


def arrive(browser: RoleClient, page: Page) -> str:
    """Return the page's address; of one behind a form, after the form was sent."""
    if page.form is None:
        return page.path
    sent = browser.post(page.path, page.form)
    return str(sent.headers.get("Location", page.path)) + page.below
