"""Finds the API tokens whose expiry would cut off a system that still uses them."""

from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Final, NamedTuple
from uuid import UUID

from django.contrib.postgres.expressions import ArraySubquery
from django.db.models import DurationField, Exists, F, OuterRef
from django.db.models.functions import Least, Now

from exports.access import TenantScope
from exports.models import ClientToken, Tenant

WARNING_PERIOD: Final = timedelta(days=30)
"""How long before and after its expiry a token is reported. A short-lived one is not reported before its last third."""
RECENT_USE: Final = timedelta(days=35)
"""A token is in use if its last request was at most this long before the warning begins. This covers a monthly job."""


class ExpiringToken(NamedTuple):
    """What the worker's role may know of a token. It cannot load the model, whose primary key is the digest.

    Attributes:
        request_id: Identifies the token in place of its digest.
        tenant_ids: The client's active tenants within the scope of the search.
    """

    request_id: UUID
    prefix: str
    expires_at: datetime
    client_id: int
    client_name: str
    tenant_ids: list[UUID]


def find_expiring_tokens(scope: TenantScope) -> Iterator[ExpiringToken]:
    """Yield each token in use that expires soon or has just expired, earliest first.

    A newer token of the same client ends no warning, because two systems can each use their own.
    """
    lifetime = F("expires_at") - F("created_at")
    warning_start = F("expires_at") - Least(WARNING_PERIOD, lifetime / 3, output_field=DurationField())
    tokens = ClientToken.objects.alias(warning_start=warning_start).filter(
        client__is_active=True,
        warning_start__lte=Now(),
        expires_at__gt=Now() - WARNING_PERIOD,
        used_at__gte=F("warning_start") - RECENT_USE,
    )

    tenants = scope.narrow(Tenant.objects.filter(is_active=True, clients=OuterRef("client_id")), "id")
    rows = tokens.annotate(client_name=F("client__name"), tenant_ids=ArraySubquery(tenants.values("id")))
    for row in rows.filter(Exists(tenants)).order_by("expires_at").values_list(*ExpiringToken._fields):
        yield ExpiringToken(*row)
