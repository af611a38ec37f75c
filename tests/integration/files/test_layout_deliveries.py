"""Workbooks and fixed-width files as partners get them: over each transport, packed, as deltas, and in notices."""

import gzip
import hashlib
import io
import zipfile
from typing import Any

import pytest
from pysequoia import decrypt

from config.dev.partner import PartnerAccount
from exports.choices import TransportKind
from exports.contacts.store import save_contacts
from exports.models import Hold
from exports.states import Status
from tests.support.constants import ALIASES
from tests.support.factories import RecipientFactory
from tests.support.layouts import FIXED_WIDTH, WORKBOOK, read_sheet, slice_records
from tests.support.letter_shop import LetterShop
from tests.support.oracle.partner import PRIVATE_KEY, PUBLIC_KEY
from tests.support.privacy import collect_notices, deliver, suppress
from tests.support.queries import reload
from tests.support.transports import COUNTERPARTS
from tests.support.worker import LocalWorker

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=ALIASES),
    pytest.mark.usefixtures("spool", "check_invariants"),
]

PEOPLE = {"a": {"family_name": "ZÖLLNER"}, "b": {"family_name": "müller"}}
ROWS = [["b", "Müller"], ["a", "Zöllner"]]
WIDTH = 20


def make_terms(layout: str, *columns: Any, **terms: Any) -> dict[str, Any]:
    if not columns:
        columns = ({"field": "external_id"}, {"field": "family_name", "letter_case": "repair"})
        terms["order"] = ["family_name"]
    if layout == "workbook":
        return WORKBOOK | {"columns": columns} | terms
    return FIXED_WIDTH | {"columns": [{"width": WIDTH} | column for column in columns]} | terms


def read_rows(layout: str, content: bytes, columns: int = 2) -> list[list[str]]:
    if layout == "workbook":
        return [[cell or "" for cell in row] for row in read_sheet(content)[1:]]
    return [[cell.rstrip() for cell in record] for record in slice_records(content, [WIDTH] * columns)]


@pytest.fixture(params=["workbook", "fixed_width"])
def layout(request: pytest.FixtureRequest) -> str:
    return request.param


@pytest.mark.soak_except("workbook-sftp", "fixed_width-download")
@pytest.mark.parametrize("kind", TransportKind)
def test_file_arrives_over_each_transport(
    request: pytest.FixtureRequest, local_worker: LocalWorker, layout: str, kind: TransportKind
) -> None:
    request.param = kind
    only_ours = [{"field": "external_id", "operator": "one_of", "values": list(PEOPLE)}]
    counterpart = COUNTERPARTS[kind](request, make_terms(layout, filters=only_ours))
    save_contacts(counterpart.destination.tenant_id, PEOPLE)
    job = counterpart.create_export()

    local_worker.run(job)

    (content,) = counterpart.receive()
    assert read_rows(layout, content) == ROWS
    assert bytes(reload(job).expected_file_sha256) == hashlib.sha256(content).digest()


@pytest.mark.parametrize("compression", ["gzip", "zip"])
def test_control_files_describe_the_compressed_file(
    partner: PartnerAccount, local_worker: LocalWorker, layout: str, compression: str
) -> None:
    controls = [{"suffix": ".rows", "content": "row_count"}, {"suffix": ".sum", "content": "checksum"}]
    terms = make_terms(layout, file_name="c{n}", compression=compression, control_files=controls)
    shop = LetterShop(partner, local_worker, PEOPLE, **terms)

    shop.export()

    files = shop.read_files()
    assert int(files["c1.rows"]) == 2
    assert files["c1.sum"].startswith(hashlib.sha256(files["c1"]).hexdigest().encode())
    if compression == "gzip":
        content = gzip.decompress(files["c1"])
    else:
        content = zipfile.ZipFile(io.BytesIO(files["c1"])).read("c1.xlsx" if layout == "workbook" else "c1.txt")
    assert read_rows(layout, content) == ROWS


