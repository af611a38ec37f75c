"""Create the schema of release 1.3.0. A database of that release has it already, from the migrations in `replaces`.

The five tables of the export protocol are defined in SQL, because Django cannot express their composite
foreign keys. The matching Django models are declared in `state_operations`. Indexes whose names start
with `ix_x_` exist only to speed up queries.
"""

import uuid
from collections.abc import Iterable, Sequence
from pathlib import Path

from django.conf import settings
from django.contrib.postgres.fields import ArrayField
from django.contrib.postgres.indexes import GinIndex
from django.contrib.postgres.search import SearchVectorField
from django.db import migrations, models
from django.db.backends.base.schema import BaseDatabaseSchemaEditor
from django.db.migrations.operations.base import Operation
from django.db.migrations.state import ProjectState
from django.db.models.functions import Cast

from exports.models.base import ClockTimestamp

NOW = ClockTimestamp()

# Copies of the enums in exports.states, so that `makemigrations` detects changes to them.
APPROVALS = ("Confirmed", "Declined")
CLOSENESSES = ("Exact", "Near", "Building", "Released")
EVENT_KINDS = (
    "Claimed",
    "DeliveryAuthorized",
    "Stopped",
    "Failed",
    "Finished",
    "RequeuedByRecovery",
    "StoppedByRecovery",
    "AttemptsExhausted",
    "ResolvedByRecovery",
    "Reconciled",
    "Corrected",
    "DeliveryEvidence",
)
FIELD_TYPES = ("text", "email", "phone", "country", "date", "number", "boolean", "tags")
FIELD_ROLES = (
    ("given_name", "Given name"),
    ("family_name", "Family name"),
    ("full_name", "Full name"),
    ("street", "Street"),
    ("house_number", "House number"),
    ("address_line_2", "Address line 2"),
    ("address_line_3", "Address line 3"),
    ("postal_code", "Postal code"),
    ("city", "City"),
    ("region", "Region"),
    ("company", "Company"),
)
FILE_STATES = (
    ("pending", "Pending"),
    ("waiting", "Needs confirmation"),
    ("failed", "Failed"),
    ("lost", "Lost"),
    ("imported", "Imported"),
    ("superseded", "Superseded"),
    ("skipped", "Skipped"),
)
HOLD_CAUSES = (
    "Paused",
    "Frozen",
    "Rewound",
    "Full",
    "Unreachable",
    "Refused",
    "Guard",
    "Sources",
    "Delayed",
    "Uncollected",
    "NewerData",
)
IDENTIFIER_KINDS = ("id", "email", "phone", "postal", "name", "near", "initials", "flat")
LINK_STATES = ("Confirmed", "Linked", "Possible", "Former", "Namesake", "Rejected")
STATUSES = (
    "Queued",
    "Running",
    "Delivering",
    "Canceled",
    "Rejected",
    "Stopped",
    "Failed",
    "Completed",
    "OutcomeUnknown",
)
TIME_SOURCES = (
    ("modification", "Its modification time"),
    ("name", "Its name"),
    ("fetch", "When it was fetched"),
    ("upgrade", "Its import before the upgrade"),
    ("earlier_version", "The file that it repairs or repeats"),
)
UNFINISHED_IMPORT = models.Q(status__in=["Mapping", "Waiting", "Queued", "Running"])


def unconstrained_foreign_key(to: str, **options: object) -> models.ForeignKey:
    return models.ForeignKey(to, models.DO_NOTHING, db_constraint=False, db_index=False, related_name="+", **options)


def choices_of(values: Iterable[str]) -> list[tuple[str, str]]:
    """Return field choices whose labels equal their values."""
    return [(value, value) for value in values]


EXPORTS = """
CREATE TABLE export_jobs (
    id                       uuid PRIMARY KEY,
    tenant_id                uuid NOT NULL,
    status                   text NOT NULL CHECK (status IN ('Queued', 'Running', 'Delivering', 'Canceled',
                                 'Rejected', 'Stopped', 'Failed', 'Completed', 'OutcomeUnknown')),
    version                  int  NOT NULL,
    destination_id           uuid NOT NULL,
    attempt_id               uuid,
    attempt_count            int  NOT NULL DEFAULT 0,
    claimed_by               text,
    lease_expires_at         timestamptz,
    stop_request_id          uuid,
    cancellation_request_id  uuid,
    expected_file_name       text,
    expected_file_bytes      bigint,
    expected_file_sha256     bytea,
    delivery_authorized_at   timestamptz,
    woken_at                 timestamptz NOT NULL,
    failure_reason           text CHECK (failure_reason IN ('BuildFailed', 'AttemptsExhausted', 'NotDelivered',
                                 'FinalNameOccupied', 'OriginalDelivered')),
    delivery_key             text NOT NULL,
    replaces_job_id          uuid,
    created_by               text NOT NULL,
    replacement_reason       text,
    overwrite_agreement_ref  text,
    sweep_count              int  NOT NULL DEFAULT 0,
    created_at               timestamptz NOT NULL DEFAULT clock_timestamp(),
    CONSTRAINT uq_export_jobs_tenant UNIQUE (tenant_id, id),
    CONSTRAINT ck_export_jobs_replacement CHECK ((replaces_job_id IS NULL) = (replacement_reason IS NULL)),
    CONSTRAINT ck_export_jobs_overwrite CHECK (overwrite_agreement_ref IS NULL OR replaces_job_id IS NOT NULL),
    CONSTRAINT ck_export_jobs_failure CHECK ((status = 'Failed') = (failure_reason IS NOT NULL))
);

CREATE TABLE deliveries (
    tenant_id        uuid NOT NULL,
    delivery_key     text NOT NULL,
    original_job_id  uuid NOT NULL,
    CONSTRAINT pk_deliveries PRIMARY KEY (tenant_id, delivery_key),
    CONSTRAINT uq_deliveries_original UNIQUE (tenant_id, delivery_key, original_job_id),
    CONSTRAINT fk_deliveries_original FOREIGN KEY (tenant_id, original_job_id)
        REFERENCES export_jobs (tenant_id, id) DEFERRABLE INITIALLY DEFERRED
);

ALTER TABLE export_jobs
    ADD CONSTRAINT fk_export_jobs_delivery FOREIGN KEY (tenant_id, delivery_key)
        REFERENCES deliveries (tenant_id, delivery_key),
    ADD CONSTRAINT fk_export_jobs_replaces FOREIGN KEY (tenant_id, delivery_key, replaces_job_id)
        REFERENCES deliveries (tenant_id, delivery_key, original_job_id);

CREATE UNIQUE INDEX uq_export_jobs_original_key ON export_jobs (tenant_id, delivery_key) WHERE replaces_job_id IS NULL;
CREATE UNIQUE INDEX uq_export_jobs_one_replacement ON export_jobs (tenant_id, replaces_job_id)
    WHERE replaces_job_id IS NOT NULL
      AND (status NOT IN ('Canceled', 'Rejected', 'Stopped', 'Failed') OR failure_reason = 'OriginalDelivered');
CREATE INDEX ix_export_jobs_lease ON export_jobs (lease_expires_at) WHERE status IN ('Running', 'Delivering');
CREATE INDEX ix_export_jobs_woken ON export_jobs (woken_at) WHERE status = 'Queued';

-- Export lists, newest first. A trailing tenant_id lets a scan skip other tenants' exports without reading the table.
CREATE INDEX ix_x_export_jobs_list ON export_jobs (tenant_id, created_at DESC, id DESC);
CREATE INDEX ix_x_export_jobs_recent ON export_jobs (created_at DESC, id DESC);
CREATE INDEX ix_x_export_jobs_status ON export_jobs (status, created_at DESC, id DESC, tenant_id);
CREATE INDEX ix_x_export_jobs_created_by ON export_jobs (created_by, created_at DESC, id DESC, tenant_id);
CREATE INDEX ix_x_export_jobs_destination ON export_jobs (destination_id, created_at DESC, id DESC);
CREATE INDEX ix_x_export_jobs_dated ON export_jobs (expected_file_name)
    WHERE position(delivery_key IN expected_file_name) = 0;
CREATE INDEX ix_x_export_jobs_replaces ON export_jobs (replaces_job_id) WHERE replaces_job_id IS NOT NULL;
CREATE INDEX ix_x_export_jobs_file_name ON export_jobs (lower(expected_file_name) text_pattern_ops)
    WHERE expected_file_name IS NOT NULL;

-- Failures and unknown outcomes, oldest first.
CREATE INDEX ix_x_export_jobs_attention ON export_jobs (created_at, id, tenant_id)
    WHERE status IN ('Failed', 'OutcomeUnknown');

-- Per-destination lookups of running, authorized, queued and unknown exports.
CREATE INDEX ix_x_export_jobs_running ON export_jobs (destination_id) WHERE status IN ('Running', 'Delivering');
CREATE INDEX ix_x_export_jobs_authorized ON export_jobs (destination_id, delivery_authorized_at)
    WHERE delivery_authorized_at IS NOT NULL;
CREATE INDEX ix_x_export_jobs_waiting ON export_jobs (destination_id, woken_at) WHERE status = 'Queued';
CREATE INDEX ix_x_export_jobs_unknown ON export_jobs (destination_id, delivery_authorized_at, id)
    WHERE status = 'OutcomeUnknown';

-- Without these statistics, the planner underestimates the exports with a given failure reason and sorts them all.
CREATE STATISTICS st_x_export_jobs_failures (mcv) ON status, failure_reason FROM export_jobs;
"""

