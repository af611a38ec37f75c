"""A partner that is exported from one installation and applied to another delivers the same bytes."""

import json
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
import requests

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from config.embedded.directory import StackDirectory, find_free_port
from tests.support.constants import ALIASES, PASSWORD
from tests.support.factories import ExportFactory, RecipientFactory, ScheduleFactory
from tests.support.installation import TIMEOUT_SECONDS, make_run, manage, seed_partner, wait_for
from tests.support.processes import worker_environment
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.soak, pytest.mark.processes, pytest.mark.django_db(transaction=True, databases=ALIASES)]

CONTACTS = (
    "id,email,last_name,country\n1,zoe@example.org,Müller,NO\n2,al@example.org,Roux,FR\n3,bo@example.org,A;B,NO\n"
)
TERMS = {
    "columns": [
        {"field": "family_name", "header": "NAME"},
        "email",
        {"header": "K", "format": "constant", "value": "07"},
    ],
    "filters": [{"field": "country", "values": ["NO"]}],
    "delimiter": ";",
    "encoding": "windows-1252",
    "line_end": "crlf",
}
EXPECTED = 'NAME;email;K\r\nMüller;zoe@example.org;07\r\n"A;B";bo@example.org;07\r\n'.encode("cp1252")
APPROVE = """
import time
from exports.actions.change_contract import ApprovalResult, Approval, decide_contract
version = DestinationContract.objects.get(destination__name="Moved")
while decide_contract(version, Approval.CONFIRMED, decided_by="user:bob", reason="Moved.") is ApprovalResult.NOT_TESTED:
    time.sleep(0.2)
print(Schedule.objects.get().cron_line, version.destination_id)
"""


@pytest.fixture
def directory() -> Iterator[Path]:
    path = Path(tempfile.mkdtemp())
    path.chmod(0o711)
    yield path
    StackDirectory(path).remove()


@pytest.mark.timeout(600)  # It starts dozens of processes, one after another.
def test_partner_delivers_the_same_bytes_from_another_installation(
    stack: Stack, spool: Path, partner: PartnerAccount, local_worker: LocalWorker, directory: Path
) -> None:
    contacts, file, credential = (spool.parent / name for name in ("crm.csv", "partner.toml", "credential.json"))
    contacts.write_text(CONTACTS)
    credential.write_text(json.dumps({"password": partner.password}))
    recipient = RecipientFactory.create(account=partner, contacts=0, terms=TERMS)
    first = worker_environment(stack.broker.url(), spool, "api")
    manage(first, "import_contacts", contacts, "--tenant", recipient.tenant.slug, "--confirm")
    local_worker.run(ExportFactory.create(destination=recipient.destination))
    ScheduleFactory.create(destination=recipient.destination, cron_line="0 6 29 2 *", window_hours=12)
    file.write_text(manage(first, "export_partner", recipient.destination.name, "--tenant", recipient.tenant.slug))

    port, second = find_free_port(), {"RUN_DIR": str(directory)}
    with make_run(directory, port, spool.parent / "run.log") as service:
        seeded = seed_partner(second, partner, spool.parent, [{"username": "ann", "password": PASSWORD, "group": None}])
        manage(second, "import_contacts", contacts, "--tenant=acme", "--full", "--confirm")
        apply = ("apply_partner", file, "--tenant=acme", "--author=ann", "--name=Moved", f"--credential={credential}")
        assert "Proposed version 1" in manage(second, *apply)
        cron_line, _, moved = manage(second, "shell", "-c", APPROVE).splitlines()[-1].rpartition(" ")
        assert "No differences." in manage(second, *apply)

        url, headers = f"http://localhost:{port}/api/v1/exports/", {"Authorization": f"Token {seeded['tokens']['crm']}"}
        url += requests.post(url, json={"destination_id": moved}, headers=headers, timeout=TIMEOUT_SECONDS).json()["id"]
        wait_for(
            service,
            lambda: requests.get(f"{url}/", headers=headers, timeout=TIMEOUT_SECONDS).json()["status"] == "Completed",
        )
        assert "violations: 0" in manage(second, "audit_exports")

    assert cron_line == "0 6 29 2 *"
    assert [each.read_bytes() for each in recipient.inbox.iterdir()] == [EXPECTED] * 2
