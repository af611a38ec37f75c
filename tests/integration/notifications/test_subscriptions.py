"""Tests for the console pages for email and webhook subscriptions."""

from base64 import b64encode
from http.server import BaseHTTPRequestHandler
from typing import TYPE_CHECKING, Any

import pytest
from standardwebhooks import Webhook

from config.dev.demo.receivers import WebhookReceiver
from exports.feed_kinds import FeedKind
from exports.models import AuditEntry, Interval, Subscription
from tests.support.console.pages import fields_of, get_choices, sign_in_as, text_of
from tests.support.factories import (
    DestinationFactory,
    ExportFactory,
    FeedEventFactory,
    RefusedEventFactory,
    SubscriptionFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.subscriptions import send_all
from tests.support.transitions import cancel

if TYPE_CHECKING:
    from exports.models import Destination, Tenant
    from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])
PAGES = "/admin/exports/subscription/"


@pytest.fixture(autouse=True)
def _mail_server(settings) -> None:
    settings.HAS_MAIL_SERVER = True


@pytest.fixture
def viewer(tenant: Tenant) -> RoleClient:
    return sign_in_as("Export viewers", tenant, username="vera", email="vera@example.org")


@pytest.fixture
def administrator(tenant: Tenant) -> RoleClient:
    return sign_in_as("Export administrators", tenant, username="ada", email="ada@example.org")


def send(web_client: RoleClient, path: str, **filled: Any) -> Any:
    return web_client.post(path, {**fields_of(web_client.get(path)), **filled})


def test_viewer_creates_and_edits_email_subscription(
    viewer: RoleClient, tenant: Tenant, destination: Destination
) -> None:
    opened = viewer.get(f"{PAGES}add/")
    assert get_choices(opened, "channel") == ["mail"], "only administrators create webhooks"
    wanted = [FeedKind.FAILED, FeedKind.UNREACHABLE]
    response = send(viewer, f"{PAGES}add/", tenant=str(tenant.id), kinds=wanted)
    assert response.status_code == 302, text_of(response)

    subscription = Subscription.objects.get(user__username="vera")
    assert (subscription.interval_seconds, subscription.kinds, subscription.channel) == (Interval.HOUR, wanted, "mail")
    page = f"{PAGES}{subscription.pk}/change/"
    assert send(viewer, page, kinds=[FeedKind.CANCELED], destination=str(destination.id)).status_code == 302
    subscription.refresh_from_db()
    assert (subscription.kinds, subscription.destination) == ([FeedKind.CANCELED], destination)
    assert f"{destination.name}: Cancelled before sending began Enabled" in text_of(viewer.get(PAGES))


def test_administrator_creates_webhook_and_redelivers_event(
    administrator: RoleClient, tenant: Tenant, destination: Destination
) -> None:
    with WebhookReceiver() as receiver:
        filled = {"tenant": str(tenant.id), "kinds": [FeedKind.CANCELED], "channel": "webhook", "url": receiver.url}
        created = send(administrator, f"{PAGES}add/", **filled)
        shown = send(administrator, created["Location"])
        receiver.secret = shown.content.decode().split('<pre class="raw id" tabindex="0">')[1].split("<")[0]
        assert Webhook(receiver.secret)
        cancel(ExportFactory.create(destination=destination))
        send_all()

        page = f"{PAGES}{Subscription.objects.get().pk}/change/"
        text = text_of(administrator.get(page))
        assert "The “Cancelled before sending began” event now Accepted. Redeliver" in text
        assert "Issued signing secret by ada" in text
        again = f"{PAGES}{Subscription.objects.get().pk}/again/{receiver.events[0]['id']}/"
        assert f'href="{again}"' in administrator.get(page).content.decode()
        assert send(administrator, again)["Location"] == page
        send_all()

    assert [event["id"] for event in receiver.events] == [receiver.events[0]["id"]] * 2


def test_name_of_an_undelivered_event_does_not_read_as_its_result(administrator: RoleClient, tenant: Tenant) -> None:
    webhook = SubscriptionFactory.create(tenant=tenant, url="https://example.org/")
    RefusedEventFactory.create(subscription=webhook, event__kind=FeedKind.COMPLETED, event__number=1)

    page = administrator.get(f"{PAGES}{webhook.pk}/change/")

    assert "Undelivered events The “Delivered” event" in text_of(page)


