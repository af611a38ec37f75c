"""The base classes of the pages about one export, and the registration of its actions, such as "Cancel"."""

from functools import cached_property
from typing import Any, ClassVar

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render

from exports.access import actor_name
from exports.admin.base import navigation
from exports.admin.base.access import require_permission, tenant_scope
from exports.admin.base.views import FormPage, Notice, Page, RecordType, Route
from exports.admin.exports.banner.pages import write_banner, write_status
from exports.admin.exports.banner.types import Banner
from exports.admin.exports.next_steps import ACTIONS, NextSteps
from exports.admin.exports.situations import Situation, load_situation
from exports.admin.exports.urls import export_url
from exports.admin.status_text import NOT_FOUND
from exports.models import CreationRequest, ExportJob
from exports.queries.exports import as_uuid, find_export
from exports.queries.history import History
from exports.states import TERMINAL

SLOW_REFRESH_SECONDS = 20
"""How often a page is updated if only a person or the partner can still change what it says."""


def format_export_title(job: ExportJob) -> str:
    name = CreationRequest.objects.filter(job_id=job.id).values_list("name", flat=True).first()
    return name or f"Export to {job.destination.name}"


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
    """A page about an export. It begins with a banner, which is kept current."""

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
    def steps(self) -> NextSteps:
        return NextSteps(self.request, self.situation)

    @property
    def subject(self) -> str:
        """The export within a title, as in "Did “Spring season” arrive?"."""
        if self.history.name:
            return f"“{self.history.name}”"
        return self.subject_with_partner

    @property
    def subject_with_partner(self) -> str:
        """`subject`, for a page that may name the partner nowhere else."""
        export = f"“{self.history.name}”" if self.history.name else "the export"
        return f"{export} to {self.record.destination.name}"

    def reload(self) -> None:
        """Read the export again, because it has changed during this request."""
        self.record = ExportJob.objects.select_related("tenant", "destination").get(id=self.record.id)
        self.situation = load_situation(self.record)
        self.steps = NextSteps(self.request, self.situation)

    def get_banner(self) -> Banner | None:
        """Return the page's banner. By default it suggests no step, because the page is about one."""
        return write_status(self.steps)

    def get_shell_context(self) -> dict[str, Any]:
        job = self.record
        has_ended = all(other.job.status in TERMINAL for other in self.situation.same_key)
        return super().get_shell_context() | {
            "job": job,
            "badge": self.situation.badge,
            "back": export_url(job.id),
            "is_about_export": True,
            "refresh_seconds": SLOW_REFRESH_SECONDS if has_ended else None,
        }

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(banner=self.get_banner(), **kwargs)

    def render_notice(self, notice: Notice, *, status: int | None = None, **context: Any) -> HttpResponse:
        """Refuse a step, below the banner that says what to do instead."""
        return super().render_notice(notice, status=status, banner=write_banner(self.steps), **context)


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
    def is_ruled_out(cls, _situation: Situation) -> bool:
        """Return whether the records bar the action for every user, in a way that `Situation` does not show."""
        return False

    @classmethod
    def get_label(cls, _situation: Situation) -> str:
        return cls.label

    def get_state_url(self) -> str:
        return export_url(self.record.id)

    def render_not_found(self) -> HttpResponse:
        return self.render_notice(Notice("red", NOT_FOUND), status=404)


ACTION_ROUTES: list[Route] = []


def register_action(action: type[ExportAction]) -> None:
    """Register an action. Must be called before the URLconf is loaded."""
    ACTIONS[action.name] = action
    prefix = f"<str:pk>/{action.name}/"
    ACTION_ROUTES.append((prefix, action, action.name))
    for path, page, name in action.subpages:
        ACTION_ROUTES.append((prefix + path, page, name))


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
