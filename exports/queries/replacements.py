"""Checks whether an export can be replaced without the risk of a duplicate delivery (invariant I8).

A replacement is safe if the delivery evidence proves that the original export's file was never delivered.
"""

from collections.abc import Collection
from typing import Final
from uuid import UUID

from django.db.models import Max, Q

from exports.delivery.facts import Case
from exports.delivery.proof_rules import Conclusion, Evaluator, evaluate
from exports.models import DatabaseRewind, ExportJob
from exports.queries.delivery_case import load_cases
from exports.queries.exports import any_of
from exports.states import Status

_UNSENT: Final = {Conclusion.NOT_DELIVERED, Conclusion.FINAL_NAME_OCCUPIED}


def find_proven_unsent(original_ids: Collection[UUID]) -> set[UUID]:
    """Return those of the given exports that are proven to have published no file, as are their replacements.

    The status `Failed` is not proof. A user may have set it without evidence, or later evidence may
    contradict it.
    """
    unsent = set(original_ids)

    # A rewind, such as a restore from backup, may have erased the record of a replacement.
    if rewound_at := DatabaseRewind.objects.aggregate(latest=Max("detected_at"))["latest"]:
        older = ExportJob.objects.filter(any_of("id", original_ids), created_at__lt=rewound_at)
        unsent -= set(older.values_list("id", flat=True))

    same_keys = Q(any_of("id", original_ids)) | Q(any_of("replaces_job_id", original_ids))
    authorized = ExportJob.objects.filter(same_keys, delivery_authorized_at__isnull=False)
    cases = load_cases([job for job in authorized if job.status == Status.FAILED])
    for job in authorized:
        if not _proves_unsent(cases.get(job.id)):
            unsent.discard(job.original_id)
    return unsent


def _proves_unsent(case: Case | None) -> bool:
    return case is not None and evaluate(case, Evaluator.ATTEMPT).conclusion in _UNSENT
