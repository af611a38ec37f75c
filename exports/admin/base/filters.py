"""Filters for the console's change lists."""

from typing import Any
from urllib.parse import urlencode

from django.contrib.admin import ModelAdmin, SimpleListFilter
from django.db.models import Model, QuerySet
from django.http import HttpRequest
from django.urls import reverse

from exports.admin.base.access import may
from exports.states import EventKind

Choices = list[tuple[str, str]]


def export_list_links(request: HttpRequest, **filters: object) -> list[tuple[str, str]]:
    """Return `[(label, URL)]` for a link to the export list, with `filters` as the query string.

    Return `[]` if the user does not have permission to view exports.
    """
    if not may(request, "view_exportjob"):
        return []
    url = f"{reverse('admin:exports_exportjob_changelist')}?{urlencode(filters)}"
    return [("View exports", url)]


class ChoiceFilter(SimpleListFilter):
    """A list filter that lets the user select one value.

    The URL may contain a value that is not among the choices. That value is still applied and displayed.
    """

    def __init__(
        self, request: HttpRequest, params: dict[str, list[str]], model: type[Model], model_admin: ModelAdmin[Any]
    ) -> None:
        super().__init__(request, params, model, model_admin)
        value = self.value()
        if value and value not in dict(self.lookup_choices):
            self.lookup_choices.append((value, value))

    def queryset[Rows: QuerySet[Any]](self, _request: HttpRequest, queryset: Rows) -> Rows:
        value = (self.value() or "").strip()
        if not value:
            return queryset
        return self.filter_by(queryset, value)

    def filter_by[Rows: QuerySet[Any]](self, rows: Rows, value: str) -> Rows:
        """Return the rows that match `value`. An unknown value matches no rows."""
        return rows.filter(**{str(self.parameter_name): value})


class KindFilter(ChoiceFilter):
    title = "kind"
    parameter_name = "kind"

    def lookups(self, _request: HttpRequest, _model_admin: object) -> Choices:
        return [(kind.value, kind.value) for kind in EventKind]


class OpenHoldFilter(ChoiceFilter):
    title = "state"
    parameter_name = "state"

    def lookups(self, _request: HttpRequest, _model_admin: object) -> Choices:
        return [("open", "Active"), ("ended", "Ended")]

    def filter_by[Rows: QuerySet[Any]](self, rows: Rows, value: str) -> Rows:
        if value == "open":
            return rows.filter(ended_at__isnull=True)
        if value == "ended":
            return rows.filter(ended_at__isnull=False)
        return rows.none()
