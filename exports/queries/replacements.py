"""Checks whether an export can be replaced without the risk of a duplicate delivery (invariant I8).

A replacement is safe if the delivery evidence proves that the original export's file was never delivered.
"""

from collections.abc import Collection
from typing import Final
from uuid import UUID

from django.db.models import Max

from exports.delivery.facts import Case
from exports.delivery.proof_rules import Conclusion, Evaluator, evaluate
from exports.models import DatabaseRewind, ExportJob, RewindScan
from exports.queries.delivery_case import load_case, load_cases
from exports.queries.exports import any_of
from exports.states import Status

_UNSENT: Final = {Conclusion.NOT_DELIVERED, Conclusion.FINAL_NAME_OCCUPIED}


def find_proven_unsent(original_ids: Collection[UUID]) -> set[UUID]:
    """Return those of the given exports that are proven to have published no file, as are their replacements.

    The status `Failed` is not proof. A user may have set it without evidence, or later evidence may
    contradict it.
    """
    unsent = set(original_ids) - find_rewound(original_ids)

    authorized = ExportJob.objects.authorized_for_keys(original_ids)
    cases = load_cases([job for job in authorized if job.status == Status.FAILED])
    for job in authorized:
        if not _proves_unsent(cases.get(job.id)):
            unsent.discard(job.original_id)
    return unsent


def is_proven_unsent(job: ExportJob) -> bool:
    """Like `find_proven_unsent()`, but for one undelivered or stopping export, without its replacements."""
    if find_rewound([job.original_id]):
        return False
    return job.delivery_authorized_at is None or _proves_unsent(load_case(job))


def find_rewound(original_ids: Collection[UUID]) -> set[UUID]:
    """Return those of the given exports of which a rewind, such as a restore, may have lost a delivery."""
    rewound_at = DatabaseRewind.objects.aggregate(latest=Max("detected_at"))["latest"]
    if rewound_at is None:
        return set()

    jobs = ExportJob.objects.filter(any_of("id", original_ids))
    scans = RewindScan.objects.filter(destination_id__in=jobs.values("destination_id"))
    rewound = set()
    for job in jobs:
        own_scans = [scan for scan in scans if scan.destination_id == job.destination_id]
        # A newer export has a file at the partner if it is a client's retry of a request that was lost.
        if job.created_at < rewound_at or any(scan.find_file(job.delivery_key) for scan in own_scans):
            rewound.add(job.id)
    return rewound


def _proves_unsent(case: Case | None) -> bool:
    return case is not None and evaluate(case, Evaluator.ATTEMPT).conclusion in _UNSENT
