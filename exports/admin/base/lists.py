"""The console's ModelAdmin base class, and helpers for keyset pagination."""

from collections.abc import Iterable
from typing import Any, ClassVar

from django.contrib import admin
from django.contrib.admin import ShowFacets
from django.core.exceptions import BadRequest
from django.db.models import Model, QuerySet
from django.http import Http404, HttpRequest, HttpResponse
from django.template.defaultfilters import capfirst
from django.template.loader import render_to_string
from django.urls import URLPattern
from django.utils.safestring import SafeString

from exports.access import TenantScope
from exports.admin.base.access import has_many_tenants, selected_scope, selected_tenant, tenant_scope
from exports.admin.base.views import Route, build_urls
from exports.compat.changelist import CursorChangeList, IncorrectLookupParameters
from exports.compat.model_admin import RecordAdmin
from exports.models import AuditEntry
from exports.queries.keyset import InvalidCursorError, Keyset, Page

CURSOR_VAR = "at"
MAX_SHOWN_CHANGES = 10
PAGE_SIZE = 50


def paginate[ModelT: Model](
    request: HttpRequest, rows: QuerySet[ModelT], keyset: Keyset, size: int = PAGE_SIZE
) -> Page[ModelT]:
    """Return the requested page of `rows`, for use with the `{% pagination %}` template tag.

    Raise BadRequest if the request has an invalid cursor.
    """
    try:
        return keyset.page(rows, size, request.GET.get(CURSOR_VAR))
    except InvalidCursorError as error:
        raise BadRequest(str(error)) from error


def _omit_only_tenant(request: HttpRequest, columns: Iterable[Any]) -> list[Any]:
    if has_many_tenants(request):
        return list(columns)
    return [column for column in columns if column != "tenant_name"]


class KeysetChangeList(CursorChangeList):
    cursor_parameter = CURSOR_VAR
    model_admin: ConsoleAdmin
    page: Page[Model]

    def get_title(self) -> str:
        return self.model_admin.list_title

    def load_page(self, request: HttpRequest, rows: QuerySet[Model]) -> list[Model]:
        """Return one page of `rows`, limited to the selected tenant if there is one.

        An invalid pagination cursor causes a redirect to the first page.
        """
        if selected_tenant(request):
            rows = self.model_admin.narrow(rows, selected_scope(request))
        try:
            self.page = self.model_admin.keyset.page(rows, self.list_per_page, request.GET.get(CURSOR_VAR))
        except InvalidCursorError as error:
            raise IncorrectLookupParameters(str(error)) from error
        return self.page.rows


class ConsoleAdmin(RecordAdmin):
    """A read-only change list and detail page, restricted to the user's tenants.

    Attributes:
        tenant_path: The lookup from a row to its tenant's ID.
        routes: Pages below the list's URL. They take precedence over Django's pages, and share their name prefix.
    """

    keyset: ClassVar[Keyset]
    tenant_path: ClassVar[str] = "tenant_id"
    routes: ClassVar[tuple[Route, ...]] = ()
    list_title: ClassVar[str] = ""
    empty_text: ClassVar[str] = ""

    actions = None
    list_per_page = PAGE_SIZE
    show_full_result_count = False
    show_facets = ShowFacets.NEVER
    sortable_by = ()

    def get_urls(self) -> list[URLPattern]:
        return [*build_urls(self.routes, name_prefix=self.url_prefix), *super().get_urls()]

    def get_changelist(self, request: HttpRequest, **kwargs: Any) -> type[KeysetChangeList]:  # noqa: ARG002 - the framework's signature
        return KeysetChangeList

    def get_queryset(self, request: HttpRequest) -> QuerySet[Any]:
        return self.narrow(super().get_queryset(request), tenant_scope(request))

    def get_list_display(self, request: HttpRequest) -> list[Any]:
        return _omit_only_tenant(request, self.list_display)

    def get_fields(self, request: HttpRequest, obj: Model | None = None) -> list[Any]:
        return _omit_only_tenant(request, super().get_fields(request, obj))

    def narrow(self, rows: QuerySet[Any], scope: TenantScope) -> QuerySet[Any]:
        return scope.narrow(rows, self.tenant_path)

    def list_links(self, request: HttpRequest) -> list[tuple[str, str]]:  # noqa: ARG002 - used by subclasses
        """Return the label and URL of each button above the list."""
        return []

    def links(self, request: HttpRequest, obj: Any) -> list[tuple[str, str]]:  # noqa: ARG002 - used by subclasses
        """Return the label and URL of each button on a record's page."""
        return []

    @admin.display(description="organization")
    def tenant_name(self, obj: Any) -> str:
        return str(obj.tenant)

    @admin.display(description="history")
    def history(self, obj: Model) -> SafeString:
        entries = AuditEntry.objects.about(obj)[:MAX_SHOWN_CHANGES]
        return render_to_string("components/history.html", {"entries": entries})

    def history_view(self, request: HttpRequest, object_id: str, extra_context: object = None) -> HttpResponse:  # noqa: ARG002 - the framework's signature
        """Raise Http404: the audit log replaces the admin's history page."""
        raise Http404

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        return super().changelist_view(request, {**(extra_context or {}), "links": self.list_links(request)})

    def get_record_context(self, request: HttpRequest, obj: Any) -> dict[str, Any]:
        context: dict[str, Any] = {
            "links": self.links(request, obj),
            "show_save_and_add_another": False,
            "show_save_and_continue": False,
        }
        if obj is not None:
            context |= {"title": capfirst(str(obj)), "subtitle": None}
        return context

    def lookup_allowed(self, lookup: str, value: str, request: HttpRequest | None = None) -> bool:  # noqa: ARG002 - the framework's signature
        """Allow query string lookups only for the declared list filters."""
        return lookup in {getattr(declared, "parameter_name", None) for declared in self.list_filter}

    def has_add_permission(self, request: HttpRequest, obj: Model | None = None) -> bool:  # noqa: ARG002 - the framework's signature
        """Return False to disable the admin's add form. Records are created on separate console pages."""
        return False

    has_change_permission = has_delete_permission = has_add_permission

    def has_view_permission(self, request: HttpRequest, obj: Model | None = None) -> bool:  # noqa: ARG002 - the framework's signature
        """Return whether the user may view this model.

        This method does not check tenants. `get_queryset()` limits the records to the user's tenants.
        """
        return request.user.has_perm(self.view_permission)