def test_fixed_width_file_is_encrypted(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, PEOPLE, **make_terms("fixed_width", pgp_keys=PUBLIC_KEY))

    shop.export()

    (content,) = shop.read_files().values()
    assert read_rows("fixed_width", bytes(decrypt(content, decryptor=PRIVATE_KEY.decryptor()).bytes)) == ROWS


class Deltas:
    """A partner that gets changes of notes, with the company as their key."""

    def __init__(self, partner: PartnerAccount, worker: LocalWorker, layout: str, **terms: Any) -> None:
        marker = {"header": "change", "format": "change", "value": "new/changed/gone"}
        terms |= {"only_changes": True, "key_column": "company", "max_removed_percent": 100}
        terms = make_terms(layout, {"field": "company"}, {"field": "notes"}, marker, **terms)
        self.shop = LetterShop(partner, worker, {}, **terms)
        self._layout = layout

    def send(self, **contacts: dict[str, str]) -> list[list[str]] | None:
        save_contacts(self.shop.tenant.id, contacts)
        self.job = reload(self.shop.export())
        content = self.shop.read_files().get(self.job.expected_file_name)
        return None if content is None else read_rows(self._layout, content, 3)


def test_delta_knows_a_key_as_the_partner_reads_it(
    partner: PartnerAccount, local_worker: LocalWorker, layout: str
) -> None:
    deltas = Deltas(partner, local_worker, layout)

    first = deltas.send(a={"company": "K\t1", "notes": "x"}, b={"company": "K2", "notes": "y"})
    second = deltas.send(a={"company": "K 1", "notes": "z"}, b={"company": "K3", "notes": "y"})

    assert first == [["K 1", "x", "new"], ["K2", "y", "new"]]
    assert second == [["K2", "", "gone"], ["K 1", "z", "changed"], ["K3", "y", "new"]]


def test_delta_ignores_a_change_beyond_the_width_and_never_cuts_its_key(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    deltas = Deltas(partner, local_worker, "fixed_width", too_long="cut")
    full = "x" * WIDTH

    assert deltas.send(a={"company": "K", "notes": f"{full}1"}) == [["K", full, "new"]]
    assert deltas.send(a={"company": "K", "notes": f"{full}2"}, b={"company": "L"}) == [["L", "", "new"]]
    assert deltas.send(c={"company": f"{full}1"}) is None
    assert deltas.job.status == Status.FAILED


def test_text_over_its_width_holds_the_export(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    terms = make_terms("fixed_width", {"field": "family_name", "width": 7})
    shop = LetterShop(partner, local_worker, PEOPLE, **terms)

    shop.export()

    assert "Values in the column family_name are too long (1)" in Hold.objects.get().reason
    assert shop.read_files() == {}


@pytest.mark.parametrize(
    ("layout", "name", "phone"), [("workbook", "VON MÜLLER", "49301234567"), ("fixed_width", "VON M", "0049301234567")]
)
def test_notice_names_the_cells_as_the_partner_received_them(
    partner: PartnerAccount, local_worker: LocalWorker, layout: str, name: str, phone: str
) -> None:
    columns = [{"field": "family_name", "letter_case": "upper"}, {"field": "phone", "format": "e164_digits"}]
    if layout == "fixed_width":
        columns = [columns[0] | {"width": 6}, columns[1] | {"width": 13, "align": "right", "pad": "0"}]
    terms = make_terms(layout, *columns, notices_to="/privacy", too_long="cut")
    recipient = RecipientFactory.create(account=partner, contacts=0, terms=terms)
    save_contacts(recipient.tenant.id, {"a": {"family_name": "von\nMüller", "phone": "+49 30 1234567"}})
    deliver(recipient, local_worker)
    (content,) = (path.read_bytes() for path in recipient.inbox.iterdir())

    suppress(recipient.tenant, external_id="a")

    (notice,) = collect_notices(recipient)
    assert notice["identifiers"] == [{"family_name": name, "phone": phone}]
    rows = read_sheet(content)[1:] if layout == "workbook" else slice_records(content, [6, 13])
    assert [cell.rstrip() for cell in rows[0]] == [name, phone]
