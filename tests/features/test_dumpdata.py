"""Django's `dumpdata` and `loaddata` work with the custom model fields."""

import json
from pathlib import Path

import pytest
from django.core.management import call_command

from exports.import_settings import ImportSettings
from exports.models import ContactImport, ContractDraft
from exports.models.import_fields import ColumnSummary, Risk, RiskKind
from exports.stored_formats import DRAFT, VERSION_KEY
from tests.support.constants import ALIASES
from tests.support.factories import ContractDraftFactory, ImportFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_dumped_import_is_loaded_with_its_settings_and_report(tmp_path: Path) -> None:
    settings = ImportSettings(is_query_result=True)
    columns = [ColumnSummary(["E-Mail"], "email", changed=3, emptied=2, invalid=1, invalid_lines=[7])]
    risks = [Risk(RiskKind.CHANGED_VALUES, "Two addresses are emptied.", field="email", effect="emptied")]
    ImportFactory.create(settings=settings, columns=columns, risks=risks)
    dump = tmp_path / "imports.json"

    call_command("dumpdata", "exports.ContactImport", output=str(dump))
    ContactImport.objects.all().delete()
    call_command("loaddata", dump)

    loaded = ContactImport.objects.get()
    assert (loaded.settings, loaded.columns, loaded.risks) == (settings, columns, risks)


def test_document_from_an_older_dump_is_upgraded(tmp_path: Path) -> None:
    ContractDraftFactory.create(changes={"folder": "/in"})
    dump = tmp_path / "drafts.json"
    call_command("dumpdata", "exports.ContractDraft", output=str(dump))
    (row,) = json.loads(dump.read_text())
    assert row["fields"]["changes"] == {"folder": "/in", VERSION_KEY: DRAFT.version}

    row["fields"]["changes"] = {"columns": [{"format": "yyyymmdd"}], VERSION_KEY: 2}
    dump.write_text(json.dumps([row]))
    call_command("loaddata", dump)

    assert ContractDraft.objects.get().changes == {"columns": [{"format": "date", "value": "yyyymmdd"}]}
