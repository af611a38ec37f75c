"""Derives the columns of a contract version from its terms.

SQL reads these columns, never the JSON of the terms. Each rule is therefore written once, in Python, and the JSON can
change its shape without a migration. Changing how a column is derived needs a migration for the stored versions.
"""

from typing import Any

from exports.contracts import name_patterns
from exports.contracts.contract import Contract


def derive_columns(contract: Contract) -> dict[str, Any]:
    """Return the values of `DestinationContract` that follow from the contract, including `terms`."""
    key = contract.columns[contract.key_index] if contract.only_changes else None
    responds = contract.acknowledgment_name or contract.rejection_name
    return {
        "terms": contract.model_dump(mode="json"),
        "account": contract.account_name,
        "location": contract.location,
        "place": contract.place,
        "credential_id": contract.credential_id,
        "is_sequential": contract.is_sequential,
        "has_reusable_name": contract.has_reusable_name,
        "has_numbered_name": name_patterns.is_numbered(contract.file_name),
        "is_encrypted": bool(contract.pgp_keys),
        "cell_fields": [list(column.field_keys) for column in contract.columns],
        "key_field": key.field if key else None,
        "key_format": f"{key.format} {key.value}".strip() if key else None,
        "sends_removals": contract.only_changes and not contract.omit_removals,
        "response_hours": contract.acknowledgment_hours if responds else None,
        "may_reject": bool(contract.rejection_name),
        "acknowledgment_completes": contract.acknowledgment_completes,
        "keep_days": contract.keep_days,
    }
