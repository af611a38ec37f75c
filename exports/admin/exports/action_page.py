"""The base classes of the pages about one export, and the registry of its actions, such as "Cancel"."""

from collections.abc import Iterator
from functools import cached_property
from typing import Any, ClassVar
from uuid import UUID

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone

from exports.access import actor_name
from exports.admin.base import navigation
from exports.admin.base.access import require_permission, tenant_scope
from exports.admin.base.views import FormPage, Notice, Page, RecordType, Route
from exports.admin.exports.situations import Situation, load_situation
from exports.admin.status_text import NOT_FOUND, StatusText, describe_page_status
from exports.models import CreationRequest, ExportJob
from exports.queries.exports import as_uuid, find_export
from exports.queries.history import History
from exports.queries.holds import ActiveHold, find_hold
from exports.states import TERMINAL
from exports.support.dates import format_time


def export_url(job_id: UUID, page: str = "change", *args: object) -> str:
    return reverse(f"admin:exports_exportjob_{page}", args=[job_id, *args])


def format_export_title(job: ExportJob) -> str:
    """Return an export's title, such as "Adline, 31 Jan 2027 06:00", after its name if it has one."""
    name = CreationRequest.objects.filter(job_id=job.id).values_list("name", flat=True).first()
    title = f"{job.destination.name}, {format_time(timezone.localtime(job.created_at))}"
    return f"{name} · {title}" if name else title


class _ExportType(RecordType[ExportJob]):
    def find(self, request: HttpRequest, pk: str) -> ExportJob:
        """Treat a malformed ID like an unknown one, and write each miss to the access log."""
        job = find_export(tenant_scope(request), as_uuid(pk), actor=actor_name(request.user))
        if job is None:
            raise Http404
        return job


EXPORT = _ExportType(
    ExportJob.objects.all(), "tenant_id", navigation.EXPORTS, "exports_exportjob_change", format_export_title
)


class ExportPage(Page[ExportJob]):
    """A page about an export. It shows the export's status above its own content."""

    parent = EXPORT

    def check_access(self) -> None:
        """Look for the export first, so that another tenant's export is missing whatever the user's roles."""
        require_permission(self.request, "view_exportjob")
        _ = self.record
        super().check_access()

    @cached_property
    def situation(self) -> Situation:
        return load_situation(self.record)

    @property
    def history(self) -> History:
        return self.situation.history

    @cached_property
    def hold(self) -> tuple[ActiveHold | None, tuple[str, ...]]:
        return find_hold(self.record)

    @cached_property
    def state(self) -> StatusText:
        hold, _rejections = self.hold
        return describe_page_status(self.history, hold)

    def get_shell_context(self) -> dict[str, Any]:
        job = self.record
        status = {"job": job, "state": self.state, "is_live": job.status not in TERMINAL, "back": export_url(job.id)}
        return super().get_shell_context() | status


class ExportAction(ExportPage, FormPage[ExportJob]):
    """A page that the export's page offers as a button.

    Attributes:
        name: The last segment of the action's URL.
        subpages: Further pages, with paths below the action's URL.
    """

    name: ClassVar[str]
    label: ClassVar[str]
    subpages: ClassVar[tuple[Route, ...]] = ()

    @classmethod
    def accepts(cls, request: HttpRequest, situation: Situation) -> bool:
        """Return whether the page would accept the action now, from a user who has its permission.

        Only then is it offered. The action checks its preconditions again when it writes.
        """
        raise NotImplementedError

    @classmethod
    def get_label(cls, _situation: Situation) -> str:
        return cls.label

    def get_state_url(self) -> str:
        return export_url(self.record.id)

    def render_not_found(self) -> HttpResponse:
        return self.render_notice(Notice("red", NOT_FOUND), status=404)


ACTIONS: dict[str, type[ExportAction]] = {}


def register_action(action: type[ExportAction]) -> None:
    """Register an action. Must be called before the URLconf is loaded."""
    ACTIONS[action.name] = action


def list_action_routes() -> Iterator[Route]:
    for action in ACTIONS.values():
        prefix = f"<str:pk>/{action.name}/"
        yield prefix, action, action.name
        for path, page, name in action.subpages:
            yield prefix + path, page, name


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
