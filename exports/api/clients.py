"""Authentication, scopes, body parsing and throttling for API clients."""

from collections.abc import Mapping
from contextlib import ExitStack
from datetime import timedelta
from functools import cached_property
from typing import IO, Any, ClassVar, Final, cast

from django.contrib.auth.models import User
from django.contrib.postgres.aggregates import ArrayAgg
from django.db.models import Model, QuerySet
from django.http import HttpRequest, HttpResponseBase
from django.utils import timezone
from rest_framework.authentication import TokenAuthentication
from rest_framework.exceptions import AuthenticationFailed, NotFound, ParseError, ValidationError
from rest_framework.parsers import BaseParser
from rest_framework.permissions import SAFE_METHODS, BasePermission
from rest_framework.request import Request
from rest_framework.throttling import ScopedRateThrottle
from rest_framework.viewsets import GenericViewSet

from exports.access import TenantScope
from exports.actor_names import ActorKind
from exports.actors import Actor, guard_writes
from exports.api.errors import TooLargeError
from exports.api.pagination import Pagination
from exports.api.strict import MAX_BODY_BYTES, HeaderNegotiation, StrictSerializer, parse_json, validate_query
from exports.models import Client, ClientScope, ClientToken, Tenant

LAST_USE_INTERVAL: Final = timedelta(minutes=1)
"""The minimum time between updates of a token's `used_at` timestamp."""


class ClientTokenAuthentication(TokenAuthentication):
    """Authenticates an API client by the hash of its token.

    The client and its tenants are loaded in one query. Unknown and revoked tokens, and those of an inactive
    client, all get the same response.
    """

    def authenticate(self, request: Request) -> tuple[Client, ClientToken] | None:
        """Accept the scheme `Bearer`, which most API tools preset, as well as `Token`."""
        if request.headers.get("Authorization", "").lower().startswith("bearer "):
            self.keyword = "Bearer"  # Each request has its own instance.
        return super().authenticate(request)

    def authenticate_credentials(self, key: str) -> tuple[Client, ClientToken]:
        """Return the API client and its token.

        Also update the token's `used_at` timestamp, at most once a minute.
        """
        rows = ClientToken.objects.select_related("client").annotate(tenant_ids=ArrayAgg("client__tenants", default=[]))
        token = rows.filter(digest=ClientToken.digest_of(key)).first()
        now = timezone.now()
        if token is None or not token.client.is_active:
            raise AuthenticationFailed("Invalid token.")
        if token.has_expired:
            raise AuthenticationFailed("The token has expired. Ask an administrator for a new one.")
        if token.used_at is None or token.used_at <= now - LAST_USE_INTERVAL:
            ClientToken.objects.filter(digest=token.digest).update(used_at=now)
        return token.client, token


class StrictJSONParser(BaseParser):
    """A JSON parser that limits the body size and always decodes the body as UTF-8.

    Any charset in the Content-Type header is ignored. REST framework's own parser is not used, because it causes
    a server error for deeply nested JSON or for an unpaired Unicode surrogate.
    """

    media_type = "application/json"

    def parse(
        self,
        stream: IO[bytes],
        media_type: str | None = None,  # noqa: ARG002 - required by BaseParser
        parser_context: Mapping[str, Any] | None = None,
    ) -> Any:
        """Return the decoded body, or raise ParseError or TooLargeError."""
        # Checked before reading, because the first read makes the server receive the whole body.
        if parser_context and int(parser_context["request"].headers["Content-Length"]) > MAX_BODY_BYTES:
            raise TooLargeError
        try:
            return parse_json(stream.read(MAX_BODY_BYTES).decode("utf-8"))
        except ValueError as error:
            raise ParseError("The body is not JSON in UTF-8.") from error


class ScopePermission(BasePermission):
    """A permission class that requires the API client to have the scope declared for the view's action.

    If an action declares no scope, this class allows every API client, and the action must do its own checks.
    """

    def has_permission(self, request: Request, view: Any) -> bool:
        """Return whether the API client may perform the action.

        An unsupported HTTP method passes this check, so that the view can respond with 405.
        """
        client: object = request.user  # the stubs type this as a User
        scope = view.required_scopes.get(view.action)
        return isinstance(client, Client) and (scope is None or scope in client.scopes)


