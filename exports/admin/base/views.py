"""The base classes of the console's pages. See "Add a console page" in docs/architecture.md."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import Any, ClassVar, NamedTuple
from uuid import UUID

from django.contrib import admin, messages
from django.core.exceptions import BadRequest, ImproperlyConfigured, ValidationError
from django.db import OperationalError
from django.db.models import Model, QuerySet
from django.forms import BaseForm, Form
from django.http import HttpRequest, HttpResponse, HttpResponseBase, QueryDict
from django.shortcuts import get_object_or_404, redirect
from django.template.response import TemplateResponse
from django.urls import URLPattern, path, reverse
from django.utils.safestring import SafeString
from django.views.generic import FormView, TemplateView

from exports.access import actor_name
from exports.admin.base.access import (
    current_tenant,
    has_many_tenants,
    may,
    require_permission,
    selected_scope,
    selected_tenant,
    tenant_scope,
)
from exports.admin.base.navigation import MenuEntry
from exports.admin.base.reauthentication import require_reauthentication
from exports.admin.base.stale_forms import StaleGuard, get_shown_digest, is_stale, refuse_stale_form
from exports.contacts.locks import is_lock_timeout
from exports.models import Tenant

REFRESH_HEADER = "X-Refresh"
"""The HTTP header that marks an automatic background request. Such requests do not count as user activity."""
Breadcrumbs = list[tuple[str, str]]
"""The label and URL of each parent page, outermost first."""
Route = tuple[str, type["Page[Any]"], str]
"""The path of a page, its class and its URL name."""


@dataclass(frozen=True, slots=True)
class Notice:
    """A message box with a headline and, optionally, notes and links. `tone` is a CSS color class."""

    tone: str
    sentence: str | SafeString
    notes: tuple[str | SafeString, ...] = ()
    links: tuple[tuple[str, str], ...] = ()


class NamedExport(NamedTuple):
    id: UUID
    name: str
    created_at: datetime


@dataclass(frozen=True, slots=True)
class AttentionItem:
    """One row of the "Needs attention" list.

    Attributes:
        url: The page that the button opens. The user must be allowed to open it. If empty, there is no button.
        exports: The exports of a row that stands for several.
        posts_exports: Whether the button submits their IDs to `url`, as ticking them in the export list would.
    """

    tone: str
    label: str
    subject: str
    summary: str
    since: datetime | None
    action: str
    url: str
    subject_url: str = ""
    file_name: str = ""
    is_suggested: bool = False
    exports: tuple[NamedExport, ...] = ()
    posts_exports: bool = False

    @property
    def export_ids(self) -> str:
        return " ".join(str(export.id) for export in self.exports)

    @property
    def count(self) -> int:
        """How much the row adds to the number in the sidebar."""
        return len(self.exports) or 1


def reject_null_characters(fields: QueryDict) -> None:
    """Raise BadRequest if a value contains a null character, which PostgreSQL rejects in text."""
    for _name, values in fields.lists():
        if any("\0" in value for value in values):
            raise BadRequest("Null characters are not allowed.")


@dataclass(frozen=True, eq=False, repr=False)
class RecordType[Record: Model]:
    """A kind of record that has pages. Their URLs name the record as `pk`.

    Attributes:
        rows: The records of all tenants, or a function that returns them if they depend on the request.
        tenant_path: The lookup from a record to its tenant's ID.
        section: The list that leads to the records.
        url_name: The record's own page, if the pages about it should link back there.
    """

    rows: QuerySet[Record] | Callable[[HttpRequest], QuerySet[Record]]
    tenant_path: str
    section: MenuEntry
    url_name: str = ""
    get_title: Callable[[Record], str] = str

    def filter_visible(self, request: HttpRequest) -> QuerySet[Record]:
        rows = self.rows(request) if callable(self.rows) else self.rows.all()
        return tenant_scope(request).narrow(rows, self.tenant_path)

    def filter_selected(self, request: HttpRequest) -> QuerySet[Record]:
        """Return the records for a list page, which follows the tenant switcher."""
        rows = self.filter_visible(request)
        if selected_tenant(request):
            return selected_scope(request).narrow(rows, self.tenant_path)
        return rows

    def find(self, request: HttpRequest, pk: Any) -> Record:
        """Return a record. Raise the same Http404 whether it is missing or belongs to another tenant."""
        return get_object_or_404(self.filter_visible(request), pk=pk)


class Page[Record: Model](TemplateView):
    """A console page. Before any handler runs, it checks the user's permission and the record's tenant.

    Attributes:
        parent: A section, or the type of the record that the page is about. It gives the breadcrumbs and `record`.
        permission: The codename that the user needs, or several. An empty tuple admits every signed-in user.
        stale_guard: The guard against old tabs. A page that accepts POST requests must declare it.
        title: A format string with the fields `record` and `page`. The default is the parent's title.
        tenant_preposition: Appends the tenant to the title if the user has several, as in "New list in Nordwind".
        requires_reauthentication: Whether the user must confirm their identity to submit the page, but not to read it.
        nothing_done: How the warning begins if the page is submitted after the session has ended.
    """

    parent: ClassVar[MenuEntry | RecordType[Any]]
    permission: ClassVar[str | tuple[str, ...]]
    stale_guard: ClassVar[StaleGuard]
    title = ""
    tenant_preposition = ""
    requires_reauthentication: ClassVar[bool] = False
    nothing_done: ClassVar[str] = "Nothing was done"
    http_method_names = ["get", "head", "post"]

    @classmethod
    def list_permissions(cls) -> tuple[str, ...]:
        if isinstance(cls.permission, str):
            return (cls.permission,)
        return cls.permission

    @classmethod
    def is_allowed(cls, request: HttpRequest) -> bool:
        return may(request, *cls.list_permissions())

    @cached_property
    def record(self) -> Record:
        if not isinstance(self.parent, RecordType):
            raise ImproperlyConfigured(f"The parent of {type(self).__name__} is not a RecordType.")
        record: Record = self.parent.find(self.request, self.kwargs["pk"])
        return record

    @cached_property
    def tenant(self) -> Tenant:
        """The current tenant, for pages that require a single tenant; see `current_tenant()`."""
        return current_tenant(self.request)

    @property
    def actor(self) -> str:
        return actor_name(self.request.user)

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        self.check_access()
        if self.requires_reauthentication and request.method == "POST":
            require_reauthentication(request)
        if response := self.intercept():
            return response
        return super().dispatch(request, *args, **kwargs)

    def check_access(self) -> None:
        """Raise PermissionDenied or Http404. Extend it with rules that depend on the record or the method."""
        require_permission(self.request, *self.list_permissions())
        if isinstance(self.parent, RecordType):
            _ = self.record  # Loading it checks its tenant.

    def intercept(self) -> HttpResponseBase | None:
        """Return the response that replaces this page, if the page does not apply to the record's state."""

    @cached_property
    def trail(self) -> Breadcrumbs:
        """The section, and then the record's page. The last one may be this page."""
        parent = self.parent
        if isinstance(parent, MenuEntry):
            return [(parent.get_label(self.request), parent.url)]

        trail = [(parent.section.get_label(self.request), parent.section.url)]
        if parent.url_name:
            url = reverse(f"admin:{parent.url_name}", args=[self.record.pk])
            trail.append((parent.get_title(self.record), url))
        return trail

    def get_breadcrumbs(self) -> Breadcrumbs:
        return [(label, url) for label, url in self.trail if url != self.request.path]

    def get_back_url(self) -> str:
        _label, url = self.get_breadcrumbs()[-1]
        return url

    def format(self, text: str) -> str:
        """Fill in the fields `{page}` and `{record}` of a title or a message."""
        record = self.record if isinstance(self.parent, RecordType) else None
        return text.format(page=self, record=record)

    def get_title(self) -> str:
        title = self.format(self.title)
        if not title:
            title, _url = self.trail[-1]
        if self.tenant_preposition and self.tenant and has_many_tenants(self.request):
            return f"{title} {self.tenant_preposition} {self.tenant}"
        return title

    def get_shell_context(self) -> dict[str, Any]:
        """Return the context that every response of this page needs, even one with another template."""
        heading = {"title": self.get_title(), "breadcrumbs": self.get_breadcrumbs()}
        return admin.site.each_context(self.request) | heading

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return self.get_shell_context() | super().get_context_data(**kwargs)

    def get(self, *_: Any, **__: Any) -> HttpResponse:
        return self.render()

    def render(self, *, status: int = 200, **context: Any) -> HttpResponse:
        return self.render_to_response(self.get_context_data(**context), status=status)

    def render_template(self, template: str, *, status: int = 200, **context: Any) -> HttpResponse:
        """Render another template under this page's title and breadcrumbs."""
        return TemplateResponse(self.request, template, self.get_shell_context() | context, status=status)

    def render_notice(self, notice: Notice, *, status: int | None = None, **context: Any) -> HttpResponse:
        """Show a notice instead of the page. The default status is 409 if that refuses a POST request."""
        if status is None:
            status = 409 if self.request.method == "POST" else 200
        return self.render_template("admin/exports/notice.html", status=status, notice=notice, **context)


