"""Cursor pagination for the API's lists."""

from django.core.exceptions import ValidationError as ModelValidationError
from django.db.models import Model, QuerySet
from rest_framework import exceptions
from rest_framework.pagination import CursorPagination
from rest_framework.request import Request


class Pagination(CursorPagination):
    """Cursor pagination that lets each list endpoint specify its own ordering."""

    page_size = 50

    def get_page[ModelT: Model](
        self, rows: QuerySet[ModelT], request: Request, ordering: tuple[str, ...]
    ) -> list[ModelT]:
        """Return the requested page of `rows`, or raise ValidationError for an invalid cursor."""
        self.ordering = ordering
        try:
            return self.paginate_queryset(rows, request) or []
        except (exceptions.NotFound, ModelValidationError, ValueError) as error:
            raise exceptions.ValidationError({"cursor": ["Invalid cursor."]}) from error
