"""Create a destination, rename it, close it to exports and open it again; where it leads is its contract's business."""

from uuid import UUID

from django.db import IntegrityError, transaction

from exports.models import Destination, Tenant


def create_destination(tenant: Tenant, name: str, *, destination_id: UUID) -> Destination | None:
    """Create a destination, once for each id; exports to it wait until a contract of it is confirmed.

    Return None if the tenant has another destination with this name, or if the ID belongs to a destination with a
    different tenant or name. The caller must check access to the tenant.
    """
    rows = Destination.objects
    try:
        return rows.get_or_create(id=destination_id, tenant=tenant, name=name)[0]
    except IntegrityError:
        return None


def change_destination(destination: Destination, *, name: str, is_enabled: bool) -> bool:
    """Rename a destination, close or open it; the caller has checked that it is theirs.

    False: another destination of the tenant has this name, and nothing was changed.
    """
    try:
        with transaction.atomic():
            Destination.objects.filter(id=destination.id).update(name=name, is_enabled=is_enabled)
    except IntegrityError:
        return False
    return True
