"""We take over from a script that has left numbered files at the partner, and continue its sequence."""

from datetime import UTC, datetime
from io import StringIO

import pytest
from django.core.management import CommandError, call_command

from config.dev.partner import PartnerAccount
from exports.admin.exports.urls import export_url
from exports.models import AuditEntry
from exports.states import Status
from tests.support.console.banners import fetch_banner
from tests.support.console.pages import find_suggested, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, RecipientFactory
from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.queries import reload
from tests.support.roles import role
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.usefixtures("check_invariants"), pytest.mark.django_db(transaction=True, databases=ALIASES)]

PATTERN = "c_{nnn}.csv"


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    (partner.directory / "c_001.csv").write_bytes(b"old")
    return LetterShop(partner, local_worker, ANN_AND_BOB, file_name=PATTERN, columns=["external_id"])


def set_next_number(shop: LetterShop, arguments: str) -> str:
    output = StringIO()
    with role("api"):
        call_command("set_next_number", "Letter shop", *arguments.split(), tenant=shop.tenant.slug, stdout=output)
    return output.getvalue()


def test_taken_number_is_skipped_only_on_request(shop: LetterShop) -> None:
    operator = shop.sign_in_as("Export operators")
    shop.export()
    second = reload(shop.export())
    assert second.status == Status.FAILED
    assert "manage.py set_next_number" in fetch_banner(operator, second)
    assert "Run again" not in text_of(operator.get("/admin/attention/"))

    assert set_next_number(shop, "2 --confirm") == "The next file is c_002.csv.\n"

    assert list(find_suggested(operator.get(export_url(second.id)))) == ["Run again"]
    shop.export()
    assert shop.read_files() == {"c_001.csv": b"old", "c_002.csv": b"external_id\nann\nbob\n"}


def test_original_has_the_same_advice_if_its_replacement_found_the_number_taken(shop: LetterShop) -> None:
    original = ExportFactory.create(destination=shop.destination, failed=True)

    shop.worker.run(ExportFactory.create(original=original))

    assert "the same number as c_001.csv" in fetch_banner(shop.sign_in_as("Export operators"), original)


def test_dated_number_is_set_for_the_contracts_day(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    # This zone has another date than UTC, and is at least an hour from its midnight. The names invert the signs.
    zone = "Etc/GMT-14" if datetime.now(UTC).hour >= 11 else "Etc/GMT+12"
    shop = LetterShop(partner, local_worker, ANN_AND_BOB, file_name="c_{yyyy}{mm}{dd}_{nnn}.csv", time_zone=zone)

    set_next_number(shop, "42 --confirm")
    shop.export()

    (name,) = shop.read_files()
    assert name.endswith("_042.csv")


def test_refused_number_changes_nothing(shop: LetterShop) -> None:
    set_next_number(shop, "40 --confirm")
    refusals = {
        "400": "add --confirm",
        "39 --confirm": "already 40",
        "0 --confirm": "between 1 and",
        "4000 --confirm": "has 3 digits",
    }

    for arguments, message in refusals.items():
        with pytest.raises(CommandError, match=message):
            set_next_number(shop, arguments)

    shop.export()
    assert shop.read_files().keys() == {"c_001.csv", "c_040.csv"}
    assert AuditEntry.objects.filter(action="Set next file number").count() == 1


def test_number_is_not_set_while_an_export_is_being_prepared(shop: LetterShop) -> None:
    ExportFactory.create(destination=shop.destination, running=True)

    with pytest.raises(CommandError, match="Try again"):
        set_next_number(shop, "2 --confirm")


def test_partner_that_shares_the_sequence_is_named_and_audited(shop: LetterShop) -> None:
    sharing = RecipientFactory.create(account=shop.account, terms={"file_name": PATTERN}).destination
    unrelated = RecipientFactory.create(account=shop.account, terms={"file_name": "d_{nnn}.csv"}).destination
    shop.worker.run(ExportFactory.create(destination=sharing))  # It fails, and keeps its reservation of number 1.

    output = set_next_number(shop, "2 --confirm")

    assert f"{sharing.name} ({sharing.tenant.slug}) shares this sequence" in output
    entries = [AuditEntry.objects.about(partner).count() for partner in (shop.destination, sharing, unrelated)]
    assert entries == [1, 1, 0]
    shop.worker.run(ExportFactory.create(destination=sharing))
    assert shop.read_files().keys() == {"c_001.csv", "c_002.csv"}