ATTEMPT_EVENTS = """
CREATE TABLE export_attempt_events (
    id           bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    job_id       uuid NOT NULL REFERENCES export_jobs (id),
    attempt_id   uuid NOT NULL,
    kind         text NOT NULL CHECK (kind IN ('Claimed', 'DeliveryAuthorized', 'Stopped', 'Failed',
                     'Finished', 'RequeuedByRecovery', 'StoppedByRecovery', 'AttemptsExhausted',
                     'ResolvedByRecovery', 'Reconciled', 'Corrected', 'DeliveryEvidence')),
    version      int,
    worker_id    text,
    observed_by  text,
    detail       text,
    recorded_at  timestamptz NOT NULL,
    contract_id          uuid CHECK (kind = 'Claimed' OR contract_id IS NULL),
    outcome              text,
    explanation          text,
    evidence_ref         text,
    evidence_conclusion  text,
    justification        text,
    is_self_approved     boolean NOT NULL DEFAULT false,
    CONSTRAINT ck_attempt_events_outcome CHECK (CASE
        WHEN kind IN ('Finished', 'ResolvedByRecovery') THEN
            outcome IN ('Completed', 'Failed', 'OutcomeUnknown') AND explanation IS NOT NULL AND evidence_ref IS NULL
        WHEN kind IN ('Reconciled', 'Corrected') THEN
            outcome IN ('Completed', 'Failed') AND num_nulls(explanation, evidence_ref) = 0
        ELSE num_nonnulls(outcome, evidence_ref) = 0 AND (kind = 'Failed' OR explanation IS NULL) END IS TRUE),
    CONSTRAINT ck_attempt_events_decision CHECK (
        (kind = 'Reconciled' OR num_nonnulls(evidence_conclusion, justification) = 0)
        AND (kind = 'Corrected' OR NOT is_self_approved)
        AND evidence_conclusion IN ('Completed', 'OutcomeUnknown', 'NotDelivered', 'FinalNameOccupied', 'OriginalDelivered'))
);
CREATE UNIQUE INDEX uq_attempt_transition ON export_attempt_events (job_id, attempt_id, kind)
    WHERE kind <> 'DeliveryEvidence';
CREATE INDEX ix_x_attempt_events_job ON export_attempt_events (job_id, id);

-- Finds the export for a leftover file on a partner's server, whose name contains the attempt ID.
CREATE INDEX ix_x_attempt_events_claimed ON export_attempt_events (attempt_id) WHERE kind = 'Claimed';

-- Rare event kinds. Frequent kinds are found quickly enough by scanning the newest events.
CREATE INDEX ix_x_attempt_events_rare ON export_attempt_events (kind, id)
    WHERE kind NOT IN ('Claimed', 'DeliveryAuthorized', 'Finished', 'DeliveryEvidence');

-- Recent events, for metrics. Rows are inserted in time order, so a small BRIN index is sufficient.
CREATE INDEX ix_x_attempt_events_time ON export_attempt_events USING brin (recorded_at)
    WITH (pages_per_range = 32, autosummarize = on);
"""

CANCELLATION_REQUESTS = """
CREATE TABLE cancellation_requests (
    tenant_id                     uuid NOT NULL,
    id                            uuid NOT NULL,
    job_id                        uuid NOT NULL,
    requested_by                  text NOT NULL,
    reason                        text,
    outcome                       text NOT NULL,
    found_status                  text NOT NULL,
    found_attempt_id              uuid,
    found_attempt_count           int  NOT NULL,
    found_delivery_authorized_at  timestamptz,
    recorded_at                   timestamptz NOT NULL DEFAULT clock_timestamp(),
    CONSTRAINT pk_cancellation_requests PRIMARY KEY (tenant_id, id),
    CONSTRAINT fk_cancellation_requests_job FOREIGN KEY (tenant_id, job_id)
        REFERENCES export_jobs (tenant_id, id)
);
CREATE INDEX ix_x_cancellation_requests_job ON cancellation_requests (job_id, recorded_at);
CREATE INDEX ix_x_cancellation_requests_recent ON cancellation_requests (recorded_at DESC, id DESC, tenant_id);
"""

# tenant_id and destination_id let the dispatcher find each partner's oldest wake-up through an index.
OUTBOX = """
CREATE TABLE outbox (
    message_id      uuid PRIMARY KEY,
    kind            text NOT NULL,
    job_id          uuid NOT NULL,
    created_at      timestamptz NOT NULL,
    published_at    timestamptz,
    tenant_id       uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000',
    destination_id  uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000'
);
CREATE INDEX ix_x_outbox_unpublished ON outbox (tenant_id, destination_id, created_at) WHERE published_at IS NULL;
CREATE INDEX ix_x_outbox_job ON outbox (job_id, created_at);
"""

# Ties proposed_by to the contract's recorded author, so that the two-person check cannot be bypassed.
CONTRACT_AUTHOR = """
ALTER TABLE destination_contracts ADD CONSTRAINT uq_destination_contracts_author UNIQUE (id, created_by);
ALTER TABLE contract_decisions ADD CONSTRAINT fk_contract_decisions_author
    FOREIGN KEY (contract_id, proposed_by) REFERENCES destination_contracts (id, created_by);
"""

CREATION_REQUESTS = """
CREATE INDEX ix_x_creation_requests_web ON creation_requests USING hash (web_request_id);
"""
EXPORT_REJECTIONS = """
CREATE INDEX ix_x_export_rejections_time ON export_rejections USING brin (recorded_at)
    WITH (pages_per_range = 32, autosummarize = on);
"""
# The audit log reads each of these tables newest first.
AUDIT_LOG = """
CREATE INDEX ix_x_attempt_events_audit ON export_attempt_events (recorded_at) WHERE observed_by LIKE 'user:%';
CREATE INDEX ix_x_holds_audit_created ON holds (created_at) WHERE created_by LIKE 'user:%';
CREATE INDEX ix_x_holds_audit_ended ON holds (ended_at) WHERE ended_by LIKE 'user:%' OR ended_by LIKE 'client:%';
CREATE INDEX ix_x_terms_changes_audit ON terms_changes (recorded_at);
CREATE INDEX ix_x_dismissals_audit ON dismissals (recorded_at);
CREATE INDEX ix_x_overwrite_agreements_audit ON overwrite_agreements (recorded_at);
"""
HOLDS = "CREATE INDEX ix_x_holds_recent ON holds (created_at DESC, id DESC)"

# Progress is useless after a server crash, so it needs no write-ahead log.
ATTEMPT_PROGRESS = "ALTER TABLE attempt_progress SET UNLOGGED"

# A copy of exports/database/functions/ in release 1.3.0.
FUNCTIONS = Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")

# The evidence that the console checks for contradictions.
LATE_EVIDENCE = """
CREATE INDEX ix_x_attempt_events_late ON export_attempt_events (id)
    WHERE kind = 'DeliveryEvidence' AND NOT exports_is_routine_evidence(detail);
"""

IDENTITY = """
INSERT INTO database_identity (installation_id, system_identifier, timeline, table_oid, checked_at)
SELECT gen_random_uuid(), system_identifier, timeline, table_oid, clock_timestamp() FROM exports_current_identity();
"""

# A name that an authorization has consumed can never be released (I8).
FILE_NAMES = """
ALTER TABLE file_names ENABLE ROW LEVEL SECURITY;
CREATE POLICY file_names_read ON file_names FOR SELECT USING (true);
CREATE POLICY file_names_reserve ON file_names FOR INSERT WITH CHECK (true);
CREATE POLICY file_names_consume ON file_names FOR UPDATE USING (NOT is_consumed) WITH CHECK (is_consumed);
CREATE POLICY file_names_release ON file_names FOR DELETE USING (NOT is_consumed);
"""

# Each role may write only its own heartbeats. All roles may read them, and the worker deletes stale ones.
HEARTBEATS = """
ALTER TABLE process_heartbeats ENABLE ROW LEVEL SECURITY;
CREATE POLICY heartbeats_read ON process_heartbeats FOR SELECT USING (true);
CREATE POLICY heartbeats_insert ON process_heartbeats FOR INSERT WITH CHECK (role = current_user);
CREATE POLICY heartbeats_update ON process_heartbeats FOR UPDATE USING (role = current_user);
CREATE POLICY heartbeats_delete ON process_heartbeats FOR DELETE USING (current_user = 'exports_worker');
"""

# Likewise, no role can lock another role's job or misreport its result.
BACKGROUND_JOBS = """
ALTER TABLE background_jobs ENABLE ROW LEVEL SECURITY;
CREATE POLICY jobs_read ON background_jobs FOR SELECT USING (true);
CREATE POLICY jobs_write ON background_jobs USING (role = current_user);
"""


class CreateSchema(Operation):
    """Runs `CreateModel` and `RunSQL` operations, all with the models as they are after the last one.

    Django would render all related models again after each operation, which takes several times as long as the SQL.
    """

    reversible = False

    def __init__(self, steps: Sequence[Operation]) -> None:
        self.steps = steps

    def state_forwards(self, app_label: str, state: ProjectState) -> None:
        # Drops the models that the earlier apps' migrations have rendered. Django updates only those that it has.
        state.clear_delayed_apps_cache()
        for step in self.steps:
            step.state_forwards(app_label, state)

    def database_forwards(
        self, app_label: str, schema_editor: BaseDatabaseSchemaEditor, from_state: ProjectState, to_state: ProjectState
    ) -> None:
        for step in self.steps:
            step.database_forwards(app_label, schema_editor, from_state, to_state)

    def describe(self) -> str:
        return "Create the schema of release 1.3.0"


