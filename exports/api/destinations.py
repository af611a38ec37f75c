"""The API endpoint that lists the partners available to a client."""

from typing import ClassVar

from rest_framework.request import Request
from rest_framework.response import Response

from exports.api import schema
from exports.api.clients import ClientViewSet
from exports.api.pagination import Pagination
from exports.api.serializers import DestinationQuery, DestinationSerializer
from exports.models import ClientScope, Destination


class DestinationViewSet(ClientViewSet):
    """The API endpoint for the destinations of the client's tenants. It never exposes connection details."""

    required_scopes: ClassVar = {"list": ClientScope.VIEW}
    queries: ClassVar = {"list": DestinationQuery}
    pagination_class = Pagination

    @schema.LIST_DESTINATIONS
    def list(self, _request: Request) -> Response:
        """List destinations (partners), sorted by name. Use a destination's `id` to create an export."""
        rows = self.scope.narrow(Destination.objects.select_related("tenant", "active_contract"))
        if "tenant" in self.query:
            rows = rows.filter(tenant__slug=self.query["tenant"])
        page = self.paginate(rows, "name", "id")
        return self.get_paginated_response(DestinationSerializer(page, many=True).data)