class ClientViewSet(GenericViewSet[Any]):
    """Base class for all endpoints that API clients call.

    Attributes:
        required_scopes: The client scope that each action requires.
        throttle_scopes: Maps an action to the name of its rate limit. Unlisted actions that write data
            share the rate limit named "write".
        queries: Maps an action to the serializer for its query string. Actions that are not listed
            accept no query parameters.
        query: The validated query parameters of the current request.
    """

    required_scopes: ClassVar[dict[str, ClientScope]] = {}
    throttle_scopes: ClassVar[dict[str, str]] = {}
    queries: ClassVar[dict[str, type[StrictSerializer]]] = {}
    query: dict[str, Any]
    _guards: ExitStack
    authentication_classes = (ClientTokenAuthentication,)
    permission_classes = (ScopePermission,)
    parser_classes = (StrictJSONParser,)
    throttle_classes = (ScopedRateThrottle,)
    content_negotiation_class = HeaderNegotiation

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        """Serve a request. From its authorization on, the client is checked again before each write."""
        with ExitStack() as self._guards:
            return super().dispatch(request, *args, **kwargs)

    def initial(self, request: Request, *args: Any, **kwargs: Any) -> None:
        """Authenticate and authorize the client, then reject unexpected query parameters or an unexpected body."""
        super().initial(request, *args, **kwargs)
        if request.method not in SAFE_METHODS:
            actor = Actor.of_client(cast("ClientToken", request.auth), self.scope)
            self._guards.enter_context(guard_writes(actor))
        if not self.action:
            return  # 405 takes precedence
        self.query = validate_query(request, self.queries.get(self.action, StrictSerializer))
        if request.method in {"GET", "DELETE"} and request.stream is not None:
            self.read_body(StrictSerializer)

    def read_body(self, serializer: type[StrictSerializer], **context: Any) -> dict[str, Any]:
        """Return the validated request body, or raise ValidationError. `context` is passed to the serializer."""
        body = serializer(data=self.request.data, context=context)
        body.is_valid(raise_exception=True)
        return dict(body.validated_data)

    def paginate[ModelT: Model](self, rows: QuerySet[ModelT], *ordering: str) -> list[ModelT]:
        """Return the requested page of `rows`. The view's `pagination_class` must be Pagination."""
        return cast("Pagination", self.paginator).get_page(rows, self.request, ordering)

    @property
    def throttle_scope(self) -> str:
        """The name of the rate limit that applies to this request.

        Cancellations have their own limit, so that other requests cannot block them.
        """
        if self.request.method in SAFE_METHODS:
            return "read"
        return self.throttle_scopes.get(self.action, "write")

    @cached_property
    def client(self) -> Client:
        return cast("ClientToken", self.request.auth).client

    @cached_property
    def approver(self) -> User | None:
        """The user who approves any replacement export that is created with this request's API token.

        The value is None if the token has no approver. From now on, the request's writes also check this user.
        """
        token = cast("ClientToken", self.request.auth)
        if token.approver_id is not None:
            self._guards.enter_context(guard_writes(Actor.of_user(token.approver_id)))
        return token.approver

    @cached_property
    def issuer(self) -> User | None:
        """The user who issued this request's token, if known. From now on, the request's writes also check them."""
        token = cast("ClientToken", self.request.auth)
        if token.issued_by_id is not None:
            self._guards.enter_context(guard_writes(Actor.of_user(token.issued_by_id)))
        return token.issued_by

    @cached_property
    def scope(self) -> TenantScope:
        token: Any = self.request.auth
        # For a client without tenants, the outer join aggregates a single NULL.
        return TenantScope(frozenset(token.tenant_ids) - {None})

    @cached_property
    def tenant(self) -> Tenant:
        """The tenant named by the `tenant` query parameter. A client with one tenant can omit the parameter."""
        tenants = self.scope.narrow(Tenant.objects.all(), "id")
        if "tenant" in self.query:
            tenants = tenants.filter(slug=self.query["tenant"])
        if len(tenants) > 1:
            raise ValidationError({"tenant": ["This client has several tenants. Pass the slug of one."]})
        if not tenants:
            raise NotFound
        return tenants[0]

    @property
    def actor(self) -> str:
        """The name that identifies this API client in history entries, in the form `client:<name>`."""
        return ActorKind.CLIENT.add_prefix(self.client.name)