class Migration(migrations.Migration):
    initial = True
    replaces = [
        ("exports", "0001_tables"),
        ("exports", "0002_functions"),
        ("exports", "0003_retention"),
        ("exports", "0004_unattended"),
        ("exports", "0005_file_name_search"),
        ("exports", "0006_wake_ups"),
        ("exports", "0007_matching"),
        ("exports", "0008_partner_files"),
        ("exports", "0009_file_syncs"),
        ("exports", "0010_holds"),
        ("exports", "0011_export_problems"),
        ("exports", "0012_health"),
        ("exports", "0013_preview_events"),
        ("exports", "0014_contact_lookups"),
        ("exports", "0015_replace_unsent"),
        ("exports", "0016_late_arrivals"),
        ("exports", "0017_match_keys"),
        ("exports", "0018_sources"),
        ("exports", "0019_newest_data"),
        ("exports", "0020_long_history"),
        ("exports", "0021_partner_notations"),
    ]
    dependencies = [
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    steps = [
        # Tenants, members and API clients
        migrations.CreateModel(
            name="Tenant",
            fields=[
                ("id", models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False, serialize=False)),
                ("slug", models.SlugField(max_length=60, unique=True)),
                ("name", models.CharField(max_length=200)),
                ("is_active", models.BooleanField(default=True)),
                ("allows_self_approval", models.BooleanField(default=False, db_default=False)),
            ],
            options={
                "db_table": "tenants",
                "ordering": ("slug",),
            },
        ),
        migrations.CreateModel(
            name="Membership",
            fields=[
                ("id", models.BigAutoField(verbose_name="ID", primary_key=True, serialize=False, auto_created=True)),
                ("user", models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, related_name="memberships")),
                ("tenant", models.ForeignKey("exports.tenant", models.CASCADE, related_name="memberships")),
            ],
            options={
                "db_table": "memberships",
                "constraints": [models.UniqueConstraint(fields=("user", "tenant"), name="uq_memberships_user_tenant")],
            },
        ),
        migrations.CreateModel(
            name="Invitation",
            fields=[
                ("id", models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False, serialize=False)),
                ("email", models.EmailField(max_length=254)),
                ("roles", models.ManyToManyField("auth.group", related_name="+", db_table="invitation_roles")),
                ("tenants", models.ManyToManyField("exports.tenant", related_name="+", db_table="invitation_tenants")),
                ("is_owner", models.BooleanField()),
                ("invited_by", models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, related_name="+")),
                ("expires_at", models.DateTimeField()),
            ],
            options={"db_table": "invitations", "default_permissions": ()},
        ),
        migrations.CreateModel(
            name="UnconfirmedAccount",
            fields=[
                (
                    "user",
                    models.OneToOneField(
                        settings.AUTH_USER_MODEL,
                        models.CASCADE,
                        primary_key=True,
                        related_name="unconfirmed",
                        serialize=False,
                    ),
                ),
                ("invited_email", models.EmailField(max_length=254)),
                ("invited_by", models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, related_name="+")),
            ],
            options={"db_table": "unconfirmed_accounts", "default_permissions": ()},
        ),
        migrations.CreateModel(
            name="Client",
            fields=[
                ("id", models.BigAutoField(verbose_name="ID", primary_key=True, serialize=False, auto_created=True)),
                (
                    "name",
                    models.SlugField(
                        help_text="Shown in the audit log. It cannot be changed.", max_length=60, unique=True
                    ),
                ),
                (
                    "tenants",
                    models.ManyToManyField("exports.tenant", related_name="clients", db_table="api_client_tenants"),
                ),
                ("scopes", models.JSONField(default=list)),
                ("is_active", models.BooleanField(default=True, verbose_name="active")),
            ],
            options={
                "verbose_name": "API client",
                "db_table": "api_clients",
            },
        ),
        migrations.CreateModel(
            name="ClientToken",
            fields=[
                ("digest", models.CharField(primary_key=True, max_length=64, serialize=False)),
                ("prefix", models.CharField(max_length=8)),
                ("client", models.ForeignKey("exports.client", models.PROTECT, related_name="tokens")),
                ("approver", models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, null=True, related_name="+")),
                ("request_id", models.UUIDField(unique=True)),
                ("created_at", models.DateTimeField(db_default=NOW)),
                ("expires_at", models.DateTimeField()),
                ("used_at", models.DateTimeField(null=True)),
                ("issued_by", models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, null=True, related_name="+")),
            ],
            options={
                "db_table": "api_tokens",
                "default_permissions": (),
                "ordering": ("-created_at",),
            },
        ),
        # Destinations, their credentials and contracts
        migrations.CreateModel(
            name="Destination",
            fields=[
                ("id", models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False, serialize=False)),
                ("tenant", models.ForeignKey("exports.tenant", models.PROTECT, related_name="destinations")),
                ("name", models.CharField(max_length=200)),
                ("kind", models.TextField(default="sftp", editable=False)),
                ("is_enabled", models.BooleanField(default=True)),
                ("archived_at", models.DateTimeField(null=True, editable=False)),
                ("polled_at", models.DateTimeField(null=True, editable=False)),
                ("responses_unread_since", models.DateTimeField(null=True, editable=False)),
                ("wake_requested_at", models.DateTimeField(null=True, editable=False)),
                (
                    "active_contract",
                    models.ForeignKey(
                        "exports.destinationcontract", models.PROTECT, blank=True, null=True, related_name="+"
                    ),
                ),
            ],
            options={
                "db_table": "destinations",
                "ordering": ("name",),
                "constraints": [
                    models.UniqueConstraint(fields=("tenant", "name"), name="uq_destinations_tenant_name"),
                    models.CheckConstraint(
                        condition=models.Q(archived_at=None) | models.Q(is_enabled=False),
                        name="ck_destinations_archived",
                    ),
                ],
            },
        ),
        migrations.CreateModel(
            name="DestinationSecret",
            fields=[
                ("id", models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False, serialize=False)),
                ("destination", models.ForeignKey("exports.destination", models.PROTECT, related_name="secrets")),
                ("public_key", models.TextField(default="", db_default="")),
                ("ciphertext", models.BinaryField()),
                ("created_by", models.TextField()),
                ("created_at", models.DateTimeField(db_default=NOW)),
            ],
            options={
                "db_table": "destination_secrets",
            },
        ),
        migrations.CreateModel(
            name="ContractDraft",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                (
                    "destination",
                    models.ForeignKey("exports.destination", models.CASCADE, related_name="drafts", db_index=False),
                ),
                ("author", models.TextField()),
                ("base_version", models.PositiveIntegerField()),
                ("changes", models.JSONField(default=dict)),
                ("credential_id", models.UUIDField(null=True)),
                ("offered_identity", models.TextField(db_column="offered_host_key", default="")),
                ("updated_at", models.DateTimeField(auto_now=True)),
            ],
            options={
                "db_table": "contract_drafts",
                "default_permissions": (),
                "constraints": [
                    models.UniqueConstraint(fields=("destination", "author"), name="uq_contract_drafts_author")
                ],
            },
        ),
        migrations.CreateModel(
            name="DestinationContract",
            fields=[
                ("id", models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False, serialize=False)),
                ("destination", models.ForeignKey("exports.destination", models.PROTECT, related_name="contracts")),
                ("version", models.PositiveIntegerField()),
                ("terms", models.JSONField()),
                ("reason", models.TextField()),
                ("created_by", models.TextField()),
                ("created_at", models.DateTimeField(db_default=NOW)),
                ("account", models.TextField()),
                ("location", models.TextField()),
                ("place", models.TextField()),
                ("credential_id", models.UUIDField(null=True)),
                ("is_sequential", models.BooleanField()),
                ("has_reusable_name", models.BooleanField()),
                ("has_numbered_name", models.BooleanField()),
                ("is_encrypted", models.BooleanField()),
                ("cell_fields", models.JSONField()),
                ("key_field", models.TextField(null=True)),
                ("key_format", models.TextField(null=True)),
                ("sends_removals", models.BooleanField()),
                ("response_hours", models.PositiveIntegerField(null=True)),
                ("may_reject", models.BooleanField()),
                ("acknowledgment_completes", models.BooleanField()),
                ("keep_days", models.PositiveIntegerField()),
                ("cancellation_seconds", models.PositiveIntegerField()),
                ("console_cancellation_seconds", models.PositiveIntegerField()),
                ("schedules", models.JSONField(null=True)),
            ],
            options={
                "db_table": "destination_contracts",
                "permissions": (("confirm_destinationcontract", "Can approve or decline a contract"),),
                "constraints": [
                    models.UniqueConstraint(fields=("destination", "version"), name="uq_destination_contracts_version")
                ],
            },
        ),
        migrations.CreateModel(
            name="ContractDecision",
            fields=[
                (
                    "contract",
                    models.OneToOneField(
                        "exports.destinationcontract",
                        models.PROTECT,
                        primary_key=True,
                        serialize=False,
                        related_name="decision",
                    ),
                ),
                ("decision", models.TextField(choices=choices_of(APPROVALS))),
                ("proposed_by", models.TextField()),
                ("decided_by", models.TextField()),
                ("is_self_approved", models.BooleanField(default=False)),
                ("baseline", models.TextField(null=True)),
                ("reason", models.TextField()),
                ("decided_at", models.DateTimeField(db_default=NOW)),
            ],
            options={
                "db_table": "contract_decisions",
                "constraints": [
                    models.CheckConstraint(
                        condition=models.Q(("decision__in", ["Confirmed", "Declined"])),
                        name="ck_contract_decisions_known",
                    ),
                    models.CheckConstraint(
                        condition=models.Q(
                            ("decision", "Declined"),
                            ("is_self_approved", True),
                            models.Q(("decided_by", models.F("proposed_by")), _negated=True),
                            _connector="OR",
                        ),
                        name="ck_contract_decisions_two_person_rule",
                    ),
                ],
            },
        ),
        migrations.RunSQL(CONTRACT_AUTHOR),
        migrations.CreateModel(
            name="OverwriteAgreement",
            fields=[
                ("pk", models.CompositePrimaryKey("tenant_id", "ref", serialize=False)),
                ("ref", models.TextField()),
                ("tenant", models.ForeignKey("exports.tenant", models.PROTECT, related_name="+")),
                ("destination", models.ForeignKey("exports.destination", models.PROTECT, related_name="+")),
                ("agreed_by", models.TextField()),
                ("agreed_at", models.DateTimeField()),
                ("under_contract", models.TextField()),
                ("recorded_by", models.TextField()),
                ("recorded_at", models.DateTimeField(db_default=NOW)),
            ],
            options={
                "db_table": "overwrite_agreements",
            },
        ),
        migrations.CreateModel(
            name="ConnectionTest",
            fields=[
                ("id", models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False, serialize=False)),
                (
                    "contract",
                    models.ForeignKey("exports.destinationcontract", models.PROTECT, related_name="connection_tests"),
                ),
                ("requested_by", models.TextField()),
                ("requested_at", models.DateTimeField(db_default=NOW)),
                ("started_at", models.DateTimeField(null=True)),
                ("finished_at", models.DateTimeField(null=True)),
                ("report", models.JSONField(null=True)),
            ],
            options={
                "db_table": "connection_tests",
                "default_permissions": (),
                "indexes": [
                    models.Index(
                        fields=["requested_at"],
                        name="ix_x_connection_tests_open",
                        condition=models.Q(("finished_at", None)),
                    )
                ],
            },
        ),
        # The contact store
        migrations.CreateModel(
            name="ContactStore",
            fields=[
                (
                    "tenant",
                    models.OneToOneField(
                        "exports.tenant", models.PROTECT, primary_key=True, serialize=False, related_name="+"
                    ),
                ),
                ("ciphertext", models.BinaryField()),
                ("revision", models.BigIntegerField(db_default=0)),
                ("imported_at", models.DateTimeField(null=True)),
                ("has_legacy_hashes", models.BooleanField(db_default=True)),
                ("hashed_revision", models.BigIntegerField(db_default=0, null=True)),
                ("logged_since", models.DateTimeField(null=True)),
            ],
            options={
                "db_table": "contact_stores",
                "default_permissions": (),
                "constraints": [
                    models.CheckConstraint(
                        condition=models.Q(hashed_revision=models.F("revision")), name="ck_contacts_hashed"
                    )
                ],
            },
        ),
        migrations.CreateModel(
            name="ContactField",
            fields=[
                ("id", models.BigAutoField(verbose_name="ID", primary_key=True, serialize=False, auto_created=True)),
                (
                    "tenant",
                    models.ForeignKey("exports.tenant", models.PROTECT, related_name="contact_fields", db_index=False),
                ),
                ("key", models.CharField(max_length=60)),
                ("label", models.CharField(max_length=100)),
                ("type", models.CharField(max_length=10, choices=choices_of(FIELD_TYPES))),
                ("currency", models.CharField(max_length=3, blank=True, default="", db_default="")),
                ("role", models.CharField(max_length=20, choices=FIELD_ROLES, blank=True)),
                ("position", models.SmallIntegerField()),
            ],
            options={
                "db_table": "contact_fields",
                "default_permissions": ("view", "change"),
                "ordering": ("position",),
                "constraints": [
                    models.UniqueConstraint(fields=("tenant", "key"), name="uq_contact_fields_key"),
                    models.UniqueConstraint(fields=("tenant", "position"), name="uq_contact_fields_position"),
                    models.UniqueConstraint(
                        fields=("tenant", "role"), condition=~models.Q(role=""), name="uq_contact_fields_role"
                    ),
                ],
            },
        ),
        migrations.CreateModel(
            name="Contact",
            fields=[
                ("id", models.BigAutoField(verbose_name="ID", primary_key=True, serialize=False, auto_created=True)),
                (
                    "tenant",
                    models.ForeignKey("exports.tenant", models.PROTECT, related_name="contacts", db_index=False),
                ),
                ("external_id", models.TextField(null=True, db_collation="C")),
                ("id_hash", models.BigIntegerField()),
                ("originals", ArrayField(models.TextField(null=True), db_default=[])),
                ("normalized", ArrayField(models.TextField(null=True), db_default=[])),
                ("has_invalid", models.BooleanField(db_default=False)),
                ("email_hashes", ArrayField(models.BigIntegerField(), db_default=[])),
                ("phone_hashes", ArrayField(models.BigIntegerField(), db_default=[])),
                ("postal_hash", models.BigIntegerField(null=True)),
                ("name_hash", models.BigIntegerField(null=True)),
                ("former_email_hashes", ArrayField(models.BigIntegerField(), db_default=[])),
                ("first_revision", models.BigIntegerField(db_default=0)),
                ("row_hash", models.BinaryField(null=True)),
                ("updated_at", models.DateTimeField(db_default=NOW)),
                ("deleted_at", models.DateTimeField(null=True)),
                ("address_hash", models.BigIntegerField(null=True)),
                ("building_hash", models.BigIntegerField(null=True)),
                ("family_name_hash", models.BigIntegerField(null=True)),
                ("full_name_hash", models.BigIntegerField(null=True)),
                ("mailbox_hash", models.BigIntegerField(null=True)),
                ("near_hashes", ArrayField(models.BigIntegerField(), db_default=[])),
                ("near_phone_hashes", ArrayField(models.BigIntegerField(), db_default=[])),
                ("keys_digest", models.BigIntegerField(null=True)),
                ("flat_hash", models.BigIntegerField(null=True)),
                ("initials_hash", models.BigIntegerField(null=True)),
                ("near_address_hashes", ArrayField(models.BigIntegerField(), db_default=[])),
                ("near_building_hashes", ArrayField(models.BigIntegerField(), db_default=[])),
            ],
            options={
                "db_table": "contacts",
                "constraints": [
                    models.UniqueConstraint(
                        fields=("tenant", "external_id"),
                        include=("id", "row_hash", "has_invalid"),
                        name="uq_contacts_tenant_external",
                    ),
                    models.UniqueConstraint(fields=("id_hash", "tenant"), name="uq_contacts_id_hash"),
                ],
                "indexes": [
                    models.Index(
                        fields=("tenant",), condition=models.Q(has_invalid=True), name="ix_x_contacts_invalid"
                    ),
                ],
            },
        ),
        migrations.CreateModel(
            name="ContactLookup",
            fields=[
                (
                    "contact",
                    models.OneToOneField(
                        "exports.contact",
                        models.DO_NOTHING,
                        primary_key=True,
                        serialize=False,
                        db_constraint=False,
                        related_name="lookup",
                    ),
                ),
                ("hashes", ArrayField(models.BigIntegerField())),
                ("search_terms", SearchVectorField(null=True)),
            ],
            options={
                "db_table": "contact_lookups",
                "default_permissions": (),
                "indexes": [
                    GinIndex(fields=("hashes",), name="ix_x_contact_lookups_hashes", fastupdate=False),
                    GinIndex(fields=("search_terms",), name="ix_x_contact_lookups_search"),
                ],
            },
        ),
        migrations.CreateModel(
            name="ContactWrite",
            fields=[
                ("id", models.BigAutoField(verbose_name="ID", primary_key=True, serialize=False, auto_created=True)),
                ("data_time", models.DateTimeField()),
                ("arrived_at", models.DateTimeField()),
                ("kind", models.TextField()),
                ("contacts", models.BinaryField()),
                ("field_ids", ArrayField(models.BigIntegerField(), default=list)),
                ("id_hash", models.BigIntegerField(null=True)),
                ("tenant", models.ForeignKey("exports.tenant", models.PROTECT, related_name="+", db_index=False)),
            ],
            options={
                "db_table": "contact_writes",
                "default_permissions": (),
                "indexes": [models.Index(fields=["tenant", "data_time"], name="ix_x_contact_writes_time")],
                "constraints": [
                    models.CheckConstraint(
                        condition=models.Q(kind__in=["values", "addition", "full", "deletion"]),
                        name="ck_contact_writes_kind",
                    )
                ],
            },
        ),
        # Lists
        migrations.CreateModel(
            name="IdentifierList",
            fields=[
                ("id", models.UUIDField(default=uuid.uuid4, editable=False, primary_key=True, serialize=False)),
                ("tenant", models.ForeignKey("exports.tenant", models.PROTECT, related_name="+", db_index=False)),
                ("name", models.CharField(max_length=100)),
                ("kind", models.TextField()),
                ("max_age_days", models.PositiveSmallIntegerField(null=True)),
                ("version", models.IntegerField(default=0)),
                ("size", models.BigIntegerField(default=0)),
                ("filled_at", models.DateTimeField(null=True)),
                ("has_unstandardized_entries", models.BooleanField(db_default=False)),
                ("has_broad_entries", models.BooleanField(db_default=False)),
            ],
            options={
                "db_table": "lists",
                "verbose_name": "list",
                "default_permissions": ("view", "change"),
                "constraints": [models.UniqueConstraint(fields=("tenant", "name"), name="uq_lists_name")],
            },
        ),
        migrations.CreateModel(
            name="ListEntry",
            fields=[
                (
                    "pk",
                    models.CompositePrimaryKey(
                        "list", "hash", blank=True, editable=False, primary_key=True, serialize=False
                    ),
                ),
                (
                    "list",
                    models.ForeignKey(
                        "exports.identifierlist",
                        models.DO_NOTHING,
                        related_name="+",
                        db_constraint=False,
                        db_index=False,
                    ),
                ),
                ("hash", models.BigIntegerField()),
                ("is_variant", models.BooleanField(db_default=False)),
                ("entry_hashes", ArrayField(models.BigIntegerField(), null=True)),
                ("import_id", models.UUIDField(null=True)),
                ("line", models.IntegerField(null=True)),
            ],
            options={
                "db_table": "list_entries",
                "default_permissions": (),
            },
        ),
        migrations.CreateModel(
            name="ListMatch",
            fields=[
                ("pk", models.CompositePrimaryKey("list", "contact", serialize=False)),
                ("list", unconstrained_foreign_key("exports.identifierlist")),
                ("contact", unconstrained_foreign_key("exports.contact")),
                ("address_hash", models.BigIntegerField(null=True)),
                ("building_hash", models.BigIntegerField(null=True)),
                ("closeness", models.TextField(choices=choices_of(CLOSENESSES), db_default="Exact")),
                ("hashes", ArrayField(models.BigIntegerField(), db_default=[])),
            ],
            options={"db_table": "list_matches", "default_permissions": ()},
        ),
        migrations.CreateModel(
            name="ListRelease",
            fields=[
                ("pk", models.CompositePrimaryKey("list", "contact", serialize=False)),
                ("hashes", ArrayField(models.BigIntegerField())),
                ("contact", unconstrained_foreign_key("exports.contact")),
                ("list", unconstrained_foreign_key("exports.identifierlist")),
                ("full_name_hash", models.BigIntegerField(null=True)),
            ],
            options={"db_table": "list_releases", "default_permissions": ()},
        ),
        # Imports, and the syncs that start them
        migrations.CreateModel(
            name="Sync",
            fields=[
                ("id", models.UUIDField(default=uuid.uuid4, editable=False, primary_key=True, serialize=False)),
                ("name", models.CharField(max_length=100)),
                ("engine", models.TextField()),
                ("host", models.CharField(max_length=253)),
                ("port", models.PositiveIntegerField()),
                ("database", models.CharField(max_length=128)),
                ("username", models.CharField(max_length=128)),
                ("ciphertext", models.BinaryField()),
                ("tls_mode", models.TextField()),
                ("ca_certificate", models.TextField(blank=True)),
                ("query", models.TextField()),
                ("mode", models.TextField()),
                ("cron_line", models.CharField(blank=True, max_length=100)),
                ("time_zone", models.TextField()),
                ("next_run_at", models.DateTimeField(null=True)),
                ("problem", models.TextField(db_default="", default="")),
                ("tenant", models.ForeignKey(on_delete=models.PROTECT, related_name="+", to="exports.tenant")),
                ("location", models.JSONField(db_default={}, default=dict)),
                ("pattern", models.TextField(db_default="", default="")),
                ("stale_after_hours", models.PositiveIntegerField(db_default=0, default=0)),
                ("target", models.TextField(db_default="contacts", default="contacts")),
                (
                    "target_list",
                    models.ForeignKey("exports.identifierlist", models.PROTECT, related_name="syncs", null=True),
                ),
                ("listed_at", models.DateTimeField(null=True)),
                ("is_running_list", models.BooleanField(db_default=False, default=False)),
            ],
            options={
                "db_table": "database_syncs",
                "default_permissions": (),
                "permissions": (("change_databasesync", "Can change sync"),),
            },
        ),
        migrations.CreateModel(
            name="SyncFile",
            fields=[
                ("id", models.BigAutoField(verbose_name="ID", primary_key=True, serialize=False, auto_created=True)),
                ("name", models.TextField(null=True)),
                ("version", models.TextField(default="")),
                ("digest", models.TextField(default="")),
                ("state", models.TextField(choices=FILE_STATES, default="pending")),
                ("data_time", models.DateTimeField()),
                ("time_source", models.TextField(choices=TIME_SOURCES)),
                ("listed_at", models.DateTimeField()),
                ("is_listed", models.BooleanField(default=True)),
                ("due_at", models.DateTimeField()),
                ("sync", models.ForeignKey("exports.sync", models.CASCADE, related_name="files", db_index=False)),
            ],
            options={
                "db_table": "sync_files",
                "default_permissions": (),
                "ordering": ("data_time", "id"),
                "indexes": [
                    models.Index(fields=["sync", "name"], name="ix_x_sync_files_name"),
                    models.Index(fields=["sync", "state", "data_time"], name="ix_x_sync_files_state"),
                ],
                "constraints": [
                    models.CheckConstraint(
                        condition=models.Q(state__in=[state for state, _ in FILE_STATES]), name="ck_sync_files_state"
                    ),
                    models.UniqueConstraint(
                        condition=models.Q(is_listed=True), fields=("sync", "name"), name="uq_sync_files_listed"
                    ),
                ],
            },
        ),
        migrations.CreateModel(
            name="ContactImport",
            fields=[
                ("id", models.UUIDField(default=uuid.uuid4, editable=False, primary_key=True, serialize=False)),
                ("source", models.TextField()),
                ("target", models.TextField(default="contacts")),
                ("name", models.TextField(default="")),
                ("mode", models.TextField(default="merge")),
                ("status", models.TextField(default="Queued")),
                ("settings", models.JSONField(default=dict)),
                ("request_digest", models.TextField(default="")),
                ("size", models.BigIntegerField(null=True)),
                ("sample", models.JSONField(default=list)),
                ("needs_review", models.BooleanField(default=False)),
                ("added", models.IntegerField(default=0)),
                ("changed", models.IntegerField(default=0)),
                ("unchanged", models.IntegerField(default=0)),
                ("deleted", models.IntegerField(default=0)),
                ("invalid", models.IntegerField(default=0)),
                ("skipped", models.IntegerField(default=0)),
                ("unreadable", models.IntegerField(default=0)),
                ("problems", models.JSONField(default=list)),
                ("notes", models.JSONField(default=list)),
                ("columns", models.JSONField(default=list)),
                ("risks", models.JSONField(default=list)),
                ("layout", models.TextField(default="")),
                ("ignored_columns", models.JSONField(default=list)),
                ("preview_digest", models.TextField(default="")),
                ("detail", models.TextField(default="")),
                ("attempt_id", models.UUIDField(null=True)),
                ("lease_expires_at", models.DateTimeField(null=True)),
                ("interruptions", models.SmallIntegerField(default=0)),
                ("is_long", models.BooleanField(default=False)),
                ("rows_read", models.IntegerField(default=0)),
                ("percent", models.SmallIntegerField(default=0)),
                ("created_by", models.TextField()),
                ("created_at", models.DateTimeField(db_default=NOW)),
                ("queued_at", models.DateTimeField(db_default=NOW)),
                ("started_at", models.DateTimeField(null=True)),
                ("confirmed_by", models.TextField(default="")),
                ("finished_at", models.DateTimeField(null=True)),
                ("is_dismissed", models.BooleanField(default=False)),
                (
                    "holds_exports",
                    models.GeneratedField(
                        expression=(
                            models.Q(source__in=("api", "command")) | models.Q(created_by__startswith="schedule:")
                        )
                        & (
                            models.Q(status="Failed", is_dismissed=False)
                            | models.Q(status__in=("Mapping", "Waiting"))
                            | (models.Q(status__in=("Queued", "Running")) & ~models.Q(risks=[]))
                        ),
                        output_field=models.BooleanField(),
                        db_persist=True,
                    ),
                ),
                (
                    "tenant",
                    models.ForeignKey(db_index=False, on_delete=models.PROTECT, related_name="+", to="exports.tenant"),
                ),
                ("sync", models.ForeignKey("exports.sync", models.SET_NULL, related_name="imports", null=True)),
                (
                    "target_list",
                    models.ForeignKey("exports.identifierlist", models.SET_NULL, related_name="imports", null=True),
                ),
                ("as_of", models.DateTimeField(null=True)),
                ("stalls_at", models.DateTimeField(null=True)),
                ("due_at", models.DateTimeField(db_default=NOW)),
                ("failing_since", models.DateTimeField(null=True)),
                ("kept_newer", models.IntegerField(db_default=0, default=0)),
                ("kept_numbers", ArrayField(models.BigIntegerField(), db_default=[], default=list)),
                ("file", models.ForeignKey("exports.syncfile", models.SET_NULL, related_name="imports", null=True)),
            ],
            options={
                "db_table": "contact_imports",
                "default_permissions": ("view", "add"),
                "indexes": [
                    models.Index(fields=["tenant", "created_at"], name="ix_x_contact_imports_tenant"),
                    models.Index(fields=["created_at"], name="ix_x_contact_imports_recent"),
                    models.Index(fields=["status", "is_dismissed"], name="ix_x_contact_imports_status"),
                    models.Index(
                        fields=["tenant"], condition=models.Q(holds_exports=True), name="ix_x_contact_imports_holding"
                    ),
                    models.Index(
                        fields=["stalls_at"],
                        condition=models.Q(stalls_at__isnull=False),
                        name="ix_x_contact_imports_stalls",
                    ),
                ],
                "constraints": [
                    models.CheckConstraint(
                        condition=models.Q(
                            mode__in=["merge", "full"],
                            source__in=["console", "api", "command", "sync", "field"],
                            status__in=[
                                "Mapping",
                                "Queued",
                                "Running",
                                "Waiting",
                                "Completed",
                                "Unchanged",
                                "Failed",
                                "Canceled",
                            ],
                            target__in=["contacts", "list", "objections"],
                        ),
                        name="ck_contact_imports_choices",
                    ),
                    models.CheckConstraint(
                        condition=(UNFINISHED_IMPORT & models.Q(finished_at=None, is_dismissed=False))
                        | (~UNFINISHED_IMPORT & models.Q(finished_at__isnull=False)),
                        name="ck_contact_imports_finished",
                    ),
                    models.CheckConstraint(
                        condition=~models.Q(status="Running") | models.Q(lease_expires_at__isnull=False),
                        name="ck_contact_imports_lease",
                    ),
                    models.CheckConstraint(
                        condition=models.Q(source="sync")
                        | (models.Q(file=None, sync=None) & ~models.Q(status="Unchanged")),
                        name="ck_contact_imports_sync",
                    ),
                ],
            },
        ),
        migrations.CreateModel(
            name="ContactImportChunk",
            fields=[
                (
                    "pk",
                    models.CompositePrimaryKey(
                        "contact_import", "index", blank=True, editable=False, primary_key=True, serialize=False
                    ),
                ),
                ("index", models.IntegerField()),
                ("data", models.BinaryField()),
                (
                    "contact_import",
                    models.ForeignKey(
                        db_index=False, on_delete=models.DO_NOTHING, related_name="+", to="exports.contactimport"
                    ),
                ),
            ],
            options={
                "db_table": "contact_import_chunks",
                "default_permissions": (),
            },
        ),
        # Compressing a file that is read once or twice would take longer than importing it.
        migrations.RunSQL("ALTER TABLE contact_import_chunks ALTER data SET STORAGE EXTERNAL"),
        # Privacy requests
        migrations.CreateModel(
            name="PrivacyRequest",
            fields=[
                ("id", models.UUIDField(default=uuid.uuid4, editable=False, primary_key=True, serialize=False)),
                ("tenant", models.ForeignKey("exports.tenant", models.PROTECT, related_name="+", db_index=False)),
                ("kind", models.TextField(choices=[("Objection", "Objection"), ("Erasure", "Erasure")])),
                ("reference", models.TextField(default="")),
                ("is_stale", models.BooleanField(db_default=False)),
                ("created_by", models.TextField()),
                ("created_at", models.DateTimeField(db_default=NOW)),
                ("process_at", models.DateTimeField(db_default=NOW, null=True)),
                ("problem", models.TextField(db_default="", default="")),
                ("planned_at", models.DateTimeField(null=True)),
                ("mentioned_in", ArrayField(models.UUIDField(), default=list)),
                ("dismissed_removals", ArrayField(models.UUIDField(), default=list)),
                ("erased_at", models.DateTimeField(null=True)),
                ("lifted_by", models.TextField(default="")),
                ("lifted_reason", models.TextField(default="")),
                ("lifted_at", models.DateTimeField(null=True)),
                ("received_on", models.DateField(db_default=Cast(NOW, models.DateField()))),
                ("import_id", models.UUIDField(null=True)),
                ("line", models.IntegerField(null=True)),
            ],
            options={
                "db_table": "privacy_requests",
                "default_permissions": ("add", "change", "view"),
                "indexes": [
                    models.Index(fields=["tenant", "created_at"], name="ix_x_privacy_requests_tenant"),
                    models.Index(
                        fields=["process_at"],
                        name="ix_x_privacy_requests_due",
                        condition=models.Q(process_at__isnull=False),
                    ),
                    models.Index(
                        fields=["tenant"], name="ix_x_privacy_requests_stale", condition=models.Q(is_stale=True)
                    ),
                ],
            },
        ),
        migrations.CreateModel(
            name="PrivacyIdentifier",
            fields=[
                ("pk", models.CompositePrimaryKey("hash", "request_id", "source", serialize=False)),
                ("hash", models.BigIntegerField()),
                ("request", models.ForeignKey("exports.privacyrequest", models.PROTECT, related_name="identifiers")),
                ("source", models.BigIntegerField()),
                ("kind", models.TextField(choices=choices_of(IDENTIFIER_KINDS))),
            ],
            options={"db_table": "privacy_identifiers", "default_permissions": ()},
        ),
        migrations.CreateModel(
            name="PrivacyLink",
            fields=[
                ("pk", models.CompositePrimaryKey("request_id", "contact_id", serialize=False)),
                (
                    "request",
                    models.ForeignKey("exports.privacyrequest", models.PROTECT, related_name="links", db_index=False),
                ),
                ("contact", unconstrained_foreign_key("exports.contact")),
                ("state", models.TextField(choices=choices_of(LINK_STATES))),
                ("first_revision", models.BigIntegerField()),
                ("last_revision", models.BigIntegerField(null=True)),
                ("excluded_at", models.DateTimeField(null=True)),
                ("confirmed_at", models.DateTimeField(null=True)),
                ("rejected_name", models.BigIntegerField(null=True)),
            ],
            options={
                "db_table": "privacy_links",
                "default_permissions": (),
                "indexes": [
                    models.Index(fields=["contact"], name="ix_x_privacy_links_contact"),
                    models.Index(
                        fields=["request"],
                        name="ix_x_privacy_links_undecided",
                        condition=models.Q(state__in=("Linked", "Possible", "Former", "Namesake")),
                    ),
                ],
            },
        ),
        migrations.CreateModel(
            name="PrivacyNotice",
            fields=[
                ("id", models.UUIDField(default=uuid.uuid4, editable=False, primary_key=True, serialize=False)),
                ("request", models.ForeignKey("exports.privacyrequest", models.PROTECT, related_name="notices")),
                ("destination", models.ForeignKey("exports.destination", models.PROTECT, related_name="+")),
                ("export_ids", ArrayField(models.UUIDField())),
                ("account", models.TextField(default="")),
                ("contact_ids", ArrayField(models.BigIntegerField(), db_default=[])),
                ("created_at", models.DateTimeField(db_default=NOW)),
                ("due_at", models.DateTimeField(db_default=NOW)),
                ("problem", models.TextField(default="")),
                ("sent_to", models.TextField(default="")),
                ("dismissed_by", models.TextField(default="")),
                ("dismissed_reason", models.TextField(default="")),
                ("closed_at", models.DateTimeField(null=True)),
            ],
            options={
                "db_table": "privacy_notices",
                "default_permissions": (),
                "indexes": [
                    models.Index(
                        fields=["due_at"], name="ix_x_privacy_notices_open", condition=models.Q(closed_at=None)
                    )
                ],
            },
        ),
        migrations.CreateModel(
            name="FormerIdentifiers",
            fields=[
                ("pk", models.CompositePrimaryKey("contact_id", "last_revision", serialize=False)),
                ("contact", unconstrained_foreign_key("exports.contact")),
                ("last_revision", models.BigIntegerField()),
                ("tenant", unconstrained_foreign_key("exports.tenant")),
                ("external_id", models.TextField(null=True)),
                ("originals", ArrayField(models.TextField(null=True))),
                ("normalized", ArrayField(models.TextField(null=True))),
                ("recorded_at", models.DateTimeField(db_default=NOW)),
            ],
            options={
                "db_table": "former_identifiers",
                "default_permissions": (),
                "indexes": [models.Index(fields=["tenant", "last_revision"], name="ix_x_former_identifiers")],
            },
        ),
        # The five protocol tables
        migrations.RunSQL(
            EXPORTS,
            state_operations=[
                migrations.CreateModel(
                    name="ExportJob",
                    fields=[
                        ("id", models.UUIDField(primary_key=True, serialize=False)),
                        ("tenant", unconstrained_foreign_key("exports.tenant")),
                        (
                            "status",
                            models.TextField(choices=choices_of(STATUSES)),
                        ),
                        ("version", models.IntegerField()),
                        ("destination", unconstrained_foreign_key("exports.destination")),
                        ("attempt_id", models.UUIDField(null=True)),
                        ("attempt_count", models.IntegerField(db_default=0)),
                        ("claimed_by", models.TextField(null=True)),
                        ("lease_expires_at", models.DateTimeField(null=True)),
                        ("stop_request_id", models.UUIDField(null=True)),
                        ("cancellation_request_id", models.UUIDField(null=True)),
                        ("expected_file_name", models.TextField(null=True)),
                        ("expected_file_bytes", models.BigIntegerField(null=True)),
                        ("expected_file_sha256", models.BinaryField(null=True)),
                        ("delivery_authorized_at", models.DateTimeField(null=True)),
                        ("woken_at", models.DateTimeField()),
                        ("failure_reason", models.TextField(null=True)),
                        ("delivery_key", models.TextField()),
                        ("replaces_job_id", models.UUIDField(null=True)),
                        ("created_by", models.TextField()),
                        ("replacement_reason", models.TextField(null=True)),
                        ("overwrite_agreement_ref", models.TextField(null=True)),
                        ("sweep_count", models.IntegerField(db_default=0)),
                        ("created_at", models.DateTimeField(db_default=NOW)),
                    ],
                    options={
                        "verbose_name": "export",
                        "db_table": "export_jobs",
                        "permissions": (
                            ("cancel_exportjob", "Can cancel an export"),
                            ("change_terms_exportjob", "Can move a queued export to another destination"),
                            ("replace_exportjob", "Can replace an export"),
                            ("replace_unsent_exportjob", "Can replace an export that is proved unsent"),
                            ("reconcile_exportjob", "Can reconcile an unknown outcome"),
                            ("correct_exportjob", "Can correct a recorded outcome"),
                            ("dismiss_exportjob", "Can dismiss a failed export"),
                            ("download_exportjob", "Can start a download export and download its file"),
                        ),
                        "default_permissions": ("add", "view"),
                    },
                ),
                migrations.CreateModel(
                    name="Delivery",
                    fields=[
                        (
                            "pk",
                            models.CompositePrimaryKey(
                                "tenant_id",
                                "delivery_key",
                                primary_key=True,
                                blank=True,
                                editable=False,
                                serialize=False,
                            ),
                        ),
                        ("tenant", unconstrained_foreign_key("exports.tenant")),
                        ("delivery_key", models.TextField()),
                        ("original_job", unconstrained_foreign_key("exports.exportjob")),
                    ],
                    options={
                        "verbose_name_plural": "deliveries",
                        "db_table": "deliveries",
                    },
                ),
            ],
        ),
        migrations.RunSQL(
            ATTEMPT_EVENTS,
            state_operations=[
                migrations.CreateModel(
                    name="ExportAttemptEvent",
                    fields=[
                        ("id", models.BigAutoField(primary_key=True, serialize=False)),
                        ("job", unconstrained_foreign_key("exports.exportjob")),
                        ("attempt_id", models.UUIDField()),
                        (
                            "kind",
                            models.TextField(choices=choices_of(EVENT_KINDS)),
                        ),
                        ("version", models.IntegerField(null=True)),
                        ("worker_id", models.TextField(null=True)),
                        ("observed_by", models.TextField(null=True)),
                        ("detail", models.TextField(null=True)),
                        ("recorded_at", models.DateTimeField()),
                        ("contract", unconstrained_foreign_key("exports.destinationcontract", null=True)),
                        ("outcome", models.TextField(null=True)),
                        ("explanation", models.TextField(null=True)),
                        ("evidence_ref", models.TextField(null=True)),
                        ("evidence_conclusion", models.TextField(null=True)),
                        ("justification", models.TextField(null=True)),
                        ("is_self_approved", models.BooleanField(db_default=False)),
                    ],
                    options={
                        "verbose_name": "attempt event",
                        "db_table": "export_attempt_events",
                    },
                ),
            ],
        ),
        migrations.RunSQL(
            CANCELLATION_REQUESTS,
            state_operations=[
                migrations.CreateModel(
                    name="CancellationRequest",
                    fields=[
                        (
                            "pk",
                            models.CompositePrimaryKey(
                                "tenant_id", "id", primary_key=True, blank=True, editable=False, serialize=False
                            ),
                        ),
                        ("tenant", unconstrained_foreign_key("exports.tenant")),
                        ("id", models.UUIDField()),
                        ("job", unconstrained_foreign_key("exports.exportjob")),
                        ("requested_by", models.TextField()),
                        ("reason", models.TextField(null=True)),
                        ("outcome", models.TextField()),
                        ("found_status", models.TextField()),
                        ("found_attempt_id", models.UUIDField(null=True)),
                        ("found_attempt_count", models.IntegerField()),
                        ("found_delivery_authorized_at", models.DateTimeField(null=True)),
                        ("recorded_at", models.DateTimeField(db_default=NOW)),
                    ],
                    options={
                        "verbose_name": "cancellation request",
                        "db_table": "cancellation_requests",
                    },
                ),
            ],
        ),
        migrations.RunSQL(
            OUTBOX,
            state_operations=[
                migrations.CreateModel(
                    name="OutboxMessage",
                    fields=[
                        ("message_id", models.UUIDField(primary_key=True, serialize=False)),
                        ("kind", models.TextField()),
                        ("job_id", models.UUIDField()),
                        ("tenant_id", models.UUIDField(db_default=uuid.UUID(int=0))),
                        ("created_at", models.DateTimeField()),
                        ("published_at", models.DateTimeField(null=True)),
                        ("destination_id", models.UUIDField(db_default=uuid.UUID(int=0))),
                    ],
                    options={
                        "verbose_name": "outbox message",
                        "db_table": "outbox",
                    },
                ),
            ],
        ),
        migrations.CreateModel(
            name="Selection",
            fields=[
                ("id", models.UUIDField(primary_key=True, serialize=False)),
                ("tenant", models.ForeignKey("exports.tenant", models.PROTECT, related_name="+")),
                ("rules", models.JSONField()),
                ("numbers", ArrayField(models.BigIntegerField(), null=True)),
                ("unknown_count", models.PositiveIntegerField()),
                ("erased_count", models.PositiveIntegerField(default=0)),
            ],
            options={"db_table": "selections", "default_permissions": ()},
        ),
        # History tables, written by the same statement as the change that they record
        migrations.CreateModel(
            name="CreationRequest",
            fields=[
                ("job_id", models.UUIDField(primary_key=True, serialize=False)),
                ("tenant", unconstrained_foreign_key("exports.tenant")),
                ("requested_by", models.TextField()),
                ("destination", unconstrained_foreign_key("exports.destination")),
                ("replaces_job_id", models.UUIDField(null=True)),
                ("selection", unconstrained_foreign_key("exports.selection", null=True)),
                ("not_before", models.DateTimeField(null=True)),
                ("name", models.TextField(db_default="")),
                ("column_values", models.JSONField(db_default={})),
                ("web_request_id", models.TextField(null=True)),
                ("recorded_at", models.DateTimeField(db_default=NOW)),
            ],
            options={
                "db_table": "creation_requests",
                "indexes": [
                    models.Index(
                        fields=("tenant", "recorded_at"), condition=~models.Q(name=""), name="ix_x_requests_named"
                    )
                ],
            },
        ),
        migrations.RunSQL(CREATION_REQUESTS),
        migrations.CreateModel(
            name="TermsChange",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("job", unconstrained_foreign_key("exports.exportjob")),
                ("version", models.IntegerField()),
                ("from_destination", unconstrained_foreign_key("exports.destination")),
                ("to_destination", unconstrained_foreign_key("exports.destination")),
                ("changed_by", models.TextField()),
                ("reason", models.TextField(null=True)),
                ("recorded_at", models.DateTimeField(db_default=NOW)),
            ],
            options={
                "db_table": "terms_changes",
                "constraints": [
                    models.UniqueConstraint(fields=("job", "version"), name="uq_terms_changes_job_version")
                ],
            },
        ),
        migrations.CreateModel(
            name="ExportRejection",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("job", unconstrained_foreign_key("exports.exportjob")),
                ("version", models.IntegerField()),
                ("reasons", models.JSONField()),
                ("recorded_at", models.DateTimeField(db_default=NOW)),
            ],
            options={
                "db_table": "export_rejections",
                "constraints": [
                    models.UniqueConstraint(fields=("job", "version"), name="uq_export_rejections_job_version")
                ],
            },
        ),
        migrations.RunSQL(EXPORT_REJECTIONS),
        migrations.CreateModel(
            name="FileName",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("destination_id", models.UUIDField()),
                ("job_id", models.UUIDField(null=True, unique=True)),
                ("location", models.TextField()),
                ("pattern", models.TextField()),
                ("name", models.TextField()),
                ("file_time", models.DateTimeField()),
                ("period", models.TextField()),
                ("number", models.IntegerField(null=True)),
                ("is_consumed", models.BooleanField(db_default=False)),
            ],
            options={
                "db_table": "file_names",
                "default_permissions": (),
                "indexes": [
                    models.Index(fields=["location", "pattern", "period", "number"], name="ix_x_file_names_series")
                ],
                "constraints": [
                    models.UniqueConstraint(fields=("destination_id", "period", "number"), name="uq_file_names_number"),
                    models.UniqueConstraint(
                        fields=("destination_id", "name"),
                        condition=models.Q(number__isnull=False),
                        name="uq_file_names_destination",
                    ),
                    models.UniqueConstraint(
                        fields=("location", "name"),
                        condition=models.Q(number__isnull=False),
                        name="uq_file_names_location",
                    ),
                ],
            },
        ),
        migrations.CreateModel(
            name="AuthorizedFile",
            fields=[
                ("attempt_id", models.UUIDField(primary_key=True, serialize=False)),
                ("job", unconstrained_foreign_key("exports.exportjob")),
                ("rows", models.BigIntegerField()),
                ("revision", models.BigIntegerField(db_default=0)),
                ("counts", models.JSONField(db_default={})),
            ],
            options={
                "db_table": "authorized_files",
            },
        ),
        migrations.CreateModel(
            name="ExportedContacts",
            fields=[
                (
                    "pk",
                    models.CompositePrimaryKey(
                        "part", "attempt_id", primary_key=True, blank=True, editable=False, serialize=False
                    ),
                ),
                ("part", models.IntegerField()),
                ("attempt_id", models.UUIDField()),
                ("members", models.BinaryField()),
            ],
            options={
                "db_table": "exported_contacts",
                "default_permissions": (),
                "indexes": [models.Index(fields=["attempt_id"], name="ix_x_exported_contacts_attempt")],
            },
        ),
        migrations.CreateModel(
            name="StoredFile",
            fields=[
                (
                    "job",
                    models.OneToOneField(
                        "exports.exportjob",
                        models.DO_NOTHING,
                        primary_key=True,
                        serialize=False,
                        db_constraint=False,
                        related_name="stored_file",
                    ),
                ),
                (
                    "tenant",
                    models.ForeignKey(
                        "exports.tenant", models.DO_NOTHING, related_name="+", db_constraint=False, db_index=False
                    ),
                ),
                ("ciphertext", models.BinaryField(null=True)),
                ("expires_at", models.DateTimeField()),
                ("deleted_at", models.DateTimeField(null=True)),
                ("deletion_cause", models.TextField(null=True)),
            ],
            options={
                "db_table": "stored_files",
                "default_permissions": (),
                "indexes": [
                    models.Index(fields=["expires_at"], condition=models.Q(deleted_at=None), name="ix_x_stored_files")
                ],
            },
        ),
        migrations.CreateModel(
            name="StoredFileChunk",
            fields=[
                (
                    "pk",
                    models.CompositePrimaryKey(
                        "file", "index", blank=True, editable=False, primary_key=True, serialize=False
                    ),
                ),
                ("file", models.ForeignKey("exports.storedfile", models.DO_NOTHING, related_name="+", db_index=False)),
                ("index", models.IntegerField()),
                ("data", models.BinaryField()),
            ],
            options={"db_table": "stored_file_chunks", "default_permissions": ()},
        ),
        # Ciphertext does not compress.
        migrations.RunSQL("ALTER TABLE stored_file_chunks ALTER data SET STORAGE EXTERNAL"),
        migrations.CreateModel(
            name="Download",
            fields=[
                ("id", models.UUIDField(primary_key=True, serialize=False)),
                ("file", models.ForeignKey("exports.storedfile", models.DO_NOTHING, related_name="downloads")),
                ("downloaded_by", models.TextField()),
                ("recorded_at", models.DateTimeField(db_default=NOW)),
                ("is_presumed", models.BooleanField(db_default=False)),
            ],
            options={"db_table": "downloads", "default_permissions": (), "ordering": ("recorded_at",)},
        ),
        migrations.CreateModel(
            name="ContactChange",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("tenant", unconstrained_foreign_key("exports.tenant")),
                ("last_revision", models.BigIntegerField()),
                ("is_deletion", models.BooleanField()),
                ("contact_ids", ArrayField(models.BigIntegerField())),
                ("recorded_at", models.DateTimeField(db_default=NOW)),
            ],
            options={
                "db_table": "contact_changes",
                "default_permissions": (),
                "indexes": [models.Index(fields=["tenant", "last_revision"], name="ix_x_contact_changes")],
            },
        ),
        migrations.CreateModel(
            name="DeltaFile",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("attempt_id", models.UUIDField(unique=True)),
                ("job_id", models.UUIDField()),
                ("destination", models.ForeignKey("exports.destination", models.PROTECT, related_name="+")),
                ("is_rejected", models.BooleanField(db_default=False)),
                ("needs_resend", models.BooleanField(db_default=False)),
                ("is_discarded", models.BooleanField(db_default=False)),
                ("is_compacted", models.BooleanField(db_default=False)),
            ],
            options={"db_table": "delta_files", "default_permissions": ()},
        ),
        migrations.CreateModel(
            name="DeltaRow",
            fields=[
                (
                    "pk",
                    models.CompositePrimaryKey(
                        "file_id", "position", primary_key=True, blank=True, editable=False, serialize=False
                    ),
                ),
                ("file_id", models.BigIntegerField()),
                ("position", models.BigIntegerField()),
                ("contact_id", models.BigIntegerField()),
                ("key_hash", models.BigIntegerField()),
                ("row_hash", models.BigIntegerField(null=True)),
                ("is_addition", models.BooleanField()),
                ("key", models.TextField(db_collation="C")),
            ],
            options={
                "db_table": "delta_rows",
                "default_permissions": (),
                "indexes": [
                    models.Index(fields=["key_hash"], name="ix_x_delta_rows_key"),
                    models.Index(fields=["contact_id"], name="ix_x_delta_rows_contact"),
                ],
            },
        ),
        # Operational state
        migrations.CreateModel(
            name="Hold",
            fields=[
                ("id", models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False, serialize=False)),
                ("tenant", models.ForeignKey("exports.tenant", models.PROTECT, blank=True, null=True)),
                ("destination", models.ForeignKey("exports.destination", models.PROTECT, blank=True, null=True)),
                ("job_id", models.UUIDField(blank=True, null=True)),
                ("version", models.IntegerField(blank=True, null=True)),
                (
                    "cause",
                    models.TextField(
                        default="Paused",
                        choices=choices_of(HOLD_CAUSES),
                    ),
                ),
                ("reason", models.TextField()),
                (
                    "has_new_identity",
                    models.BooleanField(db_column="has_new_host_key", db_default=False, default=False, editable=False),
                ),
                ("findings", models.JSONField(db_default=[], default=list, editable=False)),
                ("created_by", models.TextField()),
                ("created_at", models.DateTimeField(db_default=NOW)),
                ("until", models.DateTimeField(blank=True, null=True)),
                ("retry_at", models.DateTimeField(blank=True, editable=False, null=True)),
                ("ended_at", models.DateTimeField(blank=True, null=True)),
                ("ended_by", models.TextField(blank=True, null=True)),
                ("ended_reason", models.TextField(blank=True, null=True)),
                ("released_at", models.DateTimeField(blank=True, null=True)),
                ("manual_reason", models.TextField(db_default="", default="", editable=False)),
                ("is_outage", models.BooleanField(db_default=False, default=False, editable=False)),
            ],
            options={
                "db_table": "holds",
                "permissions": (("release_guard", "Can release an export held by a safety check"),),
                "indexes": [
                    models.Index(
                        condition=models.Q(("ended_at", None)),
                        fields=["destination", "tenant", "job_id"],
                        name="ix_x_holds_open",
                    ),
                    models.Index(
                        condition=models.Q(("released_at", None)), fields=["created_at"], name="ix_x_holds_unreleased"
                    ),
                    models.Index(
                        condition=models.Q(("job_id__isnull", False)),
                        fields=["job_id", "version"],
                        name="ix_x_holds_job",
                    ),
                ],
                "constraints": [
                    models.UniqueConstraint(
                        condition=models.Q(
                            ("cause__in", ["Full", "NewerData", "Refused", "Unreachable"]), ("ended_at", None)
                        ),
                        fields=("destination", "cause"),
                        name="uq_holds_automatic",
                    )
                ],
            },
        ),
        migrations.RunSQL(HOLDS),
        migrations.CreateModel(
            name="AttemptProgress",
            fields=[
                ("attempt_id", models.UUIDField(primary_key=True, serialize=False)),
                ("job", unconstrained_foreign_key("exports.exportjob")),
                ("phase", models.TextField()),
                ("rows_done", models.BigIntegerField(null=True)),
                ("bytes_done", models.BigIntegerField(null=True)),
                ("bytes_total", models.BigIntegerField(null=True)),
                ("phase_seconds", models.FloatField(default=0.0)),
                ("updated_at", models.DateTimeField(db_default=NOW)),
            ],
            options={
                "db_table": "attempt_progress",
            },
        ),
        migrations.RunSQL(ATTEMPT_PROGRESS),
        migrations.CreateModel(
            name="DatabaseIdentity",
            fields=[
                ("installation_id", models.UUIDField(primary_key=True, serialize=False)),
                ("system_identifier", models.BigIntegerField(null=True)),
                ("timeline", models.BigIntegerField(null=True)),
                ("table_oid", models.BigIntegerField()),
                ("checked_at", models.DateTimeField()),
            ],
            options={
                "db_table": "database_identity",
                "default_permissions": (),
            },
        ),
        migrations.CreateModel(
            name="DatabaseRewind",
            fields=[
                (
                    "hold",
                    models.OneToOneField(
                        on_delete=models.PROTECT, primary_key=True, related_name="+", serialize=False, to="exports.hold"
                    ),
                ),
                ("signals", models.JSONField()),
                ("lost_from", models.DateTimeField()),
                ("detected_at", models.DateTimeField()),
            ],
            options={
                "db_table": "database_rewinds",
                "default_permissions": (),
            },
        ),
        migrations.CreateModel(
            name="RewindRelease",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("released_by", models.TextField()),
                ("released_at", models.DateTimeField(db_default=ClockTimestamp())),
                (
                    "job",
                    models.ForeignKey(
                        db_constraint=False,
                        db_index=False,
                        on_delete=models.DO_NOTHING,
                        related_name="+",
                        to="exports.exportjob",
                    ),
                ),
                (
                    "rewind",
                    models.ForeignKey(
                        db_index=False, on_delete=models.PROTECT, related_name="releases", to="exports.databaserewind"
                    ),
                ),
            ],
            options={
                "db_table": "rewind_releases",
                "default_permissions": (),
                "constraints": [models.UniqueConstraint(fields=("rewind", "job"), name="uq_rewind_releases_job")],
            },
        ),
        migrations.CreateModel(
            name="RewindScan",
            fields=[
                ("id", models.UUIDField(default=uuid.uuid4, editable=False, primary_key=True, serialize=False)),
                ("started_at", models.DateTimeField(null=True)),
                ("finished_at", models.DateTimeField(null=True)),
                ("files", models.JSONField(default=list)),
                ("error", models.TextField(default="")),
                (
                    "destination",
                    models.ForeignKey(on_delete=models.PROTECT, related_name="+", to="exports.destination"),
                ),
                (
                    "rewind",
                    models.ForeignKey(
                        db_index=False, on_delete=models.PROTECT, related_name="scans", to="exports.databaserewind"
                    ),
                ),
            ],
            options={
                "db_table": "rewind_scans",
                "default_permissions": (),
                "constraints": [
                    models.UniqueConstraint(fields=("rewind", "destination"), name="uq_rewind_scans_destination")
                ],
            },
        ),
        migrations.CreateModel(
            name="ProcessHeartbeat",
            fields=[
                ("process_id", models.TextField(primary_key=True, serialize=False)),
                ("role", models.TextField()),
                ("started_at", models.DateTimeField(db_default=NOW)),
                ("seen_at", models.DateTimeField(db_default=NOW)),
                ("problem", models.TextField(db_default="", default="")),
                ("label", models.TextField(db_default="")),
            ],
            options={
                "db_table": "process_heartbeats",
            },
        ),
        migrations.CreateModel(
            name="BackgroundJob",
            fields=[
                ("name", models.TextField(primary_key=True, serialize=False)),
                (
                    "role",
                    models.TextField(db_default=models.Func(template="CURRENT_USER", output_field=models.TextField())),
                ),
                ("running_in", models.TextField(null=True)),
                ("started_at", models.DateTimeField(null=True)),
                ("succeeded_at", models.DateTimeField(null=True)),
                ("problem", models.TextField(db_default="")),
                ("last_action", models.TextField(db_default="")),
                ("acted_at", models.DateTimeField(null=True)),
            ],
            options={
                "db_table": "background_jobs",
            },
        ),
        # Dismissals and bulk actions
        migrations.CreateModel(
            name="ExportProblem",
            fields=[
                (
                    "job",
                    models.OneToOneField(
                        "exports.exportjob",
                        models.DO_NOTHING,
                        primary_key=True,
                        serialize=False,
                        db_constraint=False,
                        related_name="+",
                    ),
                ),
                ("status", models.TextField()),
                ("attempt_count", models.IntegerField()),
                ("error_type", models.TextField()),
            ],
            options={"db_table": "export_problems", "default_permissions": ()},
        ),
        migrations.CreateModel(
            name="Dismissal",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("job", unconstrained_foreign_key("exports.exportjob")),
                ("is_undone", models.BooleanField(default=False)),
                ("reason", models.TextField()),
                ("recorded_by", models.TextField()),
                ("recorded_at", models.DateTimeField(db_default=NOW)),
            ],
            options={
                "db_table": "dismissals",
                "default_permissions": (),
                "indexes": [models.Index(fields=["job", "-id"], name="ix_x_dismissals_job")],
            },
        ),
        migrations.CreateModel(
            name="AuditEntry",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("tenant", unconstrained_foreign_key("exports.tenant", null=True)),
                ("actor", models.TextField()),
                ("action", models.TextField()),
                ("target_key", models.TextField()),
                ("target_name", models.TextField()),
                ("detail", models.TextField()),
                ("recorded_at", models.DateTimeField(db_default=NOW)),
            ],
            options={
                "db_table": "audit_entries",
                "default_permissions": ("view",),
                "indexes": [
                    models.Index(fields=["recorded_at"], name="ix_x_audit_entries_time"),
                    models.Index(fields=["target_key"], name="ix_x_audit_entries_target"),
                ],
            },
        ),
        migrations.RunSQL(AUDIT_LOG),
        migrations.CreateModel(
            name="BulkAction",
            fields=[
                ("id", models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False, serialize=False)),
                ("kind", models.TextField()),
                ("user", models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, related_name="+")),
                ("requested_by", models.TextField()),
                ("chosen_by", models.JSONField(null=True)),
                ("reason", models.TextField(default="")),
                ("created_at", models.DateTimeField(db_default=NOW)),
                ("confirmed_at", models.DateTimeField(null=True)),
                ("finished_at", models.DateTimeField(null=True)),
                ("lease_expires_at", models.DateTimeField(null=True)),
            ],
            options={
                "db_table": "bulk_actions",
                "default_permissions": (),
                "indexes": [
                    models.Index(
                        condition=models.Q(("confirmed_at__isnull", False), ("finished_at", None)),
                        fields=["confirmed_at"],
                        name="ix_x_bulk_actions_unfinished",
                    )
                ],
            },
        ),
        migrations.CreateModel(
            name="BulkActionItem",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("action", models.ForeignKey("exports.bulkaction", models.CASCADE, related_name="items")),
                ("job", unconstrained_foreign_key("exports.exportjob")),
                ("proposal", models.JSONField(default=dict)),
                ("outcome", models.TextField(null=True)),
            ],
            options={
                "db_table": "bulk_action_items",
                "default_permissions": (),
                "constraints": [models.UniqueConstraint(fields=("action", "job"), name="uq_bulk_action_items_job")],
            },
        ),
        # Schedules
        migrations.CreateModel(
            name="Schedule",
            fields=[
                ("id", models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False, serialize=False)),
                ("destination", models.ForeignKey("exports.destination", models.PROTECT, related_name="schedules")),
                ("selection", unconstrained_foreign_key("exports.selection", null=True)),
                ("name", models.TextField(default="")),
                ("column_values", models.JSONField(default=dict)),
                ("cron_line", models.TextField()),
                ("time_zone", models.TextField()),
                ("window_hours", models.PositiveIntegerField(default=12)),
                ("problem", models.TextField(db_default="", default="")),
                ("waits", models.BooleanField(default=False)),
                ("next_run_at", models.DateTimeField(null=True, db_index=True)),
            ],
            options={
                "db_table": "schedules",
            },
        ),
        migrations.CreateModel(
            name="ScheduleRun",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                (
                    "schedule",
                    models.ForeignKey("exports.schedule", models.PROTECT, related_name="runs", db_index=False),
                ),
                ("due_at", models.DateTimeField()),
                ("outcome", models.TextField()),
                ("job", unconstrained_foreign_key("exports.exportjob", null=True)),
                ("recorded_at", models.DateTimeField(db_default=NOW)),
            ],
            options={
                "db_table": "schedule_runs",
                "default_permissions": (),
                "constraints": [models.UniqueConstraint(fields=("schedule", "due_at"), name="uq_schedule_runs_due")],
            },
        ),
        # Notifications
        migrations.CreateModel(
            name="FeedEvent",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("tenant", unconstrained_foreign_key("exports.tenant")),
                ("destination", unconstrained_foreign_key("exports.destination", null=True)),
                ("job_id", models.UUIDField(null=True)),
                ("kind", models.TextField()),
                ("detail", models.TextField(null=True)),
                ("recorded_at", models.DateTimeField(db_default=NOW)),
                ("number", models.BigIntegerField(null=True, unique=True)),
            ],
            options={
                "db_table": "feed_events",
                "default_permissions": (),
                "indexes": [
                    models.Index(fields=["tenant", "number"], name="ix_x_feed_events_tenant"),
                    models.Index(condition=models.Q(("number", None)), fields=["id"], name="ix_x_feed_events_new"),
                    models.Index(fields=["job_id"], name="ix_x_feed_events_job"),
                ],
                "constraints": [
                    models.UniqueConstraint(
                        condition=models.Q(("kind", "export.Waiting")),
                        fields=("job_id",),
                        name="uq_feed_events_waiting",
                    )
                ],
            },
        ),
        migrations.CreateModel(
            name="Subscription",
            fields=[
                ("id", models.BigAutoField(verbose_name="ID", primary_key=True, serialize=False, auto_created=True)),
                ("tenant", models.ForeignKey("exports.tenant", models.PROTECT, related_name="+")),
                (
                    "destination",
                    models.ForeignKey("exports.destination", models.PROTECT, blank=True, null=True, related_name="+"),
                ),
                ("kinds", models.JSONField("events", default=list)),
                ("channel", models.TextField("send by", default="mail")),
                ("user", models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, null=True, related_name="+")),
                ("url", models.TextField("address", blank=True)),
                ("interval_seconds", models.PositiveIntegerField("messages, at most", default=3600)),
                ("is_active", models.BooleanField("enabled", default=True)),
                ("unsubscribe_key", models.UUIDField(default=uuid.uuid4, editable=False, unique=True)),
                ("cursor", models.BigIntegerField(default=0, editable=False)),
                ("newest", models.BigIntegerField(default=0, editable=False)),
                ("due_at", models.DateTimeField(db_default=NOW, editable=False)),
                ("lease_expires_at", models.DateTimeField(editable=False, null=True)),
                ("failing_since", models.DateTimeField(editable=False, null=True)),
                ("recent_attempts", models.JSONField(default=list, editable=False)),
                ("is_default", models.BooleanField(db_default=False, default=False, editable=False)),
            ],
            options={
                "verbose_name": "notification",
                "db_table": "subscriptions",
                "default_permissions": (),
                "constraints": [
                    models.CheckConstraint(
                        condition=models.Q(channel="mail", user__isnull=False, url="")
                        | models.Q(user=None) & ~models.Q(channel="mail") & ~models.Q(url=""),
                        name="ck_subscriptions_receiver",
                    ),
                    models.UniqueConstraint(
                        condition=models.Q(is_default=True), fields=("tenant", "user"), name="uq_subscriptions_default"
                    ),
                ],
            },
        ),
        migrations.CreateModel(
            name="RefusedEvent",
            fields=[
                ("id", models.BigAutoField(verbose_name="ID", primary_key=True, serialize=False, auto_created=True)),
                ("subscription", models.ForeignKey("exports.subscription", models.PROTECT, related_name="refused")),
                ("event", models.ForeignKey("exports.feedevent", models.PROTECT, related_name="+")),
                ("since", models.DateTimeField()),
                ("due_at", models.DateTimeField(null=True)),
                ("problem", models.TextField(default="")),
            ],
            options={
                "db_table": "refused_events",
                "default_permissions": (),
                "constraints": [models.UniqueConstraint(fields=("subscription", "event"), name="uq_refused_events")],
            },
        ),
        migrations.CreateModel(
            name="SubscriptionSecret",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("subscription", models.ForeignKey("exports.subscription", models.PROTECT, related_name="secrets")),
                ("ciphertext", models.BinaryField()),
                ("created_at", models.DateTimeField(db_default=NOW)),
                ("ends_at", models.DateTimeField(null=True)),
            ],
            options={
                "db_table": "subscription_secrets",
                "default_permissions": (),
            },
        ),
        # The functions, triggers and row security policies that enforce the protocol (invariants I2, I5, I10).
        # They are in alphabetical order, so one function may call another that does not exist yet.
        migrations.RunSQL("SET LOCAL check_function_bodies = off"),
        migrations.RunSQL(FUNCTIONS),
        migrations.RunSQL(LATE_EVIDENCE),
        migrations.RunSQL(IDENTITY),
        migrations.RunSQL(FILE_NAMES),
        migrations.RunSQL(HEARTBEATS),
        migrations.RunSQL(BACKGROUND_JOBS),
    ]
    operations = [CreateSchema(steps)]
