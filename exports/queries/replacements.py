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


def is_proven_unsent(original_ids: Collection[UUID]) -> bool:
    """Return True if the given exports and their replacements are proven to have published no files.

    The status `Failed` is not proof. A user may have set it without evidence, or later evidence may
    contradict it.

    Return False if any of the exports was created before a database rewind, such as a restore from
    backup. The rewind may have erased the record of a replacement.
    """
    rewound_at = DatabaseRewind.objects.aggregate(latest=Max("detected_at"))["latest"]
    if rewound_at and ExportJob.objects.filter(any_of("id", original_ids), created_at__lt=rewound_at).exists():
        return False
    same_keys = Q(any_of("id", original_ids)) | Q(any_of("replaces_job_id", original_ids))
    authorized = ExportJob.objects.filter(same_keys, delivery_authorized_at__isnull=False)
    if authorized.exclude(status=Status.FAILED).exists():
        return False
    return all(map(_proves_unsent, load_cases(list(authorized)).values()))


def _proves_unsent(case: Case | None) -> bool:
    return case is not None and evaluate(case, Evaluator.ATTEMPT).conclusion in _UNSENT
