"""The endpoint for events. An API client uses it to catch up on events that it missed while it was down."""

from typing import ClassVar

from rest_framework.request import Request
from rest_framework.response import Response

from exports.api import schema
from exports.api.clients import ClientViewSet
from exports.api.serializers import FeedQuery
from exports.models import ClientScope, FeedEvent
from exports.notifications.feed import number_events
from exports.notifications.messages import as_json

PAGE_SIZE = 100


class FeedViewSet(ClientViewSet):
    """Lists the events of the client's tenants, oldest first."""

    required_scopes: ClassVar = {"read": ClientScope.VIEW}
    queries: ClassVar = {"read": FeedQuery}

    @schema.READ_FEED
    def read(self, _request: Request) -> Response:
        """List events, oldest first.

        To get the next page, pass the `id` of the last event as `after`. Repeat until the list is empty.
        """
        number_events()
        events = self.scope.narrow(FeedEvent.objects.filter(number__gt=self.query["after"]))
        page = list(events.order_by("number")[:PAGE_SIZE])
        return Response({"results": as_json(page)})
