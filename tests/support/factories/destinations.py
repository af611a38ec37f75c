"""Factories for destinations, contracts and schedules."""

import hashlib
import os
import uuid
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import factory
from django.utils import timezone
from factory.base import Factory
from factory.django import DjangoModelFactory
from pysequoia import Tsk

from config.dev.partner import PartnerAccount
from exports.conf import get_settings
from exports.contracts.contract import Contract
from exports.contracts.versions import find_contract
from exports.credentials import Secret, encrypt
from exports.files.baseline import apply_contract_change
from exports.models import (
    ConnectionTest,
    Destination,
    DestinationContract,
    DestinationSecret,
    ExportJob,
    OverwriteAgreement,
    Schedule,
    Tenant,
)
from exports.states import BaselineChoice
from tests.support.constants import ACTOR, CLOSED_PORT, COLUMNS, CONTACT_COUNT, UNUSED_HOST_KEY
from tests.support.factories.accounts import TenantFactory, unique_name
from tests.support.queries import reload

ENCRYPTION_TERMS = (
    {"pgp_keys": str(Tsk.generate("files@partner.example").extract_certificate())}
    if os.environ.get("EXPORT_TEST_ENCRYPTED")
    else {}
)
"""Contract terms that enable PGP encryption in the fault tests. Empty unless EXPORT_TEST_ENCRYPTED is set."""


class DestinationFactory(DjangoModelFactory[Destination]):
    """Creates a destination.

    The `approved` trait adds an active contract. Configure the contract with `terms={...}`, or pass any argument of
    `ContractFactory` with the prefix `contract__`.
    """

    class Meta:
        model = Destination
        skip_postgeneration_save = True

    class Params:
        terms = factory.LazyFunction(dict)
        approved = factory.Trait(
            contract=factory.RelatedFactory(
                f"{__name__}.ContractFactory", "destination", active=True, terms=factory.SelfAttribute("..terms")
            )
        )

    tenant = factory.SubFactory(TenantFactory)
    name = unique_name("partner")


class ContractFactory(DjangoModelFactory[DestinationContract]):
    """Creates the next version of a destination's contract.

    Args:
        terms: Fields of `Contract` that override the defaults.
        account: The SFTP account to deliver to. By default, the partner is unreachable.
        password: The credential to store. Defaults to the account's password, if there is an account.
        active: Whether the version becomes the destination's active contract.
        baseline: How to treat the delta baseline when an active contract is replaced.
    """

    class Meta:
        model = DestinationContract

    destination = factory.SubFactory(DestinationFactory)
    version = factory.LazyAttribute(lambda contract: contract.destination.contracts.count() + 1)
    terms = factory.LazyFunction(dict)
    account = None
    password = factory.SelfAttribute("account.password", default=None)
    reason = "agreed"
    created_by = ACTOR

    @classmethod
    def _create(
        cls, *_: Any, active: bool = False, baseline: BaselineChoice | None = None, **values: Any
    ) -> DestinationContract:
        destination = values["destination"]
        defaults = _get_default_terms(values.pop("account"))
        defaults["credential_id"] = _store_password(destination, values.pop("password"))
        contract = Contract.model_validate(defaults | dict(values.pop("terms")))
        version = DestinationContract.objects.create(terms=contract.model_dump(mode="json"), **values)
        if active:
            if destination.active_contract_id is not None:
                previous = find_contract(destination.active_contract_id)
                apply_contract_change(destination.id, previous, contract, baseline)
            destination.active_contract = version
            destination.save(update_fields=["active_contract"])
        return version


def _get_default_terms(account: PartnerAccount | None) -> dict[str, Any]:
    terms: dict[str, Any] = {"columns": COLUMNS, "folder": "/"}
    if account is None:
        return terms | {"host": "127.0.0.1", "port": CLOSED_PORT, "user": "nobody", "host_keys": (UNUSED_HOST_KEY,)}
    server = {"host": account.host, "port": account.port, "user": account.username, "host_keys": (account.host_key,)}
    return terms | server | ENCRYPTION_TERMS | {"may_read": True}


def _store_password(destination: Destination, password: str | None) -> uuid.UUID:
    """Store a password as a credential, and return its ID. If `password` is None, return a random, unused ID."""
    if password is None:
        return uuid.uuid4()
    ciphertext = encrypt(Secret(password=password), get_settings().credential_keys)
    return DestinationSecret.objects.create(destination=destination, ciphertext=ciphertext, created_by=ACTOR).id


class ConnectionTestFactory(DjangoModelFactory[ConnectionTest]):
    """Creates a connection test that is waiting to run."""

    class Meta:
        model = ConnectionTest

    contract = factory.SubFactory(ContractFactory)
    requested_by = "user:ann"


class OverwriteAgreementFactory(DjangoModelFactory[OverwriteAgreement]):
    """Creates an overwrite agreement, by default in the tenant of its destination."""

    class Meta:
        model = OverwriteAgreement

    destination = factory.SubFactory(DestinationFactory)
    tenant = factory.SelfAttribute("destination.tenant")
    ref = unique_name("letter")
    agreed_by = "Pia"
    agreed_at = factory.LazyFunction(timezone.now)
    under_contract = "3"
    recorded_by = "user:ann"


class ScheduleFactory(DjangoModelFactory[Schedule]):
    """Creates a yearly export schedule. This year's run is due, and its deadline for starting has not passed."""

    class Meta:
        model = Schedule

    destination = factory.SubFactory(DestinationFactory)
    cron_line = "0 0 1 1 *"
    time_zone = "UTC"
    next_run_at = factory.LazyFunction(lambda: datetime(timezone.now().year, 1, 1, tzinfo=UTC))
    window_hours = 9_000


@dataclass(frozen=True)
class Recipient:
    """A destination on a running SFTP server, with access to the files that the server has received."""

    tenant: Tenant
    destination: Destination
    contract: DestinationContract
    inbox: Path
    """The local directory of the SFTP account."""

    def file_path(self, job: ExportJob) -> Path:
        """Return the path of the export's delivered file, assuming the default file name pattern."""
        return self.inbox / f"contacts-{job.delivery_key}.csv"

    def list_files(self) -> list[str]:
        """Return the sorted names of all entries in the partner's delivery folder, including temporary files."""
        return sorted(entry.name for entry in self.inbox.iterdir())

    def has_authorized_file(self, job: ExportJob) -> bool:
        """Return whether the delivered file matches the hash recorded at delivery authorization."""
        expected = reload(job).expected_file_sha256
        content = self.file_path(job).read_bytes()
        return expected is not None and hashlib.sha256(content).digest() == bytes(expected)


class RecipientFactory(Factory[Recipient]):
    """Creates a tenant with contacts and a destination that a real worker can deliver to.

    Args:
        account: The SFTP account, usually the `partner` fixture. Required.
        contacts: The number of contacts.
        terms: Fields of `Contract` that override the defaults.
    """

    class Meta:
        model = Recipient

    class Params:
        account = None
        contacts = CONTACT_COUNT
        terms = factory.LazyFunction(dict)

    tenant = factory.SubFactory(TenantFactory, contacts=factory.SelfAttribute("..contacts"))
    destination = factory.SubFactory(
        DestinationFactory, tenant=factory.SelfAttribute("..tenant"), name=factory.SelfAttribute("..account.username")
    )
    contract = factory.SubFactory(
        ContractFactory,
        destination=factory.SelfAttribute("..destination"),
        account=factory.SelfAttribute("..account"),
        terms=factory.SelfAttribute("..terms"),
        active=True,
    )
    inbox = factory.SelfAttribute("account.directory")
