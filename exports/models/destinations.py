"""Where exports go: destinations, their versioned contracts and credentials, and what connection tests found."""

import uuid

from django.db import models

from exports.models.base import ClockTimestamp
from exports.models.tenants import Tenant
from exports.states import Approval


class Destination(models.Model):
    """A partner's place to receive a tenant's exports, judged by its active contract.

    A disabled destination refuses new work by policy; one without an active contract holds it.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    tenant = models.ForeignKey(Tenant, on_delete=models.PROTECT, related_name="destinations")
    name = models.CharField(max_length=200)
    is_enabled = models.BooleanField(default=True)
    active_contract = models.ForeignKey(
        "exports.DestinationContract", on_delete=models.PROTECT, related_name="+", null=True, blank=True
    )
    polled_at = models.DateTimeField(null=True, editable=False)
    """When somebody last looked for acknowledgments and left files there."""
    wake_requested_at = models.DateTimeField(null=True, editable=False)
    """If set, the maintenance worker must wake the exports that were queued at this time (I5)."""

    class Meta:
        db_table = "destinations"
        ordering = ("name",)
        constraints = (models.UniqueConstraint(fields=("tenant", "name"), name="uq_destinations_tenant_name"),)

    def __str__(self) -> str:
        return self.name


class DestinationSecret(models.Model):
    """A partner's credential, encrypted with the credential keyring; only workers and collectors may read it."""

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    destination = models.ForeignKey(Destination, on_delete=models.PROTECT, related_name="secrets")
    ciphertext = models.BinaryField()
    public_key = models.TextField(default="", db_default="")
    """The authorized_keys line of a private key, which the console may show. Empty for a password."""
    created_by = models.TextField()
    created_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "destination_secrets"

    def __str__(self) -> str:
        return f"secret {self.id}"


class DestinationContract(models.Model):
    """One version of what was agreed with the partner; append-only. In force once a second person has confirmed it.

    `terms` is the JSON of exports.contracts.Contract; its auth.secret_id names the destination's secret. The
    claim records this row's id in its event, and the whole attempt, its recovery and its reconciliation judge by
    that version.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    destination = models.ForeignKey(Destination, on_delete=models.PROTECT, related_name="contracts")
    version = models.PositiveIntegerField()
    terms = models.JSONField()
    reason = models.TextField()
    created_by = models.TextField()
    created_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "destination_contracts"
        permissions = (("confirm_destinationcontract", "Can confirm or decline what another person has agreed"),)
        constraints = (
            models.UniqueConstraint(fields=("destination", "version"), name="uq_destination_contracts_version"),
        )

    def __str__(self) -> str:
        return f"{self.destination_id} v{self.version}"


class ContractDraft(models.Model):
    """One user's unsubmitted changes to a destination's contract; see exports.contracts.drafts."""

    destination = models.ForeignKey(Destination, on_delete=models.CASCADE, related_name="drafts", db_index=False)
    author = models.TextField()
    base_version = models.PositiveIntegerField()
    """The number of the latest version when the draft was started."""
    changes = models.JSONField(default=dict)
    offered_host_key = models.TextField(default="")
    """The key that the draft's server presented. It is not trusted until the author selects it."""
    updated_at = models.DateTimeField(auto_now=True)

    class Meta:
        db_table = "contract_drafts"
        default_permissions = ()
        constraints = (models.UniqueConstraint(fields=("destination", "author"), name="uq_contract_drafts_author"),)

    def __str__(self) -> str:
        return f"Draft by {self.author}"


class ContractDecision(models.Model):
    """What a second person decided about a proposed version; append-only, one for a version.

    Only a confirmed version can become a destination's active one. `is_one_person`: who confirmed it had
    written it, or a version it builds upon, which a setting allowed.
    """

    contract = models.OneToOneField(
        DestinationContract, on_delete=models.PROTECT, primary_key=True, related_name="decision"
    )
    decision = models.TextField(choices=[(each.value, each.value) for each in Approval])
    proposed_by = models.TextField()
    decided_by = models.TextField()
    is_one_person = models.BooleanField(default=False)
    baseline = models.TextField(null=True)
    """The approver's BaselineChoice, if the change required one."""
    reason = models.TextField()
    decided_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "contract_decisions"
        constraints = (
            models.CheckConstraint(
                condition=models.Q(decision__in=[each.value for each in Approval]), name="ck_contract_decisions_known"
            ),
            models.CheckConstraint(
                condition=models.Q(decision=Approval.DECLINED.value)
                | models.Q(is_one_person=True)
                | ~models.Q(decided_by=models.F("proposed_by")),
                name="ck_contract_decisions_two_persons",
            ),
        )

    def __str__(self) -> str:
        return f"{self.decision} by {self.decided_by}"


class ConnectionTest(models.Model):
    """One test of a contract version at the partner's server.

    `id` is the request's own, so that a double click is one test. `report` is the JSON of
    exports.contracts.connection_report.ConnectionReport; it grows with every step, so that a page can show them live,
    and is complete once `finished_at` is set.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    contract = models.ForeignKey(DestinationContract, on_delete=models.PROTECT, related_name="connection_tests")
    requested_by = models.TextField()
    requested_at = models.DateTimeField(db_default=ClockTimestamp())
    started_at = models.DateTimeField(null=True)
    finished_at = models.DateTimeField(null=True)
    report = models.JSONField(null=True)

    class Meta:
        db_table = "connection_tests"
        default_permissions = ()  # whoever may change a destination may test it
        indexes = (
            models.Index(
                fields=("requested_at",), name="ix_x_connection_tests_open", condition=models.Q(finished_at=None)
            ),
        )

    def __str__(self) -> str:
        return f"connection test {self.id}"


class OverwriteAgreement(models.Model):
    """Who at the partner agreed to an overwrite, when, and under which contract; append-only."""

    pk = models.CompositePrimaryKey("tenant_id", "ref")
    ref = models.TextField()
    tenant = models.ForeignKey("exports.Tenant", on_delete=models.PROTECT, related_name="+")
    destination = models.ForeignKey("exports.Destination", on_delete=models.PROTECT, related_name="+")
    agreed_by = models.TextField()
    agreed_at = models.DateTimeField()
    under_contract = models.TextField()
    recorded_by = models.TextField()
    recorded_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "overwrite_agreements"

    def __str__(self) -> str:
        return self.ref
