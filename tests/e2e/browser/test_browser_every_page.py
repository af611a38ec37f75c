"""Every page in a real browser: no rule of axe is broken in light or dark, nothing is refused, nothing too wide."""

from collections.abc import Callable

import pytest
from django.contrib import admin
from django.contrib.auth.models import User
from django.urls import reverse

from exports.actions import bulk_action
from exports.models import Client, Destination, ExportJob, Hold, Tenant
from exports.states import Status
from tests.support.browser.visitor import Visitor
from tests.support.constants import ALIASES
from tests.support.contracts import propose
from tests.support.factories import CallerFactory, ExportFactory, ScheduleFactory, UserFactory
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

EXPORTS = "/admin/exports/exportjob/"
VERBS = {
    Status.QUEUED: ("cancel", "terms"),
    Status.RUNNING: ("cancel",),
    Status.FAILED: ("replace", "again", "correct", "dismiss"),
    Status.OUTCOME_UNKNOWN: ("replace", "reconcile", "evidence"),
    Status.COMPLETED: ("cancel", "correct", "terms", "replace", "reconcile", "receipt", "contacts"),
}
"""The pages that are looked at in each status: where they act, and where they say why they do not."""


def furnish(destination: Destination) -> None:
    """Let there be an export in each status, and something in every list."""
    ExportFactory.create(destination=destination)
    ExportFactory.create(destination=destination, delivering=True)
    ExportFactory.create(destination=destination, completed=True)
    ExportFactory.create(destination=destination, rejected=True, rejection_reason="The tenant is not active.")
    ExportFactory.create(destination=destination, publish_timed_out=True)
    ExportFactory.create(destination=destination, failed=True)
    ExportFactory.create(destination=destination, running=True)
    cancel(ExportFactory.create(destination=destination))
    cancel(ExportFactory.create(destination=destination, running=True))
    propose(destination)
    CallerFactory.create(tenants=[destination.tenant])
    ScheduleFactory.create(destination=destination)
    Hold.objects.create(destination=destination, reason="The partner moves.", created_by="user:ann")


def partners() -> list[str]:
    """Return the forms about partners and clients."""
    destination = Destination.objects.get()
    client = Client.objects.get()
    destinations = "/admin/exports/destination/"
    clients = "/admin/exports/client/"
    return [
        f"{destinations}add-partner/",
        f"{destinations}{destination.id}/contract/",
        f"{destinations}{destination.id}/settings/",
        f"{clients}add/",
        f"{clients}{client.id}/tokens/issue/",
        "/admin/team/",
        "/admin/team/invite/",
    ]


def lists() -> list[str]:
    """Return every list that the console has, whatever is added to it later, and one record of each."""
    found = []
    for model in admin.site._registry:
        name = f"admin:{model._meta.app_label}_{model._meta.model_name}"
        row = model._default_manager.first()
        found.append(reverse(f"{name}_changelist"))
        if row is not None and model is not ExportJob:
            found.append(reverse(f"{name}_change", args=[row.pk]))
    return found


def exports() -> list[str]:
    """Return the page of an export in each status, with those of what can be done."""
    jobs = {status: ExportJob.objects.filter(status=status).first() for status in Status}
    pages = [(job, page) for status, job in jobs.items() if job for page in ("change", *VERBS.get(status, ()))]
    return [f"{EXPORTS}{job.id}/{page}/" for job, page in pages]


def others() -> list[str]:
    """Return the pages that are about no single table, and what is shown where nothing is."""
    user = User.objects.get(username="root")
    jobs = list(ExportJob.objects.values_list("id", flat=True))
    planned, queries, done = (
        bulk_action.plan(verb, user, jobs, requested_by="user:root", chosen_by=None)
        for verb in ("cancel", "replace", "cancel")
    )
    bulk_action.confirm(done, "the wrong list")
    while bulk_action.run_batch():
        pass
    return [
        "/admin/",
        "/admin/attention/",
        "/admin/audit-log/",
        "/admin/health/",
        "/admin/exports/cancellationrequest/",
        "/admin/exports/delivery/",
        "/admin/exports/hold/freeze/",
        f"{EXPORTS}start/",
        f"{EXPORTS}?attention=yes",
        f"{EXPORTS}?q=nothing",
        f"{EXPORTS}nothing/change/",
        *(f"{EXPORTS}many/{action.id}/" for action in (planned, queries, done)),
    ]


@pytest.mark.parametrize("pages", [lists, exports, partners, others])
def test_every_page_can_be_read_by_everybody_and_loads_nothing_it_may_not(
    visit: Callable[..., Visitor], destination: Destination, tenant: Tenant, pages: Callable[[], list[str]]
) -> None:
    furnish(destination)
    root = visit(
        UserFactory.create(tenants=[tenant], is_superuser=True, username="root"), viewport={"width": 320, "height": 700}
    )
    too_wide = {}

    for path in pages():
        page = root.open(path)
        root.inspect(path.strip("/").replace("/", "-"))
        if wide := page.evaluate("document.documentElement.scrollWidth - document.documentElement.clientWidth"):
            too_wide[path] = wide

    assert too_wide == {}


def test_browser_checks_detect_axe_and_csp_violations(operator: Visitor) -> None:
    page = operator.open(EXPORTS)
    page.locator("main").evaluate("each => each.insertAdjacentHTML('beforeend', '<input><img src=\"/x.png\">')")
    page.evaluate("document.body.append(Object.assign(document.createElement('script'), { text: '1' }))")
    page.evaluate("document.body.append(Object.assign(new Image(), { src: 'https://elsewhere.example/x.png' }))")

    found = operator.axe()

    assert {each.split(": ")[1] for each in found} >= {"label", "image-alt"}
    assert any("script-src" in each for each in operator.refused)
    assert any("img-src" in each for each in operator.refused)
    operator.refused.clear()
