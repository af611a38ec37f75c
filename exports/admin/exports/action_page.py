"""The registry of console actions that apply to a single export, such as "Cancel".

This module also has helpers that render the page for each action.
"""

from collections.abc import Callable, Container
from dataclasses import dataclass
from functools import partial
from typing import Any
from uuid import UUID

from allauth.account.decorators import reauthentication_required
from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import render
from django.template.response import TemplateResponse
from django.urls import URLPattern, path, reverse
from django.utils import timezone

from exports.access import actor_name
from exports.admin.access import per_request, require_permission, tenant_scope
from exports.admin.forms import ActionForm
from exports.admin.status_text import describe_page_status
from exports.admin.views import Breadcrumbs, Notice, View, render_page
from exports.models import CreationRequest, ExportJob
from exports.queries.exports import as_uuid, find_export
from exports.queries.history import load_history
from exports.queries.holds import find_hold
from exports.states import TERMINAL
from exports.support.dates import format_time

ORDER = ("cancel", "terms", "reconcile", "replace", "again", "correct", "evidence", "dismiss")
"""The order in which an export's actions are displayed, with the most likely action first."""


@dataclass(frozen=True, slots=True)
class ExportAction:
    """A console action that a user can perform on one export.

    Attributes:
        name: The last segment of the action's URL.
        permission: The codename of the required permission, without the app label.
        view: Called with the request and the export, once the tenant and permission are checked.
        is_offered: Whether to show the button. Preconditions are checked again under the row lock.
        is_personal: Whether only the user who created the export sees the button.
        requires_reauthentication: Whether the user must have authenticated within the last five minutes.
        pages: Additional pages, each as (route, URL name, view). They require the same permission.
    """

    name: str
    label: str
    permission: str
    view: View
    is_offered: Callable[[ExportJob], bool]
    is_dangerous: bool = False
    is_personal: bool = False
    requires_reauthentication: bool = False
    pages: tuple[tuple[str, str, View], ...] = ()

    def is_allowed(self, request: HttpRequest) -> bool:
        return request.user.has_perm(f"exports.{self.permission}")


_actions: dict[str, ExportAction] = {}


def register_action(action: ExportAction) -> None:
    """Register an action. Must be called before the URLconf is loaded."""
    _actions[action.name] = action


@per_request
def _list_allowed_actions(request: HttpRequest) -> list[ExportAction]:
    registered = [_actions[name] for name in dict.fromkeys((*ORDER, *_actions)) if name in _actions]
    return [action for action in registered if action.is_allowed(request)]


def find_actions(request: HttpRequest, job: ExportJob, names: Container[str] | None = None) -> dict[str, ExportAction]:
    """Return the actions that the user can currently take on an export, keyed by name and sorted by `ORDER`.

    If `names` is given, only those actions are checked. Pass `names` when listing exports, because each
    check can cost one query per row.
    """
    actions = [action for action in _list_allowed_actions(request) if names is None or action.name in names]
    is_own = job.created_by == actor_name(request.user)
    offered = {
        action.name: action for action in actions if (is_own or not action.is_personal) and action.is_offered(job)
    }
    if "replace" in offered:
        offered.pop("again", None)  # the "again" page would only link to the "replace" page
    return offered


def export_urls(admin_view: Callable[[View], View]) -> list[URLPattern]:
    return [
        path(
            f"<str:job_id>/{action.name}/{route}",
            admin_view(partial(_dispatch, action, view)),
            name=f"exports_exportjob_{name}",
        )
        for action in _actions.values()
        for route, name, view in (("", action.name, action.view), *action.pages)
    ]


def get_export_or_404(request: HttpRequest, job_id: str) -> ExportJob:
    """Return an export that the user may view.

    Raise Http404 if the ID is malformed or unknown, or if the export belongs to a tenant that the user may not access.
    """
    require_permission(request, "exports.view_exportjob")
    job = find_export(tenant_scope(request), as_uuid(job_id), actor=actor_name(request.user))
    if job is None:
        raise Http404
    return job


def _dispatch(action: ExportAction, view: View, request: HttpRequest, job_id: str, **kwargs: Any) -> HttpResponseBase:
    job = get_export_or_404(request, job_id)
    if not action.is_allowed(request):
        raise PermissionDenied
    guarded: View = reauthentication_required(view) if action.requires_reauthentication else view
    return guarded(request, job, **kwargs)


def export_url(job_id: UUID, page: str = "change", *args: object) -> str:
    return reverse(f"admin:exports_exportjob_{page}", args=[job_id, *args])


def repeat_url(job: ExportJob) -> str:
    return f"{reverse('admin:exports_exportjob_start')}?destination={job.destination_id}&again={job.id}"


def format_export_title(job: ExportJob) -> str:
    """Return an export's title, such as "Adline, 31 Jan 2027 06:00", after its name if it has one."""
    name = CreationRequest.objects.filter(job_id=job.id).values_list("name", flat=True).first()
    title = f"{job.destination.name}, {format_time(timezone.localtime(job.created_at))}"
    return f"{name} · {title}" if name else title


def export_breadcrumbs(job: ExportJob) -> Breadcrumbs:
    return [
        ("Exports", reverse("admin:exports_exportjob_changelist")),
        (format_export_title(job), export_url(job.id)),
    ]


def render_export_page(
    request: HttpRequest, job: ExportJob, template: str, title: str, *, status: int = 200, **context: Any
) -> TemplateResponse:
    held, _rejections = find_hold(job)
    defaults = {
        "job": job,
        "state": describe_page_status(context.get("history") or load_history(job), held),
        "is_live": job.status not in TERMINAL and "form" not in context,
        "back": export_url(job.id),
    }
    return render_page(request, template, title, export_breadcrumbs(job), status=status, **defaults | context)


def render_export_notice(
    request: HttpRequest, job: ExportJob, title: str, notice: Notice, *, status: int
) -> TemplateResponse:
    return render_export_page(request, job, "admin/exports/notice.html", title, status=status, notice=notice)


def render_confirmation(
    request: HttpRequest, job: ExportJob, title: str, form: ActionForm, **context: Any
) -> TemplateResponse:
    return render_export_page(request, job, "admin/exports/check.html", title, form=form, **context)


def render_busy(request: HttpRequest, message: str, back: str) -> HttpResponse:
    """Render a 503 page that offers to resubmit the request.

    The page does not query the database, which may be unavailable.
    """
    context = {
        "notice": Notice("amber", message),
        "back": back,
    }
    response = render(request, "admin/exports/busy.html", context, status=503)
    response["Retry-After"] = "1"
    return response
