"""Adding, changing and deleting notifications in the console."""

import pytest

from config.dev.demo.receivers import WebhookReceiver
from exports.feed_kinds import FeedKind
from exports.models import AuditEntry, Interval, RefusedEvent, Subscription, SubscriptionSecret
from exports.notifications.subscribe import issue_secret
from exports.support.http_client import INVALID_URL
from tests.support.console.pages import find_link, get_choices, sign_in_as, signed_in, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import FeedEventFactory, SubscriptionFactory, UserFactory
from tests.support.roles import run_as
from tests.support.subscriptions import send_all

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LIST = "/admin/exports/subscription/"
ADD = f"{LIST}add/"
NOT_SET_UP = "Email is not set up"


@pytest.fixture
def vera(tenant, settings):
    settings.HAS_MAIL_SERVER = True
    return sign_in_as("Export viewers", tenant, email="vera@example.org")


def test_email_notification_says_that_email_is_not_set_up(tenant, settings):
    UserFactory.create(tenants=[tenant], role="Export administrators", username="ada")
    subscription = SubscriptionFactory.create(tenant=tenant, by_email=True)
    viewer = signed_in(subscription.user)
    pages = (LIST, ADD, f"{LIST}{subscription.id}/change/")

    listed, added, changed = (text_of(viewer.get(page)) for page in pages)

    assert NOT_SET_UP in listed
    assert "Enabled" not in listed
    for text in (added, changed):
        assert "can set MAIL_URL. Until then, ask ada to add a notification for Slack or Teams." in text
    assert viewer.post(ADD, {"tenant": tenant.id, "channel": "mail"}).status_code == 409

    settings.HAS_MAIL_SERVER = True
    assert not any(NOT_SET_UP in text_of(viewer.get(page)) for page in pages)


def test_administrator_is_offered_only_the_channels_that_work(tenant):
    page = sign_in_as("Export administrators", tenant).get(ADD)

    assert "Until then, use Slack, Teams or a webhook." in text_of(page)
    assert sorted(get_choices(page, "channel")) == ["slack", "teams", "webhook"]


def test_notification_that_would_double_a_message_is_refused(vera, destination):
    failed = {"kinds": [FeedKind.FAILED]}
    assert submit_form(vera, ADD, **failed).status_code == 302

    for values in (failed, {"kinds": [FeedKind.FAILED, FeedKind.COMPLETED]}, failed | {"destination": destination.id}):
        refused = submit_form(vera, ADD, **values)
        assert "These would be sent twice: “Failed”." in text_of(refused)
    assert find_link(refused, "the existing notification") == f"{LIST}{Subscription.objects.get().id}/change/"


def test_other_events_and_a_digest_can_be_added_but_not_changed_into_a_duplicate(vera):
    submit_form(vera, ADD, kinds=[FeedKind.FAILED])

    assert submit_form(vera, ADD, kinds=[FeedKind.FAILED], interval_seconds=Interval.DAY).status_code == 302
    assert submit_form(vera, ADD, kinds=[FeedKind.COMPLETED]).status_code == 302

    page = f"{LIST}{Subscription.objects.latest('id').id}/change/"
    assert submit_form(vera, page, kinds=[FeedKind.FAILED]).status_code == 400
    assert submit_form(vera, page, kinds=[FeedKind.FAILED], is_active="").status_code == 302


def test_webhook_is_not_added_twice(tenant):
    administrator = sign_in_as("Export administrators", tenant)
    with WebhookReceiver() as receiver:
        webhook = {"channel": "webhook", "url": receiver.url, "kinds": [FeedKind.FAILED]}

        assert submit_form(administrator, ADD, **webhook).status_code == 302
        assert submit_form(administrator, ADD, **webhook, interval_seconds=Interval.DAY).status_code == 400


def test_webhook_is_deleted_with_its_secret_and_its_refused_events(tenant, vera):
    with WebhookReceiver() as receiver:  # Without the secret, it refuses every event.
        webhook = SubscriptionFactory.create(tenant=tenant, url=receiver.url)
        run_as("api", issue_secret, webhook)
        FeedEventFactory.create(tenant=tenant, kind=FeedKind.BACKUP_OVERDUE)
        send_all()
    assert RefusedEvent.objects.exists()
    administrator = sign_in_as("Export administrators", tenant)
    page = find_link(administrator.get(f"{LIST}{webhook.id}/change/"), "Delete")

    assert vera.post(page).status_code == 404
    assert submit_form(administrator, page)["Location"] == LIST

    assert not any(model.objects.exists() for model in (Subscription, SubscriptionSecret, RefusedEvent))
    assert AuditEntry.objects.about(webhook).get().action == "Deleted notification"
    assert "Deleted notification" in text_of(administrator.get("/admin/audit-log/"))


def test_user_deletes_her_own_notification_but_not_the_one_of_her_role(tenant):
    default = SubscriptionFactory.create(tenant=tenant, by_email=True, is_default=True)
    own = SubscriptionFactory.create(tenant=tenant, by_email=True, user=default.user)
    viewer = signed_in(default.user)

    submit_form(viewer, f"{LIST}{own.id}/delete/")
    refused = viewer.post(f"{LIST}{default.id}/delete/")

    assert "clear “Enabled”" in text_of(refused)
    assert list(Subscription.objects.all()) == [default]


def test_url_with_a_space_is_refused_at_its_field(tenant):
    page = submit_form(sign_in_as("Export administrators", tenant), ADD, channel="webhook", url="https://a b.invalid/")

    assert page.status_code == 400
    assert page.context["form"].errors == {"url": [INVALID_URL]}
