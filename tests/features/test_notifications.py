"""People subscribe to events by email, and programs with a signed webhook."""

import re
from typing import Any

import pytest

from config.dev.demo.receivers import MailServer, WebhookReceiver
from config.dev.partner import PartnerAccount
from config.service_urls import mailer_options
from tests.support.background import run_job
from tests.support.console.pages import submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


SUBSCRIBE = "/admin/exports/subscription/add/"


def test_webhook_gets_a_signed_event_for_a_delivery(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)
    administrator = shop.sign_in_as("Export administrators")

    with WebhookReceiver() as receiver:
        webhook = {"tenant": shop.tenant.id, "channel": "webhook", "url": receiver.url, "kinds": ["export.Completed"]}
        secret_page = submit_form(administrator, submit_form(administrator, SUBSCRIBE, **webhook)["Location"])
        (receiver.secret,) = re.findall(r"whsec_[\w+/=]+", text_of(secret_page))
        job = shop.export()
        run_job("exports.notify")

    (event,) = receiver.events  # The receiver keeps only events with a valid signature.
    assert (event["type"], event["data"]["job_id"]) == ("export.Completed", str(job.id))


def test_subscriber_gets_an_email_about_a_delivery(
    partner: PartnerAccount, local_worker: LocalWorker, settings: Any
) -> None:
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)
    viewer = shop.sign_in_as("Export viewers", email="vera@example.org")

    with MailServer() as server:
        settings.HAS_MAIL_SERVER = True
        settings.MAILERS = {"default": mailer_options(server.url)}
        submit_form(viewer, SUBSCRIBE, tenant=shop.tenant.id, kinds=["export.Completed"])
        shop.export()
        run_job("exports.notify")

    (mail,) = server.mails
    assert (mail["To"], mail["Subject"]) == ("vera@example.org", "Delivered: 1 export to Letter shop")