class FormPage[Record: Model](Page[Record], FormView):  # type: ignore[type-arg] # generic to the type checker only
    """A console page with one form, or only a button. Subclasses implement `act()`.

    Attributes:
        effects: What submitting the form will do. For other text above the form, fill the template's `intro` block.
        refusals: The exceptions of `act()` whose message is shown as an error of the form.
        busy_message: The error if `act()` waits too long for a lock.
        success_message: A format string, like `title`.
    """

    template_name = "admin/exports/form.html"
    form_class: type[BaseForm] = Form
    submit_label = "Save"
    is_dangerous = False
    effects: Sequence[str] = ()
    refusals: ClassVar[tuple[type[Exception], ...]] = ()
    busy_message = ""
    success_message = ""

    def act(self, form: Any) -> HttpResponse | None:
        """Apply a valid form. Return None to show `success_message` and go back, or else the response.

        Raise ValidationError to show the form again with that error.
        """
        raise NotImplementedError

    def read_state(self) -> object:
        """Return what the form overwrites or relies on, for `StaleGuard.STATE`. Anything more causes false alarms."""
        raise NotImplementedError

    def is_form_stale(self) -> bool:
        return self.stale_guard is StaleGuard.STATE and is_stale(self.request, self.read_state())

    def post(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        if self.is_form_stale():
            return refuse_stale_form(request, self.get_state_url())
        return super().post(request, *args, **kwargs)

    def get_state_url(self) -> str:
        """Return the page that shows what `read_state()` reads."""
        return self.request.get_full_path()

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        defaults = {
            "button": self.submit_label,
            "is_dangerous": self.is_dangerous,
            "back": self.get_back_url(),
            "effects": self.effects,
        }
        if self.stale_guard is StaleGuard.STATE:
            defaults["shown_state"] = get_shown_digest(self.request, self.read_state())
        return defaults | super().get_context_data(**kwargs)

    def form_valid(self, form: BaseForm) -> HttpResponse:
        try:
            response = self.act(form)
        except ValidationError as error:
            form.add_error(None, error)
        except self.refusals as error:
            form.add_error(None, str(error))
        except OperationalError as error:
            if not (self.busy_message and is_lock_timeout(error)):
                raise
            form.add_error(None, self.busy_message)
        else:
            if response is not None:
                return response
            if self.success_message:
                messages.success(self.request, self.format(self.success_message))
            return redirect(self.get_back_url())
        return self.form_invalid(form)

    def form_invalid(self, form: BaseForm) -> HttpResponse:
        return self.render(form=form, status=400)

    def render(self, *, status: int = 200, **context: Any) -> HttpResponse:
        """Show the record as it is stored. A `ModelForm`, or a refused action, leaves unsaved values in it."""
        if self.request.method == "POST":
            vars(self).pop("record", None)
            vars(self).pop("trail", None)
        return super().render(status=status, **context)

    def render_secret(self, title: str, secret: str, *notes: str) -> HttpResponse:
        """Show a credential that cannot be shown again."""
        context: dict[str, Any] = {"title": title, "secret": secret, "notes": notes, "back": self.get_back_url()}
        return self.render_template("admin/exports/shown_once.html", **context)


def build_urls(routes: Iterable[Route], *, name_prefix: str = "") -> list[URLPattern]:
    """Return the URL patterns of pages. They admit only users who are signed in to the console."""
    patterns = []
    for route, page, name in routes:
        view = admin.site.admin_view(page.as_view())
        patterns.append(path(route, view, name=name_prefix + name))
    return patterns
