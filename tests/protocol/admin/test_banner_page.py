"""Generates docs/reference/banners.md, so that every change to the console's advice shows in a diff."""

import os
import re
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

import pytest
from django.http import HttpRequest

from exports.access import TenantScope
from exports.actions.review_rewind import drop_item
from exports.admin.exports.banner import write_banner
from exports.admin.exports.next_steps import NextSteps
from exports.admin.exports.situations import Situation, load_situation
from exports.choices import HoldCause
from exports.models import Destination, ExportJob, Tenant
from exports.queries.attention import find_undecided_exports
from exports.queries.rewind_review import Review
from exports.states import FailureReason, Status
from tests.support import transitions
from tests.support import valid_histories as histories
from tests.support.console.pages import sign_in_as
from tests.support.deltas import DELTA_TERMS
from tests.support.docs.banners import INTRODUCTION, TEAM, describe_situation
from tests.support.docs.pages import DOCS
from tests.support.downloads import expire
from tests.support.factories import (
    ContractFactory,
    DeltaFileFactory,
    DestinationFactory,
    ExportFactory,
    RemovalRowFactory,
    RewindScanFactory,
    StoredFileFactory,
)
from tests.support.monitoring import ALL_COMPONENTS, set_heartbeats
from tests.support.rewinds import rewind_database
from tests.support.roles import role
from tests.support.situations import (
    add_replacement,
    archive_partner,
    block_replacement,
    cancel,
    correct_to_delivered,
    corrected_against_proof,
    delay,
    delayed,
    deliver_replacement,
    delivered,
    denied,
    dismiss,
    found_by_replacement,
    give_up,
    guard,
    held,
    its_replacement,
    mark_as_delivered,
    mark_as_not_delivered,
    name_occupied,
    overwrite,
    partner_disabled,
    refused,
    replacement_dismissed,
    replacement_disputed,
    report_mistake,
    save_cannot_tell,
    save_no,
    save_rejection,
    save_yes,
    selects_missing_field,
    sent_again,
    unknown,
    unproved_and_moved,
)

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

PAGE = DOCS / "reference/banners.md"
UPDATE = "EXPORT_TEST_WRITE_BANNERS"

Events = list[Callable[[Any], ExportJob]]
"""The first creates an export for a partner. Each of the others takes an export, and returns the one to go on with."""


def stall(job: ExportJob) -> ExportJob:
    transitions.expire_lease(job)
    return job


def disable_partner(job: ExportJob) -> ExportJob:
    Destination.objects.filter(id=job.destination_id).update(is_enabled=False)
    return job


def fail_another(job: ExportJob) -> ExportJob:
    return histories.build_failed(job.destination)


def stop_as_second_copy(job: ExportJob) -> ExportJob:
    return add_replacement(job, failed=True, failure_reason=FailureReason.ORIGINAL_DELIVERED)


def send_only_changes(partner: Destination, **state: bool) -> ExportJob:
    ContractFactory.create(destination=partner, active=True, terms=DELTA_TERMS)
    partner.refresh_from_db()
    return ExportFactory.create(destination=partner, **state)


def deliver_removal(partner: Destination, *, has_forgotten_removals: bool = False) -> ExportJob:
    job = send_only_changes(partner, completed=True)
    RemovalRowFactory.create(file=DeltaFileFactory.create(job=job, has_forgotten_removals=has_forgotten_removals))
    return job


def deliver_another(job: ExportJob) -> ExportJob:
    delivered(job.destination)
    return job


def download(partner: Destination, **state: bool) -> ExportJob:
    shop = DestinationFactory.create(tenant=partner.tenant, name=f"{partner.name}b", kind="download", approved=True)
    return ExportFactory.create(destination=shop, created_by="user:dora", **state)


def stored(partner: Destination) -> ExportJob:
    job = download(partner, completed=True)
    StoredFileFactory.create(job=job)
    return job


def let_expire(job: ExportJob) -> ExportJob:
    expire(job)
    return job


def hold(cause: HoldCause, reason: str, **values: Any) -> Events:
    return [partial(held, cause=cause, reason=reason, **values)]


