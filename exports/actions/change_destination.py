"""Create, rename, disable and enable destinations. Connection details are part of the contract."""

from uuid import UUID

from django.db import IntegrityError, transaction

from exports.models import Destination, Tenant


def create_destination(tenant: Tenant, name: str, *, destination_id: UUID) -> Destination | None:
    """Create a destination, idempotently by ID. Its exports wait until a contract is approved.

    Return None if the tenant has another destination with this name, or if the ID belongs to a destination with a
    different tenant or name. The caller must check access to the tenant.
    """
    try:
        return Destination.objects.get_or_create(id=destination_id, tenant=tenant, name=name)[0]
    except IntegrityError:
        return None


def change_destination(destination: Destination, *, name: str, is_enabled: bool) -> bool:
    """Rename, enable or disable a destination. The caller must check access to the tenant.

    Return False, without changing anything, if the tenant has another destination with this name.
    """
    try:
        with transaction.atomic():
            Destination.objects.filter(id=destination.id).update(name=name, is_enabled=is_enabled)
    except IntegrityError:
        return False
    return True
