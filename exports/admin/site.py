"""The console's AdminSite, which registers all pages."""

from collections.abc import Iterable
from datetime import UTC, tzinfo
from functools import wraps
from typing import Any, Final
from zoneinfo import ZoneInfo

from django.contrib.admin import AdminSite
from django.contrib.auth import REDIRECT_FIELD_NAME
from django.contrib.auth.views import redirect_to_login
from django.core.exceptions import PermissionDenied
from django.db.models import Model
from django.http import HttpRequest, HttpResponse, HttpResponseBase, HttpResponseForbidden
from django.shortcuts import redirect
from django.template.loader import render_to_string
from django.template.response import TemplateResponse
from django.urls import URLPattern, URLResolver, path, re_path, reverse
from django.utils import timezone
from django.views.generic import RedirectView

from exports import __version__, models
from exports.admin.attention import AttentionView, CountView, get_cached_item_count, invalidate_item_count
from exports.admin.base.access import MissingPermissionError, TenantRequiredError, follow_tenant_link
from exports.admin.base.checks import check_urls
from exports.admin.base.colleagues import explain_refusal
from exports.admin.base.lists import ConsoleAdmin
from exports.admin.base.navigation import build_sidebar
from exports.admin.base.views import build_urls, reject_null_characters
from exports.admin.contacts.urls import CONTACT_ROUTES
from exports.admin.exports.action_page import ExportAction, register_action
from exports.admin.exports.cancel import CancelView
from exports.admin.exports.change_terms import TermsView
from exports.admin.exports.changelist import ExportJobAdmin
from exports.admin.exports.dismiss import DismissView
from exports.admin.exports.replace import ReplaceView
from exports.admin.exports.start import RunAgainView, SendNowView
from exports.admin.file_syncs import FILE_SYNC_ROUTES
from exports.admin.notifications.pages import SubscriptionAdmin
from exports.admin.overview import OverviewView, SwitchTenantView
from exports.admin.partners import pages as partners
from exports.admin.partners.forms import get_connection_form
from exports.admin.privacy.urls import PRIVACY_ROUTES
from exports.admin.reports import REPORT_ROUTES
from exports.admin.schedules.pages import ScheduleAdmin
from exports.admin.system.audit_log import AuditDownloadView, AuditLogView
from exports.admin.system.health import HealthView
from exports.admin.system.hold_links import may_end
from exports.admin.system.holds import HoldAdmin
from exports.admin.system.records import (
    CancellationRequestListView,
    DeliveryKeyListView,
    ExportAttemptEventAdmin,
    OutboxMessageAdmin,
)
from exports.admin.system.rewinds import RewindReviewView, may_review
from exports.admin.team.account_events import connect_account_events
from exports.admin.team.authentication import has_second_factor
from exports.admin.team.clients import ClientAdmin
from exports.admin.team.tenants import TenantAdmin
from exports.admin.team.urls import TEAM_ROUTES
from exports.choices import HoldCause, TransportKind
from exports.models import Hold
from exports.queries.evidence_text import format_actor

MODEL_ADMINS: Final[dict[type[Model], type[ConsoleAdmin]]] = {
    models.ExportJob: ExportJobAdmin,
    models.ExportAttemptEvent: ExportAttemptEventAdmin,
    models.OutboxMessage: OutboxMessageAdmin,
    models.Destination: partners.DestinationAdmin,
    models.DestinationContract: partners.DestinationContractAdmin,
    models.Schedule: ScheduleAdmin,
    models.Hold: HoldAdmin,
    models.Tenant: TenantAdmin,
    models.Client: ClientAdmin,
    models.Subscription: SubscriptionAdmin,
}

EXPORT_ACTIONS: Final[tuple[type[ExportAction], ...]] = (
    CancelView,
    TermsView,
    ReplaceView,
    RunAgainView,
    SendNowView,
    DismissView,
)
ROUTES: Final = (
    ("", OverviewView, "index"),
    ("tenant/", SwitchTenantView, "switch_tenant"),
    ("attention/", AttentionView, "attention"),
    ("attention/count/", CountView, "attention_count"),
    ("health/", HealthView, "health"),
    ("audit-log/", AuditLogView, "audit_log"),
    ("audit-log/download/", AuditDownloadView, "audit_log_download"),
    ("rewind/", RewindReviewView, "rewind"),
    ("exports/cancellationrequest/", CancellationRequestListView, "exports_cancellationrequest_changelist"),
    ("exports/delivery/", DeliveryKeyListView, "exports_delivery_changelist"),
    *REPORT_ROUTES,
    *PRIVACY_ROUTES,
    *CONTACT_ROUTES,
    *FILE_SYNC_ROUTES,
    *TEAM_ROUTES,
)
"""The pages that belong to no `ModelAdmin`."""

HIDDEN_APPS: Final = frozenset({"account", "auth", "mfa", "socialaccount", "usersessions"})
"""The apps that are hidden from the admin, because their pages would expose credentials and sessions."""
REMOVED_URLS: Final = frozenset({"index", "login", "app_list", "autocomplete", "view_on_site", "password_change_done"})
"""The names of admin URLs that the console replaces or omits.

Django's "View on site" URL is omitted because it loads a row of any table by ID, without a tenant or
permission check. Passwords are changed on the account pages instead of in the admin. The autocomplete
URL is omitted because it is unused and would count every row in a table.
"""