def test_cannot_redeliver_an_unsent_event(administrator: RoleClient, tenant: Tenant) -> None:
    webhook = SubscriptionFactory.create(tenant=tenant, url="https://example.org/")
    for number in (1, 2):
        FeedEventFactory.create(tenant=tenant, kind=FeedKind.FAILED, number=number)

    assert administrator.post(f"{PAGES}{webhook.pk}/again/2/").status_code == 404
    assert not webhook.refused.exists(), "sending event 2 first would move the cursor past event 1"


def test_invalid_subscription_shows_error_message(administrator: RoleClient, tenant: Tenant, settings: Any) -> None:
    inaccessible = DestinationFactory.create()
    settings.EXPORTS = type(settings.EXPORTS)(second_factor=False)
    defaults = {"tenant": str(tenant.id), "kinds": [FeedKind.FAILED], "channel": "slack"}
    for filled, message in (
        ({"url": "http://8.8.8.8/"}, "The URL must start with https://."),
        ({"url": "https://127.0.0.1/"}, "127.0.0.1 resolves to 127.0.0.1, which is not allowed."),
        ({"url": ""}, "The URL must start with https://."),
        ({"channel": "mail", "destination": str(inaccessible.id)}, "This partner is not available."),
        ({"channel": "mail", "url": "https://example.org/"}, "Remove the URL or choose another channel."),
        ({"kinds": []}, "This field is required."),
    ):
        response = send(administrator, f"{PAGES}add/", **defaults | filled)
        assert message in text_of(response)
    assert not Subscription.objects.exists()


def test_email_subscription_requires_email_address(tenant: Tenant) -> None:
    web_client = sign_in_as("Export viewers", tenant)
    response = send(web_client, f"{PAGES}add/", tenant=str(tenant.id), kinds=[FeedKind.FAILED])
    assert "Your account has no email address." in text_of(response)


def test_inaccessible_subscriptions_return_404(viewer: RoleClient, administrator: RoleClient, tenant: Tenant) -> None:
    other_tenant = TenantFactory.create()
    FeedEventFactory.create(tenant=tenant, kind=FeedKind.FAILED, number=1)
    FeedEventFactory.create(tenant=other_tenant, kind=FeedKind.FAILED, number=2)
    by_email = SubscriptionFactory.create(
        tenant=tenant, by_email=True, user=UserFactory.create(tenants=[tenant], email="bob@example.org")
    )
    webhook = SubscriptionFactory.create(tenant=tenant, url="https://example.org/")
    inaccessible = SubscriptionFactory.create(tenant=other_tenant, url="https://example.org/")

    def get_statuses(web_client: RoleClient, subscription: Subscription) -> set[int]:
        pages = ("change/", "secret/", "again/1/")
        return {web_client.get(f"{PAGES}{subscription.pk}/{page}").status_code for page in pages}

    assert [get_statuses(viewer, each) for each in (by_email, webhook, inaccessible)] == [{404}] * 3
    assert [get_statuses(administrator, each) for each in (by_email, webhook, inaccessible)] == [{404}, {200}, {404}]
    assert administrator.get(f"{PAGES}{webhook.pk}/again/2/").status_code == 404, "another tenant's event"


def test_password_in_a_webhook_url_is_not_exposed(administrator: RoleClient, destination: Destination) -> None:
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            self.rfile.read(int(self.headers["Content-Length"]))
            receiver.events.append((self.path, self.headers["Authorization"]))
            self.send_response(204)
            self.end_headers()

    with WebhookReceiver(Handler) as receiver:
        url = f"http://user:hunter2@127.0.0.1:{receiver.server_port}/büro"
        created = send(administrator, f"{PAGES}add/", kinds=[FeedKind.CANCELED], channel="webhook", url=url)
        send(administrator, created["Location"])
        cancel(ExportFactory.create(destination=destination))
        send_all()

    assert receiver.events == [("/b%C3%BCro", f"Basic {b64encode(b'user:hunter2').decode()}")]
    assert "hunter2" not in text_of(administrator.get(PAGES)) + str(list(AuditEntry.objects.values()))
