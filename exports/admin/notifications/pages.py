"""Pages for managing email, webhook and chat notifications."""

from datetime import datetime, timedelta
from functools import cached_property
from typing import Any
from uuid import UUID

from allauth.account.decorators import reauthentication_required
from django import forms
from django.contrib import admin, messages
from django.db.models import Model, Q, QuerySet
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.template.defaultfilters import truncatechars
from django.urls import URLPattern, path, reverse
from django.utils.decorators import method_decorator
from django.utils.html import format_html
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_http_methods

from exports.admin.access import audit, tenant_scope
from exports.admin.formats import time_tag
from exports.admin.lists import ConsoleAdmin
from exports.admin.notifications.forms import MANAGE_WEBHOOKS, SubscriptionForm
from exports.admin.views import Breadcrumbs, ConsoleFormView, render_page
from exports.feed_kinds import FeedKind
from exports.models import AuditEntry, Channel, FeedEvent, Subscription
from exports.notifications.retries import MAX_REFUSED_EVENTS
from exports.notifications.subscribe import SECRET_OVERLAP, change_subscription, issue_secret, redeliver, subscribe
from exports.queries.keyset import Keyset


def find_subscriptions(request: HttpRequest) -> QuerySet[Subscription]:
    own = Q(user=request.user.pk)
    allowed = own | Q(user=None) if request.user.has_perm(MANAGE_WEBHOOKS) else own
    return tenant_scope(request).narrow(Subscription.objects.filter(allowed))


def _get_title(kind: str) -> str:
    return FeedKind(kind).label


class AddSubscriptionView(ConsoleFormView):
    """The page for subscribing to notifications. Any user who may view exports can subscribe by email."""

    permission_required = "exports.view_exportjob"
    form_class = SubscriptionForm
    title = "Add a notification"

    def get_breadcrumbs(self) -> Breadcrumbs:
        return [("Notifications", reverse("admin:exports_subscription_changelist"))]

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"request": self.request}

    def form_valid(self, form: SubscriptionForm) -> HttpResponse:
        subscribe(form.instance)
        audit(self.request, "Created notification", form.instance)
        if form.instance.channel == Channel.WEBHOOK:
            return redirect("admin:exports_subscription_secret", form.instance.pk)
        return redirect("admin:exports_subscription_changelist")


class SubscriptionView(AddSubscriptionView):
    template_name = "admin/exports/subscription.html"

    @cached_property
    def subscription(self) -> Subscription:
        return get_object_or_404(find_subscriptions(self.request), pk=self.kwargs["pk"])

    def get_title(self) -> str:
        return str(self.subscription)

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"instance": self.subscription}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        subscription = self.subscription
        refused = subscription.refused.select_related("event").order_by("-since")[:MAX_REFUSED_EVENTS]
        return super().get_context_data(
            subscription=subscription,
            is_webhook=subscription.channel == Channel.WEBHOOK,
            attempts=[
                attempt | {"at": datetime.fromisoformat(attempt["at"]), "title": _get_title(attempt["kind"])}
                for attempt in subscription.recent_attempts
            ],
            undelivered=[(_get_title(each.event.kind), each) for each in refused],
            history=AuditEntry.objects.about(subscription),
            **kwargs,
        )

    def form_valid(self, form: SubscriptionForm) -> HttpResponse:
        """Save the notification settings.

        When a webhook is re-enabled, sending resumes with the oldest event that the webhook has not received.
        """
        change_subscription(self.subscription, ("destination", "kinds", "url", "interval_seconds", "is_active"))
        changed = ", ".join(str(form[name].label) for name in form.changed_data)
        audit(self.request, "Changed notification", self.subscription, changed)
        messages.success(self.request, "Saved the notification.")
        return redirect("admin:exports_subscription_changelist")


class BaseWebhookView(ConsoleFormView):
    permission_required = "exports.view_exportjob"
    form_class = forms.Form

    @cached_property
    def webhook(self) -> Subscription:
        return get_object_or_404(find_subscriptions(self.request), pk=self.kwargs["pk"], channel=Channel.WEBHOOK)

    def get_breadcrumbs(self) -> Breadcrumbs:
        return [
            ("Notifications", reverse("admin:exports_subscription_changelist")),
            (str(self.webhook), reverse("admin:exports_subscription_change", args=[self.webhook.pk])),
        ]


