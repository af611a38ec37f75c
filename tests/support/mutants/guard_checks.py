"""Functions that test the SQL conditions for contracts, file name reservations, start times and outdated files.

The interleaving tests do not cover these conditions. Each function returns whether the database behaved
correctly.
"""

import uuid
from collections.abc import Callable
from datetime import timedelta
from typing import Any

from django.db import InternalError, connections, transaction
from django.utils import timezone

from exports.choices import HoldCause
from exports.files.names import reserve_name
from exports.models import Destination, ExportJob, FileName, Hold
from exports.states import Authorization, Claim
from tests.support import transitions
from tests.support.contracts import change_terms
from tests.support.database.parameters import claim_parameters
from tests.support.factories import ContractFactory, DestinationFactory, ExportFactory
from tests.support.mutants import outdated_files
from tests.support.queries import get_attempt_id, get_terms
from tests.support.recovery import requeue
from tests.support.roles import run_as

FIXED = "people.csv"
KEYED = "contacts-{key}.csv"
NUMBERED = "c_{n}.csv"


def activate(destination: Destination, **changes: Any) -> Destination:
    contract = change_terms(get_terms(destination), **changes)
    version = ContractFactory.create(destination=destination, version=2, terms=contract.model_dump(mode="json"))
    destination.active_contract = version
    destination.save()
    return destination


def reserve(destination: Destination) -> ExportJob:
    job = ExportFactory.create(destination=destination, running=True)
    run_as("worker", reserve_name, job, get_attempt_id(job), get_terms(destination), job.created_at)
    return job


def sequential_attempt_runs_alone() -> bool:
    destination = DestinationFactory.create(approved=True, terms={"file_name": FIXED})
    ExportFactory.create(destination=destination, delivering=True)
    destination = activate(destination, file_name=KEYED)
    return (
        ExportJob.objects.db_manager("worker").claim(
            **claim_parameters(ExportFactory.create(destination=destination), destination)
        )
        is Claim.FULL
    )


def contract_change_restarts_only_sequential_attempts() -> bool:
    results = []
    for old, new in ((FIXED, KEYED), (KEYED, FIXED), (KEYED, KEYED)):
        destination = DestinationFactory.create(approved=True, terms={"file_name": old})
        job = ExportFactory.create(
            destination=destination,
            running=True,
        )
        activate(destination, file_name=new)
        results.append(transitions.authorize(job, destination))
    return results == [Authorization.CONTRACT_CHANGED, Authorization.CONTRACT_CHANGED, Authorization.AUTHORIZED]


def contract_change_restarts_replacement() -> bool:
    destination = DestinationFactory.create(approved=True)
    job = ExportFactory.create(original=ExportFactory.create(destination=destination, unknown=True))
    attempt_id = transitions.claim(job, destination)
    activate(destination, folder="/new")
    return transitions.authorize(job, destination, attempt_id=attempt_id) is Authorization.CONTRACT_CHANGED


def replacement_cannot_change_name() -> bool:
    destination = DestinationFactory.create(approved=True)
    job = ExportFactory.create(original=ExportFactory.create(destination=destination, unknown=True))
    destination = activate(destination, file_name="new-{key}.csv")
    return (
        transitions.authorize(job, destination, attempt_id=transitions.claim(job, destination))
        is Authorization.NAME_NOT_RESERVED
    )


def name_of_another_export_is_refused() -> bool:
    destination = DestinationFactory.create(approved=True, terms={"file_name": NUMBERED, "user": uuid.uuid4().hex})
    reserve(destination)
    return transitions.authorize(reserve(destination), destination) is Authorization.NAME_NOT_RESERVED


def authorization_consumes_only_its_name() -> bool:
    destinations = [
        DestinationFactory.create(approved=True, terms={"file_name": NUMBERED, "user": uuid.uuid4().hex})
        for _ in range(3)
    ]
    authorized, renamed, waiting = map(reserve, destinations)
    transitions.authorize(authorized, destinations[0])
    transitions.expire_lease(renamed)
    requeue(renamed)
    keyed = activate(destinations[1], file_name=KEYED)
    transitions.authorize(renamed, keyed, attempt_id=transitions.claim(renamed, keyed))
    consumed = FileName.objects.filter(job_id__in=[authorized.id, renamed.id, waiting.id], is_consumed=True)
    return [name.job_id for name in consumed] == [authorized.id]


