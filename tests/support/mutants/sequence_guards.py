"""Checks for the guards that depend on contracts and reserved names, which the interleaving model does not have.

Each check returns whether the database behaved correctly.
"""

import uuid
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from exports.files.names import reserve_name
from exports.models import ExportJob, FileName
from exports.states import Authorization, Claim
from tests.support import decisions, stages
from tests.support.factories import ContractFactory
from tests.support.people import replacement_of
from tests.support.recovery import requeue
from tests.support.routing import run_as
from tests.support.stages import Place, a_place

FIXED, KEYED, NUMBERED = "people.csv", "contacts-{key}.csv", "c_{n}.csv"


def activate(place: Place, **changes: Any) -> Place:
    contract = place.contract.model_copy(update=changes)
    version = ContractFactory.create(destination=place.destination, version=2, terms=contract.model_dump(mode="json"))
    place.destination.active_contract = version
    place.destination.save()
    return replace(place, contract_id=version.id, contract=contract)


def reserve(place: Place) -> ExportJob:
    job = stages.running(place)
    run_as("worker", reserve_name, job, stages.attempt_of(job), place.contract, job.created_at)
    return job


def sequential_attempt_runs_alone() -> bool:
    place = a_place(file_name=FIXED)
    stages.delivering(place)
    place = activate(place, file_name=KEYED)
    return ExportJob.objects.db_manager("worker").claim(**stages.a_claim(stages.queued(place), place)) is Claim.FULL


def contract_change_restarts_only_sequential_attempts() -> bool:
    results = []
    for old, new in ((FIXED, KEYED), (KEYED, FIXED), (KEYED, KEYED)):
        job = stages.running(place := a_place(file_name=old))
        activate(place, file_name=new)
        results.append(stages.authorize(job, place))
    return results == [Authorization.CONTRACT_CHANGED, Authorization.CONTRACT_CHANGED, Authorization.AUTHORIZED]


def contract_change_restarts_replacement() -> bool:
    job = replacement_of(decisions.unknown(place := a_place()))
    attempt_id = stages.claim(job, place)
    activate(place, folder="/new")
    return stages.authorize(job, place, attempt_id=attempt_id) is Authorization.CONTRACT_CHANGED


def replacement_cannot_change_name() -> bool:
    job = replacement_of(decisions.unknown(place := a_place()))
    place = activate(place, file_name="new-{key}.csv")
    return stages.authorize(job, place, attempt_id=stages.claim(job, place)) is Authorization.NAME_NOT_RESERVED


def name_of_another_export_is_refused() -> bool:
    reserve(place := a_place(file_name=NUMBERED, user=uuid.uuid4().hex))
    return stages.authorize(reserve(place), place) is Authorization.NAME_NOT_RESERVED


def authorization_consumes_only_its_name() -> bool:
    places = [a_place(file_name=NUMBERED, user=uuid.uuid4().hex) for _ in range(3)]
    authorized, renamed, waiting = map(reserve, places)
    stages.authorize(authorized, places[0])
    stages.expire(renamed)
    requeue(renamed)
    keyed = activate(places[1], file_name=KEYED)
    stages.authorize(renamed, keyed, attempt_id=stages.claim(renamed, keyed))
    consumed = FileName.objects.filter(job_id__in=[authorized.id, renamed.id, waiting.id], is_consumed=True)
    return [name.job_id for name in consumed] == [authorized.id]


STATEMENT_GUARDS: dict[str, Callable[[], bool]] = {
    "claim without NOT exports_running_in_sequence(%(destination_id)s::uuid)": sequential_attempt_runs_alone,
    "authorize_delivery without exports_contract_changed(id, attempt_id, replaces_job_id)": (
        contract_change_restarts_only_sequential_attempts
    ),
    "authorize_delivery without NOT exports_may_use_name(id, attempt_id, replaces_job_id, %(final_name)s::text)": (
        name_of_another_export_is_refused
    ),
    "authorize_delivery without n.job_id = authorized.id": authorization_consumes_only_its_name,
    "authorize_delivery without n.name = %(final_name)s::text": authorization_consumes_only_its_name,
}
"""Each mutant of a statement, and the check that must detect it."""

FUNCTION_GUARDS: list[tuple[str, str, str, Callable[[], bool]]] = [
    ("exports_running_in_sequence", "'Delivering'", "'Running'", sequential_attempt_runs_alone),
    ("exports_contract_changed", "original IS NOT NULL", "false", contract_change_restarts_replacement),
    ("exports_contract_changed", "claimed.terms", "NULL", contract_change_restarts_only_sequential_attempts),
    ("exports_contract_changed", "active.terms", "NULL", contract_change_restarts_only_sequential_attempts),
    ("exports_may_use_name", "final_name = first_name", "true", replacement_cannot_change_name),
    ("exports_may_use_name", "n.job_id = job", "true", name_of_another_export_is_refused),
    ("exports_may_use_name", "n.name = final_name", "true", name_of_another_export_is_refused),
]
"""A database function, a part of it, what replaces that part, and the check that must detect the change."""