CHAPTERS: dict[str, dict[str, Events]] = {
    "Before sending": {
        "It is waiting": [histories.queued],
        "It has a start time": [delayed],
        "Its partner was disabled meanwhile": [histories.queued, disable_partner],
        "It is being prepared": [histories.running],
        "It is stopping": [histories.running, cancel],
        "It was cancelled": [histories.queued, cancel],
        "It was stopped": [histories.running, cancel, transitions.stop],
        "It was rejected": [histories.rejected],
    },
    "Holds": {
        "Its partner is paused": hold(HoldCause.PAUSED, "Shop closed"),
        "A safety check holds it": [histories.queued, guard],
        "Earlier exports are running": hold(HoldCause.FULL, "The limit is reached."),
        "Their server is down": hold(HoldCause.UNREACHABLE, "The connection was refused.", is_outage=True),
        "Our password is refused": hold(HoldCause.UNREACHABLE, "The password was refused."),
        "Their host key has changed": hold(HoldCause.UNREACHABLE, "The host key has changed.", has_new_identity=True),
        "Their server refuses files": hold(HoldCause.REFUSED, "Their disk may be full."),
    },
    "Sending and delivery": {
        "It is being sent": [histories.delivering],
        "Their disk is full": [refused],
        "Sending has stalled": [histories.delivering, stall],
        "It was delivered": [delivered],
        "It was delivered, but they deny it": [delivered, save_no],
        "That dispute was dismissed": [delivered, save_no, dismiss],
        "It was delivered, and they rejected it": [delivered, save_rejection],
    },
    "Failures": {
        "The build failed": [histories.build_failed],
        "Their disk stayed full": [refused, give_up],
        "Its name was taken": [name_occupied],
        "Its conditions name a deleted field": [partial(selects_missing_field, failed=True)],
        "Its partner is disabled": [partner_disabled],
        "Its partner is archived": [histories.build_failed, archive_partner],
        "It was cancelled when its partner was archived": [histories.queued, archive_partner],
        "It was dismissed": [histories.build_failed, dismiss],
        "A colleague has sent the same mailing": [sent_again],
        "An earlier export of the mailing is unknown": [unknown, fail_another],
    },
    "Unknown outcomes": {
        "The outcome is unknown": [unknown],
        "They cannot tell": [unknown, save_cannot_tell],
        "A yes is saved": [unknown, save_yes],
        "They describe another file": [unknown, partial(save_yes, size=10)],
        "It was marked as delivered": [unknown, save_yes, mark_as_delivered],
        "It was marked as not delivered, on their word": [denied],
        "It was marked as not delivered, without asking": [unknown, mark_as_not_delivered],
        "Their folder has moved since": [unproved_and_moved],
        "They have it after all": [denied, save_yes],
        "They have it after all, and it has been corrected before": [corrected_against_proof, save_yes],
    },
    "Replacements": {
        "A failure has a replacement": [histories.build_failed, add_replacement],
        "That replacement was cancelled": [histories.build_failed, add_replacement, its_replacement, cancel],
        "That replacement failed, and was dismissed": [replacement_dismissed],
        "A build failed, and they confirm its disputed replacement": [replacement_disputed],
        "An unknown outcome has a replacement": [unknown, add_replacement],
        "The replacement of an unknown outcome is waiting": [unknown, add_replacement, its_replacement, delay],
        "The replacement of an unknown outcome was cancelled": [unknown, add_replacement, its_replacement, cancel],
        "A yes is saved, and a replacement waits": [unknown, add_replacement, save_yes],
        "That waiting replacement": [unknown, add_replacement, save_yes, its_replacement, delay],
        "They have it after all, and a replacement waits": [denied, add_replacement, save_yes],
        "That replacement was cancelled in time": [denied, add_replacement, save_yes, its_replacement, cancel],
        "A replacement was cancelled, and the original cannot be corrected": [
            corrected_against_proof,
            add_replacement,
            save_yes,
            its_replacement,
            cancel,
        ],
        "They have it after all, and a replacement is being sent": [
            denied,
            partial(add_replacement, delivering=True),
            save_yes,
        ],
        "It was corrected to delivered, and a replacement waits": [denied, add_replacement, correct_to_delivered],
        "That replacement is not needed": [denied, add_replacement, correct_to_delivered, its_replacement, delay],
        "A replacement was not needed": [unknown, stop_as_second_copy, save_yes, mark_as_delivered, its_replacement],
        "A replacement found the file": [partial(found_by_replacement, denied)],
        "The replacement that found it": [partial(found_by_replacement, denied), its_replacement],
        "A replacement was delivered": [denied, deliver_replacement, its_replacement],
    },
    "Name conflicts": {
        "A replacement found a file of the original's size": [denied, block_replacement],
        "A replacement found a file of another size": [denied, partial(block_replacement, size=10), its_replacement],
    },
    "Mistakes": {
        "It was cancelled while it was being sent": [histories.delivering, cancel],
        "It was cancelled too late, and was delivered": [delivered, cancel],
        "It was cancelled too late, and then failed": [refused, cancel, give_up],
        "It was reported as a mistake": [delivered, report_mistake],
        "An unknown outcome was a mistake": [unknown, report_mistake],
        "It was a mistake, and a replacement waits": [unknown, add_replacement, report_mistake],
    },
    "Files of changes": {
        "A file of changes was a mistake": [deliver_removal, report_mistake],
        "One of its removals was erased": [partial(deliver_removal, has_forgotten_removals=True), report_mistake],
        "A file of changes failed": [partial(send_only_changes, failed=True)],
        "A later file has repeated them": [partial(send_only_changes, failed=True), deliver_another],
        "A file of changes was cancelled too late, and failed": [
            partial(send_only_changes, delivering=True),
            cancel,
            give_up,
        ],
    },
    "Sent twice": {
        "A yes comes after the replacement": [denied, deliver_replacement, save_yes],
        "The replacement of that pair": [denied, deliver_replacement, save_yes, its_replacement],
        "A yes came before the replacement": [unknown, save_yes, deliver_replacement],
        "Both arrivals are proved": [denied, partial(deliver_replacement, sha256=bytes(32)), correct_to_delivered],
        "The replacement could overwrite": [unknown, save_yes, overwrite],
        "They ignore second copies": [denied, partial(deliver_replacement, partner_deduplicates=True), save_yes],
        "The replacement was cancelled too late": [denied, deliver_replacement, save_yes, its_replacement, cancel],
    },
    "Downloads": {
        "It is ready": [stored],
        "It has expired": [stored, let_expire],
        "A download failed": [partial(download, failed=True)],
        "A download was a mistake": [stored, report_mistake],
    },
}
BEFORE_A_RESTORE: dict[str, Events] = {
    "It was waiting": [histories.queued],
    "It had been cancelled": [histories.queued, cancel],
    "It had failed": [histories.build_failed],
    "It had been marked as not delivered": [denied],
}
FOUND_AFTER_A_RESTORE: dict[str, Events] = {
    "It was waiting, and its file was found": [histories.queued],
    "It had failed, and a lost replacement's file was found": [histories.build_failed],
    "Its outcome was unknown, and its file was found": [unknown],
}


