"""Base classes of console pages. Route them through `AdminSite.admin_view()`, which authenticates the user."""

from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import Any

from django.contrib import admin
from django.contrib.auth.mixins import PermissionRequiredMixin
from django.core.exceptions import BadRequest
from django.http import HttpRequest, HttpResponse, QueryDict
from django.template.response import TemplateResponse
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.safestring import SafeString
from django.utils.translation import gettext_lazy
from django.views.generic import FormView, TemplateView
from django.views.generic.base import ContextMixin

from exports.admin.access import current_tenant
from exports.models import Tenant

REFRESH_HEADER = "X-Refresh"
"""The header by which a page's own script asks for the page again: nobody did anything."""
Breadcrumbs = list[tuple[str, str]]
"""Names and addresses from the overview down to a page's parent."""


@dataclass(frozen=True, slots=True)
class Notice:
    """What an act came to: its tone (a class of the style sheet), one sentence, what to know besides, and links."""

    tone: str
    sentence: str | SafeString
    notes: tuple[str | SafeString, ...] = ()
    links: tuple[tuple[str, str], ...] = ()


@dataclass(frozen=True, slots=True)
class AttentionItem:
    """One row of "Needs attention".

    `tone` and `label` form the badge, `subject` names the affected partner or object, and `summary` gives the reason
    in one line. `action` labels a button that leads to `url`, which the user must be allowed to open.
    """

    tone: str
    label: str
    subject: str
    summary: str
    since: datetime | None
    action: str
    url: str
    subject_url: str = ""


def reject_null_characters(fields: QueryDict) -> None:
    """Raise BadRequest for a null character: no stored text has one, and the database takes none as a question."""
    if any("\0" in value for _, values in fields.lists() for value in values):
        raise BadRequest("a null character in an address or a filter")


def render_page(
    request: HttpRequest, template: str, title: str, breadcrumbs: Breadcrumbs, *, status: int = 200, **context: Any
) -> TemplateResponse:
    """Return a page in the console's frame."""
    frame = {**admin.site.each_context(request), "title": title, "breadcrumbs": breadcrumbs, **context}
    return TemplateResponse(request, template, frame, status=status)


def render_notice(
    request: HttpRequest, title: str, breadcrumbs: Breadcrumbs, notice: Notice, *, status: int
) -> TemplateResponse:
    """Return a page that only says what an act came to."""
    return render_page(request, "admin/exports/notice.html", title, breadcrumbs, status=status, notice=notice)


class ConsoleMixin(PermissionRequiredMixin, ContextMixin):
    """Checks `permission_required` and adds the sidebar, title and breadcrumbs to the context."""

    request: HttpRequest
    title: str | Promise = ""

    @cached_property
    def tenant(self) -> Tenant:
        """The tenant of a page that works on exactly one; see `current_tenant()`."""
        return current_tenant(self.request)

    def get_title(self) -> str:
        """Return the page heading."""
        return str(self.title)

    def get_breadcrumbs(self) -> Breadcrumbs:
        """Return the label and URL of each parent page, outermost first."""
        return []

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Add the context of the shell."""
        heading = {"title": self.get_title(), "breadcrumbs": self.get_breadcrumbs()}
        return admin.site.each_context(self.request) | heading | super().get_context_data(**kwargs)


class ConsoleView(ConsoleMixin, TemplateView):
    """A read-only page."""


class ConsoleFormView(ConsoleMixin, FormView):  # type: ignore[type-arg] # generic to the type checker only
    """A page with one form. Extend the default template and fill its `intro` block to add text above the form."""

    template_name = "admin/exports/form.html"
    submit_label: str | Promise = gettext_lazy("Save")
    is_dangerous = False

    def get_cancel_url(self) -> str:
        """Return the target of the Back button; by default, the parent page."""
        parents = self.get_breadcrumbs()
        return parents[-1][1] if parents else reverse("admin:index")

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Add the form's buttons."""
        buttons = {"button": self.submit_label, "is_dangerous": self.is_dangerous, "back": self.get_cancel_url()}
        return buttons | super().get_context_data(**kwargs)

    def form_invalid(self, form: Any) -> HttpResponse:
        """Show the form with its errors, with status 400."""
        return self.render_to_response(self.get_context_data(form=form), status=400)