@method_decorator(reauthentication_required, name="dispatch")
class IssueSecretView(BaseWebhookView):
    title = "Issue a signing secret"
    submit_label = "Issue secret"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        effects = (
            "The secret is shown once. The receiver uses it to verify the signature of each request.",
            f"For {SECRET_OVERLAP // timedelta(hours=1)} hours, requests are also signed with earlier secrets.",
        )
        return super().get_context_data(effects=effects, **kwargs)

    def form_valid(self, form: forms.Form) -> HttpResponse:  # noqa: ARG002 - the framework's signature
        secret = issue_secret(self.webhook)
        audit(self.request, "Issued signing secret", self.webhook)
        return render_page(
            self.request,
            "admin/exports/shown_once.html",
            "New signing secret",
            self.get_breadcrumbs(),
            secret=secret,
            notes=["Enter it in the receiving system. Anyone who has it can forge these webhooks."],
            back=self.get_cancel_url(),
        )


class RedeliverView(BaseWebhookView):
    submit_label = "Redeliver"
    extra_context = {"effects": ["The event keeps its ID, so the receiver can detect a duplicate."]}

    @cached_property
    def event(self) -> FeedEvent:
        """The event identified by the URL.

        Raises Http404 if the event belongs to another tenant, or if it comes after the last event that this
        webhook has processed or attempted.
        """
        # Sending an event ahead of its turn would move the cursor past the unsent events before it.
        last_tried = max([self.webhook.cursor, *(attempt["number"] for attempt in self.webhook.recent_attempts)])
        events = FeedEvent.objects.filter(tenant=self.webhook.tenant_id, number__lte=last_tried)
        return get_object_or_404(events, number=self.kwargs["number"])

    def get_title(self) -> str:
        return f"Redeliver event {self.event.number}: {_get_title(self.event.kind)}"

    def form_valid(self, form: forms.Form) -> HttpResponse:  # noqa: ARG002 - the framework's signature
        redeliver(self.webhook, self.event)
        audit(self.request, "Redelivered event", self.webhook, f"Event {self.event.number}.")
        messages.success(self.request, "The event is queued for delivery.")
        return redirect(self.get_cancel_url())


class SubscriptionAdmin(ConsoleAdmin):
    keyset = Keyset(("id",))
    fields = list_display = ("receiver", "tenant", "about", "state")
    list_select_related = ("tenant", "destination")
    empty_text = "No notifications yet. Add one to learn about problems without opening the console."

    def get_urls(self) -> list[URLPattern]:
        view = self.admin_site.admin_view
        return [
            path("add/", view(AddSubscriptionView.as_view()), name="exports_subscription_add"),
            path("<int:pk>/change/", view(SubscriptionView.as_view()), name="exports_subscription_change"),
            path("<int:pk>/secret/", view(IssueSecretView.as_view()), name="exports_subscription_secret"),
            path("<int:pk>/again/<int:number>/", view(RedeliverView.as_view()), name="exports_subscription_again"),
            *super().get_urls(),
        ]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Subscription]:
        return find_subscriptions(request)

    def has_view_permission(self, request: HttpRequest, obj: Model | None = None) -> bool:  # noqa: ARG002 - the framework's signature
        return request.user.has_perm("exports.view_exportjob")

    def list_links(self, request: HttpRequest) -> list[tuple[str, str]]:  # noqa: ARG002 - the base class's signature
        return [("Add a notification", reverse("admin:exports_subscription_add"))]

    @admin.display(description="channel")
    def receiver(self, subscription: Subscription) -> str:
        return str(subscription)

    @admin.display(description="events")
    def about(self, subscription: Subscription) -> str:
        events = truncatechars(", ".join(map(_get_title, subscription.kinds)), 80)
        return f"{subscription.destination or 'All partners'}: {events}"

    @admin.display(description="status")
    def state(self, subscription: Subscription) -> str:
        if not subscription.is_active:
            return "Disabled"
        if subscription.failing_since is None:
            return "Enabled"
        return format_html("Failing since {}", time_tag(subscription.failing_since))


@csrf_exempt  # mail clients post this without a session; the key in the URL authorizes it
@require_http_methods(["GET", "HEAD", "POST"])
def unsubscribe_view(request: HttpRequest, key: UUID) -> HttpResponse:
    """Unsubscribe from notification emails with one click (RFC 8058).

    Only a POST request unsubscribes. A GET request changes nothing, because email scanners follow links
    automatically.
    """
    subscription = Subscription.objects.filter(unsubscribe_key=key)
    if not subscription.exists():
        raise Http404
    if request.method == "POST":
        subscription.update(is_active=False)
    return render(request, "unsubscribe.html", {"is_done": request.method == "POST"})
