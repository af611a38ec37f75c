"""Tests for partners' file formats. Each delivered file must match the specified format byte for byte."""

import hashlib

import pytest

from config.dev.partner import PartnerAccount
from exports.files.counts import BuildCounts
from exports.models import AuthorizedFile
from exports.queries.delivery_case import load_case
from tests.support.constants import ALIASES
from tests.support.factories import ContactFactory, ContactFieldFactory, ExportFactory, RecipientFactory
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def sha256(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def test_each_column_is_exported_in_its_configured_format(local_worker: LocalWorker, partner: PartnerAccount) -> None:
    expected = {
        ("phone", "as_stored"): "(202) 555-0102",
        ("phone", "e164"): "+12025550102",
        ("phone", "e164_digits"): "12025550102",
        ("phone", "sha256"): sha256("+12025550102"),
        ("phone", "sha256_digits"): sha256("12025550102"),
        ("email", "sha256"): sha256("info@müller.de"),
        ("family_name", "sha256"): sha256("öztürk"),
        ("country", "normalized"): "US",
        ("birthday", "yyyy-mm-dd"): "1984-02-29",
        ("birthday", "yyyymmdd"): "19840229",
        ("birthday", "dd.mm.yyyy"): "29.02.1984",
        ("birthday", "dd/mm/yyyy"): "29/02/1984",
        ("birthday", "mm/dd/yyyy"): "02/29/1984",
    }
    columns = [
        {"field": field, "format": "date", "value": name} if field == "birthday" else {"field": field, "format": name}
        for field, name in expected
    ]
    recipient = RecipientFactory.create(
        account=partner, contacts=0, terms={"columns": columns, "header": False, "max_invalid_percent": 100}
    )
    ContactFactory.create(
        tenant=recipient.tenant,
        external_id="1",
        phone="(202) 555-0102",
        email=" INFO@MÜLLER.DE",
        family_name="ÖZTÜRK ",
        country="United States",
        birthday="1984-02-29",
    )
    ContactFactory.create(tenant=recipient.tenant, external_id="2", email="n/a", birthday="soon")

    local_worker.run(job := ExportFactory.create(destination=recipient.destination))

    assert recipient.file_path(job).read_text().splitlines() == [",".join(expected.values()), "," * (len(expected) - 1)]
    counts = BuildCounts.model_validate(AuthorizedFile.objects.get().counts)
    assert (counts.selected, counts.blanked) == (2, {"email": 1, "birthday": 1})


def test_file_can_have_a_header_a_trailer_and_custom_booleans(
    local_worker: LocalWorker, partner: PartnerAccount
) -> None:
    recipient = RecipientFactory.create(
        account=partner,
        contacts=0,
        terms={
            "columns": ["street", {"field": "consent", "header": "OK", "format": "boolean", "value": "J/N"}],
            "delimiter": "|",
            "encoding": "windows-1252",
            "line_end": "crlf",
            "quote_all": True,
            "unquoted_header": True,
            "line_breaks": "comma",
            "header_record": "HDR|{yyyy}{mm}{dd}|{rows}|{name}",
            "trailer_record": "TRL{tab}{rows:5}",
        },
    )
    ContactFieldFactory.create(tenant=recipient.tenant, key="consent", type="boolean")
    for key, street, consent in (("1", "Hof 2\r\nSüd\u2028B", "yes"), ("2", "a\nb", "0"), ("3", "", "")):
        ContactFactory.create(tenant=recipient.tenant, external_id=key, street=street, consent=consent)

    local_worker.run(job := ExportFactory.create(destination=recipient.destination))

    assert recipient.file_path(job).read_bytes().decode("cp1252").split("\r\n") == [
        f"HDR|{job.created_at:%Y%m%d}|3|{recipient.file_path(job).name}",
        "street|OK",
        '"Hof 2, Süd, B"|"J"',
        '"a, b"|"N"',
        '""|""',
        "TRL\t00003",
        "",
    ]


def test_control_files_have_the_configured_names_and_content(
    local_worker: LocalWorker, partner: PartnerAccount
) -> None:
    controls = [{"suffix": ".cnt", "content": "row_count"}, {"suffix": ".fin", "replaces_extension": True}]
    recipient = RecipientFactory.create(
        account=partner,
        contacts=7,
        terms={"file_name": "v1.{key}.csv.gz", "compression": "gzip", "control_files": controls},
    )

    local_worker.run(job := ExportFactory.create(destination=recipient.destination))

    stem = f"v1.{job.delivery_key}"
    assert recipient.list_files() == [f"{stem}.csv.gz", f"{stem}.csv.gz.cnt", f"{stem}.fin"]
    assert (recipient.inbox / f"{stem}.csv.gz.cnt").read_bytes() == b"7\n"
    # Recovery and reconciliation must expect the same control file, without the original build.
    for role in ("api", "worker", "acknowledger", "reconciliation"):
        case = run_as(role, load_case, reload(job))
        assert case is not None
        assert case.files[1].sha256 == sha256("7\n")
