"""A model admin built on Django's undocumented `get_object()`, `render_change_form()` and `opts`.

There are no documented alternatives. `get_object()` is the only method that can make every page return
404 for a missing record. `render_change_form()` is the only method that receives both the record and
the template context. Django is pinned to one feature release.

Contract test: tests/integration/admin/test_model_admin.py.
"""

from typing import TYPE_CHECKING, Any

from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.db.models import Model
from django.http import Http404, HttpRequest, HttpResponse

if TYPE_CHECKING:
    _ModelAdmin = admin.ModelAdmin[Any]
else:
    _ModelAdmin = admin.ModelAdmin  # generic to the type checker only


class RecordAdmin(_ModelAdmin):
    """A base ModelAdmin that returns a 404 response if a record does not exist.

    Subclasses must implement `get_record_context()`, which adds context to a record's page.
    """

    @property
    def view_permission(self) -> str:
        return f"{self.opts.app_label}.view_{self.opts.model_name}"

    @property
    def url_prefix(self) -> str:
        return f"{self.opts.app_label}_{self.opts.model_name}_"

    def get_record_context(self, request: HttpRequest, obj: Any) -> dict[str, Any]:
        """Return extra context for the add and change pages. On the add page, `obj` is None."""
        raise NotImplementedError

    def render_change_form(
        self, request: HttpRequest, context: dict[str, Any], *args: Any, **kwargs: Any
    ) -> HttpResponse:
        context |= self.get_record_context(request, kwargs.get("obj"))
        return super().render_change_form(request, context, *args, **kwargs)

    def get_object(self, request: HttpRequest, object_id: str, from_field: str | None = None) -> Model:
        """Return a record, or raise Http404 if `get_queryset()` does not contain it.

        Django's admin would redirect instead.
        """
        if not self.has_view_permission(request):
            raise PermissionDenied
        record: Model | None = super().get_object(request, object_id, from_field)
        if record is None:
            raise Http404
        return record
