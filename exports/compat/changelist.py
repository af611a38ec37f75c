"""An admin `ChangeList` that never counts its rows.

With millions of rows, a COUNT query or a large OFFSET takes seconds. Cursor pagination avoids both, but
`ModelAdmin.paginator` supports only numbered pages. This module therefore uses undocumented internals
of Django's `ChangeList`.

Because these internals can change, Django is pinned to one feature release. The tests in
tests/integration/admin/test_system_lists.py check that the internals still behave as expected.
"""

from typing import Any, ClassVar

from django.contrib.admin.options import IncorrectLookupParameters
from django.contrib.admin.views.main import ChangeList
from django.core.paginator import Paginator
from django.db.models import Model, QuerySet
from django.http import HttpRequest
from django.template.defaultfilters import capfirst

__all__ = ["CursorChangeList", "IncorrectLookupParameters"]


class CursorChangeList(ChangeList):
    """The base class for change lists that use cursor pagination.

    Subclasses set `cursor_parameter` to the name of the query parameter that contains the cursor.
    """

    cursor_parameter: ClassVar[str]

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.title = self.get_title() or capfirst(str(self.opts.verbose_name_plural))

    def get_title(self) -> str:
        raise NotImplementedError

    def load_page(self, request: HttpRequest, rows: QuerySet[Model]) -> list[Model]:
        """Return the requested page of `rows`.

        The `rows` queryset is already narrowed by the filters and search terms, but is not yet sorted.
        """
        raise NotImplementedError

    def get_queryset(self, request: HttpRequest, exclude_parameters: list[str | None] | None = None) -> QuerySet[Model]:
        """Return the matching rows. Do not treat the pagination cursor in the query string as a filter."""
        self.params.pop(self.cursor_parameter, None)
        self.filter_params.pop(self.cursor_parameter, None)
        return super().get_queryset(request, exclude_parameters)

    def get_ordering(self, request: HttpRequest, queryset: QuerySet[Model]) -> list[Any]:  # noqa: ARG002 - the framework's signature
        """Ignore any ordering in the query string, because `load_page()` orders the rows."""
        return []

    def get_results(self, request: HttpRequest) -> None:
        rows = self.load_page(request, self.queryset)
        self.result_list = rows
        # Equal counts keep the search form from showing a total, which is not computed.
        self.result_count = self.full_result_count = len(rows)
        self.show_full_result_count = self.show_admin_actions = False
        self.can_show_all = self.multi_page = False
        self.paginator = Paginator(rows, self.list_per_page)
