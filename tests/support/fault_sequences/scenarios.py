"""The contracts and partners for which sequences of faults are enumerated."""

from typing import Any, NamedTuple

from exports.contracts.contract import Contract
from tests.support.constants import UNUSED_HOST_KEY
from tests.support.fault_sequences.partner import FOLDER, Habit


class Scenario(NamedTuple):
    contract: Contract
    habit: Habit


_SFTP = {"host": "partner.example", "user": "acme", "host_keys": [UNUSED_HOST_KEY], "folder": FOLDER}
_TERMS: dict[str, dict[str, Any]] = {
    "rename": _SFTP,
    "direct": _SFTP | {"publishing": "direct"},
    "s3": {"kind": "s3", "bucket": "inbox", "bucket_owner": "1" * 12},
    "control": {"control_files": [{"suffix": ".fin"}]},
    "controls": {"control_files": [{"suffix": ".sha256", "content": "checksum"}, {"suffix": ".fin"}]},
    "pickup": {"immediate_pickup": True},
    "response": {"accepted_is_delivered": True},
    "read": {"may_read": True},
    "hidden": {"existence_check": "not_allowed", "accepted_is_delivered": True},
    "blind": {"is_write_only": True},
    "overwrite": {"file_name": "people.csv", "if_name_taken": "overwrite", "overwrite_agreement": "T-1"},
    "ok": {"acknowledgment_name": "{name}.ok", "acknowledgment_completes": True},
    "removal": {"acknowledgment_name": "{name}", "acknowledged_by": "disappears", "acknowledgment_completes": True},
    "rejection": {"rejection_name": "{name}.rej"},
}

NAMES = (
    "rename-keeps",
    "rename-collects",
    "rename-read-pickup-collects",
    "rename-read-overwrite-keeps",
    "rename-control-awaits",
    "rename-control-pickup-collects",
    "rename-control-hidden-keeps",
    "direct-keeps",
    "direct-response-collects",
    "direct-read-overwrite-keeps",
    "direct-control-read-response-awaits",
    "direct-control-response-pickup-collects",
    "direct-controls-keeps",
    "s3-keeps",
    "s3-collects",
    "s3-overwrite-keeps",
    "s3-control-keeps",
    "s3-controls-blind-collects",
    "rename-control-ok-collects",
    "rename-overwrite-removal-later",
    "rename-rejection-collects",
    "direct-ok-later",
    "direct-control-ok-collects",
    "direct-overwrite-removal-later",
    "s3-control-ok-collects",
)
"""Each name lists keys of `_TERMS`, and ends with the partner's habit."""


def build_scenario(name: str) -> Scenario:
    *keys, habit = name.split("-")
    terms: dict[str, Any] = {"columns": ["email"], "file_name": "{key}.csv", "deadline_seconds": 16}
    for key in keys:
        terms |= _TERMS[key]
    return Scenario(Contract.from_flat(terms), Habit(habit))
