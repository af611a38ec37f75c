"""Releases up to 2.0 forgot a delta's removals without a record. The upgrade works out which files have lost one."""

import pytest
from django.db import connection

from config.dev.partner import PartnerAccount
from exports.models import DeltaFile, DeltaRow
from exports.queries.deltas import ListRepair, choose_list_repair
from exports.support.program import BASE_DIR
from tests.support.constants import ALIASES
from tests.support.contacts import delete
from tests.support.deltas import DELTA_TERMS, PEOPLE, read_changes
from tests.support.letter_shop import LetterShop
from tests.support.queries import reload
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

MIGRATION = BASE_DIR / "exports/migrations/0031_recalled_deltas.sql"


def test_upgrade_flags_the_files_that_lack_a_removal(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, PEOPLE, **DELTA_TERMS)
    shop.export()
    removals = {}
    for name in ("ann", "bob", "cy"):
        delete(shop.tenant, name)
        removals[name] = reload(shop.export())
    DeltaRow.objects.filter(key__in=("ann", "bob")).delete()
    DeltaFile.objects.filter(job_id=removals["ann"].id).delete()

    with connection.cursor() as cursor:
        cursor.execute(MIGRATION.read_text(encoding="utf-8").rpartition("$$;")[2])  # Without the functions.

    repairs = [choose_list_repair(job) for job in removals.values()]
    assert repairs == [ListRepair.REPLACE_LIST, ListRepair.REPLACE_LIST, ListRepair.REPEAT_CHANGES]
    assert read_changes(shop, shop.export()) == {}
