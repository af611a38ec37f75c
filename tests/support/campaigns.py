"""A charity whose appeals leave out whoever was sent recently."""

from typing import Any

from config.dev.partner import PartnerAccount
from exports.models import Destination, ExportJob
from exports.states import Status
from tests.support.contacts import import_text
from tests.support.factories import ContractFactory, RecipientFactory
from tests.support.letter_shop import LetterShop, run_queued_exports
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.worker import LocalWorker

SUPPORTERS = """\
id,given_name,family_name,street,postal_code,city,country,total,last_gift,family_no
ann,Ann,Adler,Weg 1,01234,Oberau,DE,9,2025-03-01,A
max,Max,Adler,Weg 1,01234,Oberau,DE,100,2024-12-31,A
bob,Bob,Berg,Weg 2,01234,Oberau,DE,-5,2025-01-02,B
cy,Cy,Cole,Weg 3,01234,Oberau,DE,,,
dee,Dee,Dahl,Weg 4,01234,Oberau,DE,20.5,2023-06-01,
"""
ALL = ["ann", "bob", "cy", "dee", "max"]
HOUSEHOLDS = {"field": "postal-household"}


class Charity(LetterShop):
    """An organization with `SUPPORTERS`, whose letter shop gets their IDs."""

    def __init__(self, account: PartnerAccount, worker: LocalWorker, supporters: str = SUPPORTERS, **terms: Any):
        super().__init__(account, worker, {}, **{"columns": ["external_id"], "file_name": "{key}.csv"} | terms)
        self.load(supporters)

    def load(self, supporters: str) -> None:
        import_text(self.tenant, supporters, "--full", "--add-fields", "--confirm")

    def add_partner(self, name: str, **terms: Any) -> Destination:
        """Add a partner whose files arrive in the same folder."""
        terms = {"columns": ["external_id"], "file_name": "other-{key}.csv"} | terms
        recipient = RecipientFactory.create(
            account=self.account, tenant=self.tenant, destination__name=name, terms=terms
        )
        return recipient.destination

    def change_contract(self, partner: Destination, **terms: Any) -> None:
        terms = {"columns": ["external_id"], "file_name": "changed-{n}.csv"} | terms
        ContractFactory.create(destination=partner, account=self.account, terms=terms, active=True)

    def not_sent(self, *partners: Destination, days: int = 30) -> dict[str, Any]:
        """Return the term for these partners, or else for the letter shop."""
        ids = [str(partner.id) for partner in partners or [self.destination]]
        return {"not_sent_recently": {"partners": ids, "days": days}}

    def send(self, **selection: Any) -> list[str]:
        return self.receive(self.export(selection=selection))

    def receive(self, job: ExportJob) -> list[str]:
        """Return the IDs in a delivered export's file."""
        job = reload(job)
        assert job.status == Status.COMPLETED
        return self.read_files()[job.expected_file_name].decode().split()[1:]

    def finish_rebuilds(self) -> None:
        recover()
        run_queued_exports(self.worker)