def bring_about(events: Events, tenant: Tenant) -> ExportJob:
    """Use a partner of its own, so that no other export is for the same people."""
    name = f"Partner {Destination.objects.count():03}"
    terms = {"contact": "Pia, 0113 496 0000"}
    create, *later_events = events
    job = create(DestinationFactory.create(tenant=tenant, name=name, approved=True, terms=terms))
    for event in later_events:
        job = event(job)
    return job


def describe(title: str, job: ExportJob, requests: Mapping[str, HttpRequest]) -> str:
    if job.status == Status.QUEUED:
        set_heartbeats(*ALL_COMPONENTS)
    with role("api"):
        situation = load_situation(ExportJob.objects.get(id=job.id))
        assert_named_colleagues_can_act(title, situation, requests)
        is_listed = job.id in find_undecided_exports(TenantScope(None))
        return describe_situation(title, situation, requests, is_listed=is_listed)


def assert_named_colleagues_can_act(title: str, situation: Situation, requests: Mapping[str, HttpRequest]) -> None:
    sentence = write_banner(NextSteps(requests["vera"], situation)).todo.sentence
    for names in re.findall(r"(?i)\b(?:ask|tell) ([a-z, ]+?)(?<! not)(?: to | when |, who )", sentence):
        for name in TEAM.keys() & re.findall(r"\w+", names):
            steps = NextSteps(requests[name], situation)
            assert steps.suggested or len(write_banner(steps).todo.buttons) > 1, (title, name)


def test_page_of_banners_is_up_to_date(tenant: Tenant) -> None:
    requests = {}
    for name, group in TEAM.items():
        requests[name] = sign_in_as(group, tenant, username=name).get("/admin/exports/hold/").wsgi_request

    parts = [INTRODUCTION]
    for chapter, situations in CHAPTERS.items():
        parts.append(f"## {chapter}\n")
        # Each is described as soon as it exists, long before its lease or its deadline ends.
        parts += [describe(title, bring_about(events, tenant), requests) for title, events in situations.items()]

    # Last, because a restore changes what is known about every older export.
    jobs = {title: bring_about(events, tenant) for title, events in BEFORE_A_RESTORE.items()}
    found = {title: bring_about(events, tenant) for title, events in FOUND_AFTER_A_RESTORE.items()}
    rewind = rewind_database()
    for job in found.values():
        RewindScanFactory.create(rewind=rewind, job=job)
    with role("api"):
        for item in Review(rewind).undecided:
            if item.file:
                drop_item(rewind, item, "user:alice")
    parts.append("## After a restore or failover\n")
    parts += [describe(title, job, requests) for title, job in (jobs | found).items()]

    page = "\n".join(parts)
    if os.environ.get(UPDATE):
        PAGE.write_text(page, encoding="utf-8")
    assert page.splitlines() == PAGE.read_text(encoding="utf-8").splitlines(), f"Run this test with {UPDATE}=1."
