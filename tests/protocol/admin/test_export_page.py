"""An export's page. test_banner_page.py has its wording, and the drills have the further cases of its timeline."""

import re
from dataclasses import replace
from datetime import UTC, datetime
from typing import Any

import pytest

from exports.models import ContactField, Destination, ExportJob
from exports.models.for_policy import ExportForPolicy
from exports.queue import policy
from tests.support import situations, transitions
from tests.support.console.banners import fetch_banner, fetch_page, fetch_timeline
from tests.support.console.pages import EXPORTS, sign_in_with_all_roles, text_of
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory, Recipient
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


IMAGE = "<img src=x onerror=alert(1)>\\u202e"


def test_timeline_lists_events_in_order(viewer: RoleClient, approved_destination: Destination) -> None:
    job = ExportFactory.create(
        destination=DestinationFactory.create(tenant=approved_destination.tenant, name="the old one")
    )
    other_destination = approved_destination
    ExportJob.objects.db_manager("api").change_terms(
        tenant_id=job.tenant_id,
        job_id=job.id,
        destination_id=other_destination.id,
        expected_version=1,
        changed_by="user:ann",
        reason="another partner",
    )
    job = reload(job)
    transitions.authorize(job, approved_destination, attempt_id=transitions.claim(job, approved_destination, version=2))
    export = reload(job)
    transitions.append_evidence(export, transitions.about_to_publish(reload(job)))
    transitions.cancel(export)

    assert fetch_timeline(viewer, export) == [
        "Created by crm (API client)",
        f"Partner changed from the old one to {other_destination.name} by ann: “another partner”",
        "Sending began",
        "ann tried to cancel, too late: “wrong list”",
    ]


def test_missing_field_offers_to_edit_the_contract_until_it_exists(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    fields = ContactField.objects.filter(tenant=recipient.tenant)
    fields.filter(key="email").update(key="mail")
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.run(job)
    user = sign_in_with_all_roles(recipient.tenant)

    def list_offers() -> list[set[str]]:
        pages = (
            user.get(path).content.decode() for path in (f"{EXPORTS}{job.id}/change/", EXPORTS, "/admin/attention/")
        )
        return [set(re.findall(r">\s*(Edit contract|Replace|Run again)\s*</a>", each)) for each in pages]

    assert "Contacts have no field email" in fetch_banner(user, job)
    assert list_offers() == [{"Edit contract"}] * 3
    fields.filter(key="mail").update(key="email")
    assert list_offers() == [{"Replace"}] * 3


def test_delivered_export_links_to_its_correction_below_the_banner(approved_destination: Destination) -> None:
    job = ExportFactory.create(destination=approved_destination, completed=True)

    shown = fetch_page(sign_in_with_all_roles(job.tenant), job)

    more, rest = shown.split('<details class="more">')[1].split("</details>", 1)
    assert re.findall(r">([^<]+)</a>", more) == ["Run again"]
    assert f'say that it never arrived? <a href="{EXPORTS}{job.id}/correct/">Correct the record</a>' in rest


def test_untrusted_text_is_escaped(viewer: RoleClient, destination: Destination) -> None:
    export = ExportFactory.create(destination=destination, delivering=True)
    transitions.append_evidence(export, "<script>alert(1)</script>\x1b[31m\u202egnp.exe")
    transitions.append_evidence(export, '{"v": 99, "kind": "hologram", "angle": 7}')
    transitions.append_evidence(export, f'{{"kind": "interrupted", "step": "write", "text": "{IMAGE}"}}')
    transitions.cancel(export, reason="<script>alert(2)</script>")

    text = fetch_page(viewer, export)

    assert not [payload for payload in ("<script>alert", "<img src=x", "\x1b", "\u202e") if payload in text]
    assert "hologram" in text


class SundayPolicy(policy.BuiltInPolicy):
    """A custom export policy that puts every export on hold."""

    def evaluate(self, export: ExportForPolicy) -> policy.Decision:  # noqa: ARG002 - the base class's signature
        return policy.PolicyHold("Nothing goes out on a Sunday.", datetime(2999, 1, 7, tzinfo=UTC))


class FailingPolicy(policy.BuiltInPolicy):
    """A custom export policy that raises an exception in the web process."""

    def evaluate(self, export: ExportForPolicy) -> policy.Decision:
        raise KeyError(export.job.id)


@pytest.mark.parametrize(
    ("policy_class", "message"),
    [(SundayPolicy, "On hold | Nothing goes out on a Sunday. It waits until"), (FailingPolicy, "Waiting to start")],
)
def test_export_page_explains_why_a_custom_policy_delays_an_export(
    policy_class: type[policy.Policy],
    message: str,
    viewer: RoleClient,
    approved_destination: Destination,
    settings: Any,
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, policy=f"{__name__}.{policy_class.__name__}")

    assert fetch_banner(viewer, ExportFactory.create(destination=approved_destination)).startswith(message)


def test_timeline_ends_the_source_of_an_answer_before_the_next_sentence(
    viewer: RoleClient, approved_destination: Destination
) -> None:
    job = situations.save_no(situations.save_yes(situations.unknown(approved_destination)))

    assert "recorded by rosa. They said earlier that it arrived" in text_of(viewer.get(f"{EXPORTS}{job.id}/change/"))


def test_last_stage_tells_the_time_of_a_decision_from_that_of_a_delivery(
    viewer: RoleClient, approved_destination: Destination
) -> None:
    partner = approved_destination
    recovered = ExportFactory.create(destination=partner, delivering=True)
    transitions.append_evidence(recovered, transitions.about_to_publish(recovered), transitions.published(recovered))
    transitions.expire_lease(recovered)
    recover()
    expected = {
        recovered: r"Sent Began \d\d:\d\d:\d\d Delivered Outcome recorded",
        situations.delivered(partner): "Delivered",
        situations.mark_as_delivered(situations.unknown(partner)): "Delivered Outcome recorded",
        situations.correct_to_delivered(situations.denied(partner)): "Delivered Outcome recorded",
        situations.denied(partner): "Failed Outcome recorded",
    }

    for job, words in expected.items():
        assert re.search(rf"{words} \d\d:\d\d:\d\d", text_of(viewer.get(f"{EXPORTS}{job.id}/change/")))
