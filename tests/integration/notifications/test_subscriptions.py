"""The console's pages on which people choose what they, and other systems, are told of."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest
from standardwebhooks import Webhook

from config.dev.demo.receivers import WebhookReceiver
from exports.models import FeedEvent, Interval, Subscription
from exports.states import FeedKind
from tests.support.console.pages import fields_of, get_choices, sign_in_as, text_of
from tests.support.factories import DestinationFactory, ExportFactory, SubscriptionFactory, TenantFactory, UserFactory
from tests.support.subscriptions import send_all
from tests.support.transitions import cancel

if TYPE_CHECKING:
    from exports.models import Destination, Tenant
    from tests.support.routing import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])
PAGES = "/admin/exports/subscription/"


@pytest.fixture
def vera(tenant: Tenant) -> RoleClient:
    return sign_in_as("Export viewers", tenant, username="vera", email="vera@example.org")


@pytest.fixture
def ada(tenant: Tenant) -> RoleClient:
    return sign_in_as("Export administrators", tenant, username="ada", email="ada@example.org")


def send(browser: RoleClient, path: str, **filled: Any) -> Any:
    return browser.post(path, {**fields_of(browser.get(path)), **filled})


def test_a_viewer_subscribes_to_mails_about_trouble_and_changes_what_they_tell_of(
    vera: RoleClient, tenant: Tenant, destination: Destination
) -> None:
    opened = vera.get(f"{PAGES}add/")
    assert get_choices(opened, "channel") == ["mail"], "what other systems get, administrators decide"
    wanted = [FeedKind.FAILED, FeedKind.UNREACHABLE]
    answer = send(vera, f"{PAGES}add/", tenant=str(tenant.id), kinds=wanted)
    assert answer.status_code == 302, text_of(answer)

    made = Subscription.objects.get(user__username="vera")
    assert (made.interval_seconds, made.kinds, made.channel) == (Interval.HOUR, wanted, "mail")
    page = f"{PAGES}{made.pk}/change/"
    assert send(vera, page, kinds=[FeedKind.CANCELED], destination=str(destination.id)).status_code == 302
    made.refresh_from_db()
    assert (made.kinds, made.destination) == ([FeedKind.CANCELED], destination)
    assert f"{destination.name}: Cancelled before it started Enabled" in text_of(vera.get(PAGES))


def test_an_administrator_sets_a_webhook_up_and_sees_and_repeats_what_was_sent(
    ada: RoleClient, tenant: Tenant, destination: Destination
) -> None:
    with WebhookReceiver() as receiver:
        filled = {"tenant": str(tenant.id), "kinds": [FeedKind.CANCELED], "channel": "webhook", "url": receiver.url}
        created = send(ada, f"{PAGES}add/", **filled)
        shown = send(ada, created["Location"])
        receiver.secret = shown.content.decode().split('<pre class="raw id" tabindex="0">')[1].split("<")[0]
        assert Webhook(receiver.secret)
        cancel(ExportFactory.create(destination=destination))
        send_all()

        page = f"{PAGES}{Subscription.objects.get().pk}/change/"
        text = text_of(ada.get(page))
        assert "Cancelled before it started now Accepted. Redeliver" in text
        assert "Issued signing secret by ada" in text
        again = f"{PAGES}{Subscription.objects.get().pk}/again/{receiver.events[0]['id']}/"
        assert f'href="{again}"' in ada.get(page).content.decode()
        assert send(ada, again)["Location"] == page
        send_all()

    assert [event["id"] for event in receiver.events] == [receiver.events[0]["id"]] * 2


def test_what_cannot_work_is_refused_with_a_sentence(ada: RoleClient, tenant: Tenant, settings: Any) -> None:
    foreign = DestinationFactory.create()
    settings.EXPORTS = type(settings.EXPORTS)(second_factor=False)
    asked = {"tenant": str(tenant.id), "kinds": [FeedKind.FAILED], "channel": "slack"}
    for filled, words in (
        ({"url": "http://8.8.8.8/"}, "The URL must start with https://."),
        ({"url": "https://127.0.0.1/"}, "127.0.0.1 resolves to 127.0.0.1, which is not allowed."),
        ({"url": ""}, "The URL must start with https://."),
        ({"channel": "mail", "destination": str(foreign.id)}, "This partner is not available."),
        ({"channel": "mail", "url": "https://example.org/"}, "Remove the URL or choose another channel."),
        ({"kinds": []}, "This field is required."),
    ):
        answer = send(ada, f"{PAGES}add/", **asked | filled)
        assert words in text_of(answer)
    assert not Subscription.objects.exists()


def test_without_an_address_on_record_nobody_can_be_mailed(tenant: Tenant) -> None:
    nobody = sign_in_as("Export viewers", tenant)
    answer = send(nobody, f"{PAGES}add/", tenant=str(tenant.id), kinds=[FeedKind.FAILED])
    assert "Your account has no email address." in text_of(answer)


def test_other_peoples_mails_other_tenants_and_webhooks_without_the_right_look_missing(
    vera: RoleClient, ada: RoleClient, tenant: Tenant
) -> None:
    mails = SubscriptionFactory.create(
        tenant=tenant, by_email=True, user=UserFactory.create(tenants=[tenant], email="bob@example.org")
    )
    webhook = SubscriptionFactory.create(tenant=tenant, url="https://example.org/")
    foreign = SubscriptionFactory.create(tenant=TenantFactory.create(), url="https://example.org/")

    FeedEvent.objects.create(tenant=tenant, kind=FeedKind.FAILED, number=1)
    FeedEvent.objects.create(tenant=foreign.tenant, kind=FeedKind.FAILED, number=2)

    def ask(browser: RoleClient, subscription: Subscription) -> set[int]:
        pages = ("change/", "secret/", "again/1/")
        return {browser.get(f"{PAGES}{subscription.pk}/{page}").status_code for page in pages}

    assert [ask(vera, each) for each in (mails, webhook, foreign)] == [{404}] * 3
    assert [ask(ada, each) for each in (mails, webhook, foreign)] == [{404}, {200}, {404}]
    assert ada.get(f"{PAGES}{webhook.pk}/again/2/").status_code == 404, "another tenant's event"
