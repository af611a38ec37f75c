"""A restored database may have forgotten deliveries, so nothing is sent until an owner has reviewed the exports."""

import pytest
from django.core.management import call_command

from config.dev.partner import PartnerAccount
from exports.admin.exports.urls import export_url
from tests.support.console.banners import read_banner
from tests.support.console.pages import find_suggested, signed_in, text_of
from tests.support.constants import ALIASES
from tests.support.factories import UserFactory
from tests.support.letter_shop import ANN_AND_BOB, LetterShop, run_queued_exports
from tests.support.rewinds import finish_review, rewind_database, submit_decisions
from tests.support.roles import run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_only_the_export_that_the_partner_lacks_is_sent_after_the_review(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    shop = LetterShop(partner, local_worker, ANN_AND_BOB, columns=["external_id"], file_name="{key}.csv")
    owner = signed_in(UserFactory.create(is_superuser=True))
    forgotten = shop.start_export()
    unsent = shop.start_export()
    (partner.directory / f"{forgotten.delivery_key}.csv").write_bytes(b"sent after the backup")

    rewind_database()
    run_as("acknowledger", call_command, "poll_partners", "--once")
    run_queued_exports(local_worker)
    assert shop.read_files() == {f"{forgotten.delivery_key}.csv": b"sent after the backup"}

    assert "already has this file" in text_of(submit_decisions(owner, {forgotten.id: "send"}))
    (partner.directory / f"{forgotten.delivery_key}.csv").unlink()  # The partner collects it.
    submit_decisions(owner, {forgotten.id: "drop", unsent.id: "send"})
    finish_review(owner)
    run_queued_exports(local_worker)

    assert shop.read_files() == {f"{unsent.delivery_key}.csv": b"external_id\nann\nbob\n"}


def test_nobody_is_asked_about_a_file_that_the_review_found(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, ANN_AND_BOB, file_name="{key}.csv")
    administrator = shop.sign_in_as("Export administrators")
    forgotten = shop.start_export()
    file = partner.directory / f"{forgotten.delivery_key}.csv"
    file.touch()
    rewind_database()
    run_as("acknowledger", call_command, "poll_partners", "--once")
    file.unlink()  # The partner collects it.

    submit_decisions(administrator, {})
    assert finish_review(administrator).status_code == 302
    run_queued_exports(local_worker)

    page = shop.sign_in_as("Export operators").get(export_url(forgotten.id))
    heading, _why, *todo = read_banner(page).split(" | ")
    assert (heading, todo, find_suggested(page)) == ("We found its file at Letter shop", [], {})
    assert shop.read_files() == {}
