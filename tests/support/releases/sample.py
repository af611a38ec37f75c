"""A small installation with exports in every state. Each release keeps a dump of it, for later releases to upgrade.

The dumps of earlier releases never change. Add to the sample freely, but keep what the upgrade test expects of it.
"""

from datetime import UTC, datetime

from config.dev.partner import PartnerAccount
from exports.contacts.store import save_contacts
from exports.models import ClientScope, Destination, ExportJob, Hold, Link, StoredFile
from exports.states import Status
from tests.support import transitions
from tests.support.contacts import import_text
from tests.support.factories import (
    ApiTestClient,
    ApiTestClientFactory,
    ContractDraftFactory,
    DestinationFactory,
    ExportFactory,
    ListFactory,
    ScheduleFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.lists import not_on
from tests.support.privacy import process_requests, suppress
from tests.support.queries import get_export, reload
from tests.support.valid_histories import HISTORIES
from tests.support.worker import LocalWorker

CONTACTS = """\
id,email,phone,country,city
ann,ann@example.org,,DE,Berlin
bob,bob@example.org,,DE,Bonn
cy,cy@example.org,+49 30 1234567,DE,Berlin
dee,dee@example.org,,US,Berlin
eve,eve@example.org,,DE,Berlin
"""

TERMS = {"columns": ["external_id", "email"], "keep_days": 36_500}
"""With the longest retention period, the audit finds nothing overdue however old a dump is."""
NEVER = datetime(2200, 1, 1, tzinfo=UTC)


def create_sample(account: PartnerAccount, worker: LocalWorker) -> None:
    """Create the sample.

    Eve opts out on the web, drops her number and objects. Cy is on a do-not-call list. Bob's address changes after one
    delivery. An agency has not collected its campaign yet.
    """
    tenant = TenantFactory.create(slug="sample")
    UserFactory.create(username="olga", tenants=[tenant], role="Downloaders")
    import_text(tenant, CONTACTS)
    import_text(tenant, "id,phone,Do not contact\neve,+49 30 7654321,yes\n", "--feed", "Web form", "--add-fields")
    save_contacts(tenant.id, {"eve": {"phone": ""}})
    ListFactory.create(tenant=tenant, name="Do not call", content="phone\n+49 30 1234567\n")
    suppress(tenant, email="eve@example.org")
    process_requests()

    def add_partner(name: str, **terms: object) -> Destination:
        contract = {"terms": TERMS | terms, "contract__account": account}
        return DestinationFactory.create(tenant=tenant, name=name, approved=True, **contract)

    in_germany = {"field": "country", "values": ["DE"]}
    printer = add_partner("Printer", file_name="list-{key}.csv", filters=[in_germany, not_on("Do not call")])
    mailer = add_partner("Mailer", file_name="delta-{nnn}.csv", only_changes=True, key_column="external_id")
    shop = DestinationFactory.create(tenant=tenant, name="Shop", kind="download", approved=True, terms=TERMS)
    for destination in (printer, mailer, shop):
        job = ExportFactory.create(destination=destination, created_by="user:olga")
        worker.run(job)
        assert reload(job).status == Status.COMPLETED
    StoredFile.objects.update(expires_at=NEVER)
    save_contacts(tenant.id, {"bob": {"email": "robert@example.org"}})

    unreachable = DestinationFactory.create(
        tenant=tenant, name="Archive", approved=True, terms=TERMS | {"max_running": 99}
    )
    for create in HISTORIES:
        create(unreachable)

    client = ApiTestClientFactory.create(tenants=[tenant], scopes=ClientScope.values)
    selection = {"conditions": [{"field": "city", "operator": "is", "values": ["Berlin"]}]}
    assert client.post({"destination_id": str(printer.id), "selection": selection}).status_code == 201
    _offer_campaign(client, printer, worker)
    ExportFactory.create(destination=mailer)
    ExportFactory.create(destination=shop, created_by="user:olga")
    ExportFactory.create(destination=printer, canceled=True)
    ExportFactory.create(destination=printer, running=True)
    ContractDraftFactory.create(destination=printer, author="user:olga", changes={"delimiter": ";"})
    ScheduleFactory.create(destination=printer)
    transitions.expire_lease(*ExportJob.objects.filter(status__in=(Status.RUNNING, Status.DELIVERING)))


def _offer_campaign(client: ApiTestClient, earlier: Destination, worker: LocalWorker) -> None:
    terms = TERMS | {"addresses": "pia@agency.example"}
    agency = DestinationFactory.create(tenant=earlier.tenant, name="Agency", kind="link", approved=True, terms=terms)
    selection = {"not_sent_recently": {"partners": [str(earlier.id)], "days": 90}, "limit": {"rows": 500}}
    response = client.post({"destination_id": str(agency.id), "name": "Spring appeal", "selection": selection})
    worker.run(get_export(response.json()["id"]))
    assert Link.objects.update(expires_at=NEVER) == 1
    Hold.objects.filter(job_id=response.json()["id"]).update(until=NEVER)
