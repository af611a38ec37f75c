"""What mail servers, chat services and webhooks need from us. Each is a mock on loopback."""

from base64 import b64decode
from contextlib import contextmanager
from socketserver import StreamRequestHandler

import pytest
from django.contrib.auth.models import Group
from django.core import mail

from config.dev.demo.receivers import MailServer, WebhookReceiver
from config.service_urls import mailer_options
from exports.feed_kinds import FeedKind
from exports.models import Channel, FeedEvent
from exports.notifications.subscribe import issue_secret
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, FeedEventFactory, SubscriptionFactory
from tests.support.http_mocks import QuietHandler
from tests.support.roles import run_as
from tests.support.subscriptions import refresh, send_all

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@contextmanager
def receive(*statuses):
    """Yield a URL and the bodies that it receives. It answers with each status in turn."""
    bodies = []

    class Handler(QuietHandler):
        def do_POST(self):  # noqa: N802
            bodies.append(self.read_body().decode())
            self.reply(statuses[len(bodies) - 1])

    with WebhookReceiver(Handler) as server:
        yield server.url, bodies


def report_outages(tenant, count, detail="No route."):
    names = [f"Letter shop {number:02}" for number in range(count)]
    for name in names:
        partner = DestinationFactory.create(tenant=tenant, name=name, contract=None)
        FeedEventFactory.create(tenant=tenant, destination=partner, kind=FeedKind.UNREACHABLE, detail=detail)
    return names


def test_teams_card_fits_and_counts_what_does_not(tenant):
    with receive(202) as (url, bodies):
        SubscriptionFactory.create(tenant=tenant, channel=Channel.TEAMS, url=url)
        names = report_outages(tenant, 20, "Сервер недоступен. " * 30)
        send_all()

    (card,) = bodies
    missing = [name for name in names if name not in card]
    assert 15_000 < len(card) <= 18_000
    assert f"{len(missing)} more topics" in card


def test_chat_message_counts_the_topics_beyond_twenty(tenant):
    with receive(200) as (url, bodies):
        SubscriptionFactory.create(tenant=tenant, channel=Channel.SLACK, url=url)
        names = report_outages(tenant, 23)
        send_all()

    (text,) = bodies
    assert sum(name in text for name in names) == 20
    assert f"3 more topics\\n{FeedKind.UNREACHABLE.label} (3)." in text


def test_email_counts_the_topics_beyond_twenty(tenant):
    SubscriptionFactory.create(tenant=tenant, by_email=True)
    report_outages(tenant, 23)

    send_all()

    (email,) = mail.outbox
    assert email.subject.endswith("Letter shop 00 and 22 more")
    assert "3 more topics" in email.body


def test_webhook_that_is_gone_is_disabled_and_loses_no_event(tenant):
    administrator = sign_in_as("Export administrators", tenant)
    with receive(410, 204) as (url, bodies):
        webhook = SubscriptionFactory.create(tenant=tenant, url=url, kinds=[FeedKind.BACKUP_OVERDUE])
        page = f"/admin/exports/subscription/{webhook.id}/change/"
        run_as("api", issue_secret, webhook)
        FeedEventFactory.create(tenant=tenant, kind=FeedKind.BACKUP_OVERDUE)
        send_all()

        assert not refresh(webhook).is_active
        assert "410 Gone" in text_of(administrator.get(page))
        assert "410 Gone" in FeedEvent.objects.get(kind=FeedKind.SWITCHED_OFF).detail

        submit_form(administrator, page, is_active="on", kinds=webhook.kinds)
        send_all()

    assert len(bodies) == 2
    assert bodies[0] == bodies[1]


def require_password(mechanism, password):
    class Handler(StreamRequestHandler):
        def ask(self):
            self.wfile.write(b"334 \r\n")
            return b64decode(self.rfile.readline()).decode()

        def handle(self):
            self.wfile.write(b"220 ready\r\n")
            while line := self.rfile.readline():
                reply = b"250 ok"
                match line.upper().split():
                    case [b"EHLO", *_]:
                        reply = b"250-mock\r\n250 AUTH " + mechanism
                    case [b"AUTH", b"PLAIN"]:
                        reply = b"235 ok" if self.ask() == f"\0exports\0{password}" else b"535 no"
                    case [b"AUTH", b"LOGIN"]:
                        reply = b"235 ok" if [self.ask(), self.ask()] == ["exports", password] else b"535 no"
                    case [b"DATA"]:
                        self.wfile.write(b"354 go on\r\n")
                        self.server.mails.append(b"".join(iter(self.rfile.readline, b".\r\n")))
                self.wfile.write(reply + b"\r\n")

    return Handler


@pytest.mark.parametrize(
    ("mechanism", "expected", "count"),
    [(b"PLAIN", "Grüße", 1), (b"LOGIN", "Grüße", 1), (b"PLAIN", "Küsse", 0), (b"XOAUTH2", "Grüße", 0)],
)
def test_mail_password_may_have_an_umlaut(tenant, settings, mechanism, expected, count):
    settings.HAS_MAIL_SERVER = True
    form = {"email": "vera@example.com", "roles": [Group.objects.get(name="Export viewers").id], "send_email": "on"}

    with MailServer(require_password(mechanism, expected)) as server:
        settings.MAILERS = {"default": mailer_options(server.url.replace("://", "://exports:Gr%C3%BC%C3%9Fe@"))}
        administrator = sign_in_as("Export administrators", tenant)
        response = administrator.post("/admin/team/invite/", form | {"tenants": [tenant.id]}, follow=True)

    assert (response.status_code, len(server.mails)) == (200, count)