def is_created_with_delay(**options: Any) -> bool:
    job = ExportFactory.create(**options)
    return Hold.objects.filter(job_id=job.id, cause=HoldCause.DELAYED).exists()


def export_is_delayed_only_by_window_or_future_start() -> bool:
    return (
        is_created_with_delay(window_seconds=60)
        and is_created_with_delay(not_before=timezone.now() + timedelta(hours=1))
        and not is_created_with_delay(not_before=timezone.now() - timedelta(hours=1))
    )


def replacement_is_delayed_only_by_window() -> bool:
    return is_created_with_delay(replacement=True, window_seconds=60) and not is_created_with_delay(replacement=True)


def is_moved_with_delay(window_seconds: int) -> bool:
    job = ExportFactory.create()
    ExportJob.objects.db_manager("api").change_terms(
        tenant_id=job.tenant_id,
        job_id=job.id,
        destination_id=DestinationFactory.create(tenant=job.tenant).id,
        expected_version=job.version,
        changed_by="user:ann",
        reason=None,
        window_seconds=window_seconds,
    )
    return Hold.objects.filter(job_id=job.id, cause=HoldCause.DELAYED).exists()


def moved_export_is_delayed_only_by_window() -> bool:
    return is_moved_with_delay(60) and not is_moved_with_delay(0)


def claim_is_refused_under_repeatable_read() -> bool:
    destination = DestinationFactory.create(approved=True)
    arguments = claim_parameters(ExportFactory.create(destination=destination), destination)
    try:
        with transaction.atomic(using="worker"), connections["worker"].cursor() as cursor:
            cursor.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ")
            ExportJob.objects.db_manager("worker").claim(**arguments)
    except InternalError:
        return True
    return False


STATEMENT_GUARDS: dict[str, Callable[[], bool]] = {
    "create_export without %(window_seconds)s::int > 0": export_is_delayed_only_by_window_or_future_start,
    "create_export without %(not_before)s::timestamptz > clock_timestamp()": (
        export_is_delayed_only_by_window_or_future_start
    ),
    "create_export without its row in holds": export_is_delayed_only_by_window_or_future_start,
    "create_replacement without %(window_seconds)s::int > 0": replacement_is_delayed_only_by_window,
    "create_replacement without its row in holds": replacement_is_delayed_only_by_window,
    "change_terms without %(window_seconds)s::int > 0": moved_export_is_delayed_only_by_window,
    "change_terms without its row in holds": moved_export_is_delayed_only_by_window,
    "claim without NOT exports_running_in_sequence(%(destination_id)s::uuid)": sequential_attempt_runs_alone,
    "authorize_delivery without exports_contract_changed(id, attempt_id, replaces_job_id)": (
        contract_change_restarts_only_sequential_attempts
    ),
    "authorize_delivery without NOT exports_may_use_name(id, attempt_id, replaces_job_id, %(final_name)s::text)": (
        name_of_another_export_is_refused
    ),
    "authorize_delivery without n.job_id = authorized.id": authorization_consumes_only_its_name,
    "authorize_delivery without n.name = %(final_name)s::text": authorization_consumes_only_its_name,
    **outdated_files.STATEMENT_GUARDS,
}
"""Maps each deliberately broken SQL statement to the check that must detect the defect."""

FUNCTION_GUARDS: list[tuple[str, str, str, Callable[[], bool]]] = [
    ("export_jobs_transition", "<> 'read committed'", "IS NULL", claim_is_refused_under_repeatable_read),
    ("exports_running_in_sequence", "'Delivering'", "'Running'", sequential_attempt_runs_alone),
    ("exports_contract_changed", "original IS NOT NULL", "false", contract_change_restarts_replacement),
    ("exports_contract_changed", "claimed.is_sequential", "false", contract_change_restarts_only_sequential_attempts),
    ("exports_contract_changed", "active.is_sequential", "false", contract_change_restarts_only_sequential_attempts),
    ("exports_may_use_name", "final_name = first_name", "true", replacement_cannot_change_name),
    ("exports_may_use_name", "n.job_id = job", "true", name_of_another_export_is_refused),
    ("exports_may_use_name", "n.name = final_name", "true", name_of_another_export_is_refused),
    *outdated_files.FUNCTION_GUARDS,
]
"""Deliberate defects to insert into database functions.

Each entry is (function name, original SQL fragment, faulty replacement, check). The check must detect
the defect.
"""
