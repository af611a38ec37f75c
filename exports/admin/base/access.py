"""Tenant selection, permission checks and audit logging for console requests."""

from collections.abc import Callable
from functools import wraps
from uuid import UUID

from django.contrib.auth.models import User
from django.core.exceptions import PermissionDenied
from django.db.models import Model
from django.http import Http404, HttpRequest, HttpResponseRedirect
from django.utils.encoding import escape_uri_path

from exports.access import TenantScope, actor_name, find_tenant_scope
from exports.conf import get_settings
from exports.models import AuditEntry, Tenant

TENANT_FIELD = "_tenant"
"""The name under which the selected tenant's ID is stored in the session, submitted in forms and given in links."""
TENANT_HEADER = "X-Tenant"
"""Carries a page's choice of tenant in its background requests."""
PAGE_TENANT_PARAMETER = "_page_tenant"
"""Carries that choice in the address of a download. Unlike `TENANT_FIELD` in a link, it does not change the session."""
ALL_TENANTS = "all"
"""The choice "All organizations". It is not empty, because a proxy may drop an empty header."""


class TenantRequiredError(Exception):
    """Raised if a page requires a single tenant and none is selected.

    The console then prompts the user to choose a tenant.
    """


class MissingPermissionError(PermissionDenied):
    """The user lacks a permission, so the console tells them who has it. Any one of `permissions` would do."""

    def __init__(self, *permissions: str) -> None:
        super().__init__()
        self.permissions = permissions


def per_request[*Arguments, Result](
    function: Callable[[HttpRequest, *Arguments], Result],
) -> Callable[[HttpRequest, *Arguments], Result]:
    """Cache the results of `function` on the request, so that it runs at most once for the same arguments."""

    @wraps(function)
    def cached(request: HttpRequest, *arguments: *Arguments) -> Result:
        results: dict[object, Result] = vars(request).setdefault("console_cache", {})
        key = (function, arguments)
        if key not in results:
            results[key] = function(request, *arguments)
        return results[key]

    return cached


def current_user(request: HttpRequest) -> User:
    """Return the signed-in user, or raise PermissionDenied."""
    if not isinstance(request.user, User):
        raise PermissionDenied
    return request.user


def public_url(request: HttpRequest, path: str) -> str:
    """Return the absolute URL of `path`, for use in an email or in a link that the user copies.

    The host comes from PUBLIC_URL if that is set, and from the Host header otherwise.
    """
    origin = get_settings().public_url or request.build_absolute_uri("/")
    return origin.rstrip("/") + path


@per_request
def tenant_scope(request: HttpRequest) -> TenantScope:
    """Return the tenants that the user may access.

    Callers must check every client-supplied ID against these tenants.
    """
    return find_tenant_scope(request.user)


@per_request
def available_tenants(request: HttpRequest) -> list[Tenant]:
    return list(tenant_scope(request).narrow(Tenant.objects.order_by("name"), "id"))


def has_many_tenants(request: HttpRequest) -> bool:
    """Return whether the user works with several tenants. If not, the console does not mention tenants."""
    return len(available_tenants(request)) > 1


def selected_tenant(request: HttpRequest) -> Tenant | None:
    """Return the selected tenant, or None if all tenants are selected.

    A page sends its own choice with its forms, refreshes and downloads. That takes precedence over the session, which
    another tab may have changed since.

    Raises:
        Http404: The user may not access the tenant that the page has sent.
    """
    tenants = {str(tenant.id): tenant for tenant in available_tenants(request)}
    choice = _read_page_choice(request)
    if choice is None:
        return tenants.get(request.session.get(TENANT_FIELD, ALL_TENANTS))
    if choice != ALL_TENANTS and choice not in tenants:
        raise Http404
    return tenants.get(choice)


def _read_page_choice(request: HttpRequest) -> str | None:
    if TENANT_FIELD in request.POST:
        return request.POST.get(TENANT_FIELD) or ALL_TENANTS  # The switcher posts an empty value for it.
    return request.headers.get(TENANT_HEADER) or request.GET.get(PAGE_TENANT_PARAMETER)


def get_tenant_choice(request: HttpRequest) -> str:
    """Return the ID of `selected_tenant()`, or `ALL_TENANTS`."""
    tenant = selected_tenant(request)
    return str(tenant.id) if tenant else ALL_TENANTS


def follow_tenant_link(request: HttpRequest) -> HttpResponseRedirect | None:
    """Select the tenant that a link names, and redirect to the same page without it. Return None if it names none.

    A list's filter form makes such a link too. A tenant that the user may not access is ignored.
    """
    if request.method != "GET" or TENANT_FIELD not in request.GET:
        return None

    choices = {ALL_TENANTS, *(str(tenant.id) for tenant in available_tenants(request))}
    if has_many_tenants(request) and request.GET[TENANT_FIELD] in choices:
        request.session[TENANT_FIELD] = request.GET[TENANT_FIELD]

    query = request.GET.copy()
    del query[TENANT_FIELD]
    path = escape_uri_path(request.path)
    return HttpResponseRedirect(f"{path}?{query.urlencode()}" if query else path)


def selected_scope(request: HttpRequest) -> TenantScope:
    """Return the tenant scope for list pages.

    This is the selected tenant or, if no tenant is selected, all tenants that the user may access.
    """
    if tenant := selected_tenant(request):
        return TenantScope(frozenset({tenant.id}))
    return tenant_scope(request)


def current_tenant(request: HttpRequest) -> Tenant:
    """Return the tenant that the user has selected in the console.

    If no tenant is selected, return the user's only tenant. If the user has several tenants or none, raise
    TenantRequiredError instead.
    """
    if tenant := selected_tenant(request):
        return tenant
    tenants = available_tenants(request)
    if len(tenants) != 1:
        raise TenantRequiredError
    return tenants[0]


def covers_all_tenants(request: HttpRequest) -> bool:
    """Return whether the user may access every active tenant."""
    tenant_ids = tenant_scope(request).tenant_ids
    if tenant_ids is None:
        return True
    return not Tenant.objects.filter(is_active=True).exclude(id__in=tenant_ids).exists()


def may(request: HttpRequest, *permissions: str) -> bool:
    """Return whether the user has all `permissions`. The app label "exports." is optional."""
    return request.user.has_perms([_add_app_label(permission) for permission in permissions])


def _add_app_label(permission: str) -> str:
    if "." in permission:
        return permission
    return f"exports.{permission}"


def require_permission(request: HttpRequest, *permissions: str) -> None:
    for permission in permissions:
        if not may(request, permission):
            raise MissingPermissionError(permission)


def audit(request: HttpRequest, action: str, target: Model, detail: str = "", *, tenant_id: UUID | None = None) -> None:
    AuditEntry.objects.record(actor_name(request.user), action, target, detail, tenant_id=tenant_id)


def authorize_preview(request: HttpRequest, tenant_id: UUID, subject: str) -> bool:
    """Return whether the user may see contact values in a preview. If so, record the access in the audit log."""
    if not may(request, "view_contact"):
        return False
    AuditEntry.objects.record_preview(actor_name(request.user), "Previewed contacts", tenant_id, subject)
    return True
