"""The overview leads to stopping all exports, and no page hides a pause."""

import pytest

from exports.models import Destination
from tests.support.console.pages import find_link, sign_in_as, submit_form, text_of
from tests.support.factories import ExportFactory, HoldFactory, Recipient, TenantFactory
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

OVERVIEW = "/admin/"
ADMINISTRATORS = "Export administrators"


def test_stop_from_the_overview_sends_nothing(recipient: Recipient, local_worker: LocalWorker) -> None:
    administrator = sign_in_as(ADMINISTRATORS, recipient.tenant)
    job = ExportFactory.create(destination=recipient.destination)

    submit_form(administrator, find_link(administrator.get(OVERVIEW), "Stop all exports"), reason="Wrong import")
    local_worker.run(job)

    assert recipient.list_files() == []
    assert "All exports stopped All exports Wrong import" in text_of(administrator.get(OVERVIEW))


def test_overview_names_only_those_who_may_stop_everything(
    operator: RoleClient, approved_destination: Destination
) -> None:
    tenant = approved_destination.tenant
    sign_in_as(ADMINISTRATORS, tenant, TenantFactory.create(), username="ada")
    local = sign_in_as(ADMINISTRATORS, tenant, username="alice")

    assert "To stop all exports, ask ada." in text_of(operator.get(OVERVIEW))
    form = local.get(find_link(local.get(OVERVIEW), "pause those of your organization"))
    assert "Uploads in progress continue. They can no longer be stopped." in text_of(form)


def test_paused_organization_is_not_called_active(viewer: RoleClient, approved_destination: Destination) -> None:
    HoldFactory.create(tenant=approved_destination.tenant, reason="Wrong import")
    HoldFactory.create(tenant=TenantFactory.create(), reason="Their secret")

    overview = text_of(viewer.get(OVERVIEW))

    assert "Paused All partners Wrong import" in overview
    assert "Their secret" not in overview
    for page, label in {"tenant": "Paused", "destination": "On hold"}.items():
        rows = viewer.get(f"/admin/exports/{page}/").text.partition("<tbody")[2]
        assert label in rows
        assert "Active" not in rows
