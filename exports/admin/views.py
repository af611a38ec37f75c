"""Base classes for the console's views.

Wrap each view in `AdminSite.admin_view()`, which authenticates the user.
"""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import Any

from django.contrib import admin
from django.contrib.auth.mixins import PermissionRequiredMixin
from django.core.exceptions import BadRequest
from django.forms import BaseForm
from django.http import HttpRequest, HttpResponse, HttpResponseBase, QueryDict
from django.template.response import TemplateResponse
from django.urls import reverse
from django.utils.safestring import SafeString
from django.views.generic import FormView, TemplateView
from django.views.generic.base import ContextMixin

from exports.admin.access import current_tenant, has_many_tenants
from exports.models import Tenant

REFRESH_HEADER = "X-Refresh"
"""The HTTP header that marks an automatic background request. Such requests do not count as user activity."""
View = Callable[..., HttpResponseBase]
Breadcrumbs = list[tuple[str, str]]
"""The label and URL of each parent page, outermost first."""


@dataclass(frozen=True, slots=True)
class Notice:
    """A message box with a headline and, optionally, notes and links. `tone` is a CSS color class."""

    tone: str
    sentence: str | SafeString
    notes: tuple[str | SafeString, ...] = ()
    links: tuple[tuple[str, str], ...] = ()


@dataclass(frozen=True, slots=True)
class AttentionItem:
    """One row of the "Needs attention" list.

    Attributes:
        url: The page that the button opens. The user must be allowed to open this page.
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
    """Raise BadRequest if a value contains a null character, which PostgreSQL rejects in text."""
    if any("\0" in value for _, values in fields.lists() for value in values):
        raise BadRequest("Null characters are not allowed.")


def _get_shell_context(request: HttpRequest, title: str, breadcrumbs: Breadcrumbs) -> dict[str, Any]:
    return admin.site.each_context(request) | {"title": title, "breadcrumbs": breadcrumbs}


def render_page(
    request: HttpRequest, template: str, title: str, breadcrumbs: Breadcrumbs, *, status: int = 200, **context: Any
) -> TemplateResponse:
    """Render a template with the sidebar, title and breadcrumbs.

    In a class-based view, use `ConsoleMixin` instead.
    """
    shell = _get_shell_context(request, title, breadcrumbs)
    return TemplateResponse(request, template, shell | context, status=status)


def render_notice(
    request: HttpRequest, title: str, breadcrumbs: Breadcrumbs, notice: Notice, *, status: int
) -> TemplateResponse:
    return render_page(request, "admin/exports/notice.html", title, breadcrumbs, status=status, notice=notice)


class ConsoleMixin(PermissionRequiredMixin, ContextMixin):
    request: HttpRequest
    title: str = ""

    @cached_property
    def tenant(self) -> Tenant:
        """The current tenant, for pages that require a single tenant; see `current_tenant()`."""
        return current_tenant(self.request)

    def name_tenant(self, title: str, preposition: str) -> str:
        """Return a title such as "New list in Nordwind", or only `title` if the user has one tenant."""
        tenant = self.tenant
        return f"{title} {preposition} {tenant}" if has_many_tenants(self.request) else title

    def get_title(self) -> str:
        return self.title

    def get_breadcrumbs(self) -> Breadcrumbs:
        return []

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        shell = _get_shell_context(self.request, self.get_title(), self.get_breadcrumbs())
        return shell | super().get_context_data(**kwargs)


class ConsoleView(ConsoleMixin, TemplateView):
    """The base class for console pages that do not use `FormView`."""


class ConsoleFormView(ConsoleMixin, FormView):  # type: ignore[type-arg] # generic to the type checker only
    """The base class for console pages with one form.

    To add text above the form, extend the default template and fill its `intro` block.
    """

    template_name = "admin/exports/form.html"
    submit_label: str = "Save"
    is_dangerous = False

    def get_cancel_url(self) -> str:
        parents = self.get_breadcrumbs()
        return parents[-1][1] if parents else reverse("admin:index")

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        buttons = {"button": self.submit_label, "is_dangerous": self.is_dangerous, "back": self.get_cancel_url()}
        return buttons | super().get_context_data(**kwargs)

    def form_invalid(self, form: BaseForm) -> HttpResponse:
        return self.render_to_response(self.get_context_data(form=form), status=400)