class ConsoleSite(AdminSite):
    """The Django admin site that serves as the operators' console.

    The `ModelAdmin` classes are registered in the constructor, because `@admin.register` cannot be used
    here. Django creates the site while this package is still being imported, so the decorator would create
    a second site.
    """

    site_title = site_header = "Contact exports"
    site_url = None

    def __init__(self, name: str = "admin") -> None:
        super().__init__(name)
        connect_account_events()
        for action in EXPORT_ACTIONS:
            register_action(action)
        for kind in TransportKind:
            for action in get_connection_form(kind).export_actions:
                register_action(action)
        for model, model_admin in MODEL_ADMINS.items():
            self.register(model, model_admin)

    def register(self, model_or_iterable: type[Model] | Iterable[type[Model]], *args: Any, **kwargs: Any) -> None:
        if isinstance(model_or_iterable, type):
            model_or_iterable = [model_or_iterable]
        for model in model_or_iterable:
            if model._meta.app_label not in HIDDEN_APPS:  # noqa: SLF001 - documented by Django
                super().register(model, *args, **kwargs)

    def each_context(self, request: HttpRequest) -> dict[str, Any]:
        context = {**super().each_context(request), "time_zone": timezone.get_current_timezone_name()}
        if not self.has_permission(request):
            return context

        context |= {
            "sidebar": build_sidebar(request),
            "attention_count": get_cached_item_count(request),
            "app_version": __version__,
        }

        freezes = Hold.objects.filter(cause__in=(HoldCause.FROZEN, HoldCause.REWOUND), ended_at=None)
        if frozen := freezes.order_by("-created_at").first():
            context |= {
                "frozen": frozen,
                "frozen_by": format_actor(frozen.created_by) if frozen.cause == HoldCause.FROZEN else "",
                "may_end_freeze": may_end(request, frozen),
                "may_review_rewind": frozen.cause == HoldCause.REWOUND and may_review(request),
            }
        return context

    def get_app_list(self, request: HttpRequest, app_label: str | None = None) -> list[Any]:  # noqa: ARG002 - the framework's signature
        """Return an empty list: the sidebar replaces the admin's model index."""
        return []

    def get_urls(self) -> list[URLPattern | URLResolver]:
        urls: list[URLPattern | URLResolver] = [
            path("login/", self._redirect_to_sign_in, name="login"),
            re_path(r"^(?P<app_label>exports)/$", self.admin_view(self._redirect_to_overview), name="app_list"),
            path(
                "password_change/", RedirectView.as_view(pattern_name="account_change_password"), name="password_change"
            ),
            *build_urls(ROUTES),
            *(url for url in super().get_urls() if getattr(url, "name", None) not in REMOVED_URLS),
        ]
        check_urls(urls)
        return urls

    def has_permission(self, request: HttpRequest) -> bool:
        """Return whether the user is a staff member and meets the two-factor authentication requirement."""
        return bool(super().has_permission(request)) and has_second_factor(request.user)

    def admin_view(self, view: Any, cacheable: bool = False) -> Any:  # noqa: FBT001, FBT002 - the framework's signature
        @wraps(view)
        def linked_view(request: HttpRequest, *args: Any, **kwargs: Any) -> Any:
            return follow_tenant_link(request) or view(request, *args, **kwargs)

        protected_view = super().admin_view(linked_view, cacheable)

        @wraps(protected_view)
        def wrapper(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
            reject_null_characters(request.GET)
            with timezone.override(_get_time_zone(request)):
                try:
                    response: HttpResponseBase = protected_view(request, *args, **kwargs)
                    if request.method == "POST":
                        invalidate_item_count(request)
                    if isinstance(response, TemplateResponse):
                        # Django would render it later, when the user's time zone no longer applies.
                        response = response.render()
                except MissingPermissionError as error:
                    advice = explain_refusal(request, error.permissions)
                    return HttpResponseForbidden(render_to_string("403.html", {"advice": advice}))
                except TenantRequiredError:
                    context = self.each_context(request) | {"title": "Choose an organization"}
                    return TemplateResponse(request, "admin/exports/choose_tenant.html", context).render()
            return response

        return wrapper

    def _redirect_to_overview(self, _request: HttpRequest, **_: str) -> HttpResponse:
        """Replace the admin's model index, to which the admin's templates link."""
        return redirect(f"{self.name}:index")

    def _redirect_to_sign_in(self, request: HttpRequest) -> HttpResponse:
        next_url = request.GET.get(REDIRECT_FIELD_NAME) or reverse(f"{self.name}:index")
        if not request.user.is_authenticated:
            return redirect_to_login(next_url, reverse("account_login"))
        if not super().has_permission(request):
            raise PermissionDenied
        if not has_second_factor(request.user):
            return redirect("mfa_index")
        return redirect(f"{self.name}:index")


def _get_time_zone(request: HttpRequest) -> tzinfo:
    """Return the time zone from the cookie set by console.js, or UTC if the cookie is missing or invalid."""
    try:
        return ZoneInfo(request.COOKIES["timezone"])
    except KeyError, ValueError, OSError:
        return UTC
