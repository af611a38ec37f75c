"""The statements by which the upgrade to 2.1 leaves the past alone, on records that the releases' dumps lack."""

from importlib import import_module

import pytest
from django.db import connection

from exports.admin.exports.urls import export_url
from exports.feed_kinds import FeedKind
from exports.models import Destination, FeedEvent, Subscription, Tenant
from tests.support import situations
from tests.support.background import run_job
from tests.support.console.pages import list_export_ids, signed_in, submit_form, text_of
from tests.support.factories import SubscriptionFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")


def upgrade() -> None:
    duplicates = import_module("exports.migrations.0032_duplicates")
    subscriptions = import_module("exports.migrations.0033_default_subscriptions")
    with connection.cursor() as cursor:
        cursor.execute(duplicates.CLOSE_EXISTING_PAIRS)
        cursor.execute(subscriptions.MARK_EDITED_SUBSCRIPTIONS)
        cursor.execute(subscriptions.SKIP_EXISTING_DISPUTES)


def test_only_a_pair_that_arises_later_needs_attention(viewer: RoleClient, approved_destination: Destination) -> None:
    confirmed, marked, later = (
        situations.deliver_replacement(situations.unknown(approved_destination)) for _ in range(3)
    )
    situations.save_yes(confirmed)
    situations.mark_as_delivered(marked)

    upgrade()
    situations.save_yes(later)

    assert set(list_export_ids(viewer, "/admin/attention/")) == {str(later.id)}
    assert text_of(viewer.get(export_url(marked.id))).count("may have this twice") == 1


def test_only_a_dispute_that_arises_later_is_reported(approved_destination: Destination) -> None:
    situations.save_yes(situations.denied(approved_destination))
    situations.save_no(situations.delivered(approved_destination))
    situations.save_rejection(situations.delivered(approved_destination))
    later = situations.denied(approved_destination)

    upgrade()
    situations.save_yes(later)
    run_job("exports.report_late")

    assert [event.job_id for event in FeedEvent.objects.filter(kind=FeedKind.DISPUTED)] == [later.id]


def test_default_that_was_edited_no_longer_follows_the_role(tenant: Tenant) -> None:
    edited, _untouched = SubscriptionFactory.create_batch(2, tenant=tenant, by_email=True, is_default=True)
    submit_form(signed_in(edited.user), f"/admin/exports/subscription/{edited.id}/change/", kinds=[FeedKind.FAILED])
    Subscription.objects.update(is_edited=False)

    upgrade()

    assert list(Subscription.objects.filter(is_edited=True)) == [edited]
