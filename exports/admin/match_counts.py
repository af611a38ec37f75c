"""Decides whether a user may see the number of contacts that match a selection.

A count can reveal personal data to a user who lacks permission to view contacts. For example, the
number of contacts that match "email is X and birthday is before 1980" reveals whether that person was
born before 1980. Hiding small counts would not help, because the difference between two large counts
reveals the same information.

For a user without that permission, these rules are checked in order:

- If the selection has no ID list and uses only the approved contract's conditions, the count is shown but
  not logged.
- If an unapproved condition can identify a person, for example by name or email address, or is combined
  with an ID list, the count is hidden.
- Otherwise, the count is shown and recorded in the audit log. Each user may see only a limited number
  of these counts per day.
"""

import json
from collections.abc import Sequence
from datetime import timedelta
from typing import Final

from django.contrib.auth.models import User
from django.utils import timezone
from django.utils.translation import gettext as _

from exports.access import actor_name
from exports.admin.keyed_hashes import make_keyed_hash
from exports.contacts.conditions import Condition, Entry, walk
from exports.contacts.fields import EXTERNAL_ID
from exports.contracts.contract import Contract
from exports.files.conditions import Fields, get_field
from exports.files.source import ContactQuery
from exports.models import AuditEntry
from exports.states import FieldRole, FieldType

MAX_SELECTIONS_PER_DAY: Final = 100

_IDENTIFYING_ROLES: Final = frozenset({FieldRole.GIVEN_NAME, FieldRole.FAMILY_NAME, FieldRole.STREET})
_IDENTIFYING_TYPES: Final = frozenset({FieldType.EMAIL, FieldType.PHONE})


def authorize_count(user: User, query: ContactQuery, approved: Contract | None) -> str:
    """Decide whether a user may see the number of contacts that match a query.

    Record the count in the audit log if the rules in the module docstring require it.

    Args:
        user: The user who would see the count.
        query: The selection to count.
        approved: The partner's active contract. A count is always allowed if the query uses only this
            contract's conditions and has no ID list.

    Returns:
        A message that explains why the count is withheld, or an empty string if it may be shown.

    Raises:
        SelectionError: A condition names an unknown field.
    """
    conditions = [*query.contract.filters, *query.conditions]
    unapproved = list(walk(each for each in conditions if approved is None or each not in approved.filters))
    has_id_list = query.numbers is not None
    if user.has_perm("exports.view_contact") or not (unapproved or has_id_list):
        return ""
    if any(has_id_list or _is_identifying(each, query.fields) for each in unapproved):
        return _("Not counted: conditions on individual people need the permission to view contacts.")

    fingerprint = _fingerprint(query, conditions)
    since = timezone.now() - timedelta(days=1)
    recent = AuditEntry.objects.about(user).filter(counted_selection__isnull=False, recorded_at__gt=since)
    if recent.filter(counted_selection=fingerprint).exists():
        return ""
    if recent.count() >= MAX_SELECTIONS_PER_DAY:
        return _("Not counted: more than {} selections a day need the permission to view contacts.").format(
            MAX_SELECTIONS_PER_DAY
        )
    detail = _describe(query, conditions, fingerprint)
    AuditEntry.objects.record(
        actor_name(user), "Counted contacts", user, detail, tenant_id=query.tenant_id, counted_selection=fingerprint
    )
    return ""


def _is_identifying(condition: Condition, fields: Fields) -> bool:
    field = get_field(condition.field, fields)
    return bool(condition.values) and (
        field.key == EXTERNAL_ID or field.role in _IDENTIFYING_ROLES or field.type in _IDENTIFYING_TYPES
    )


def _fingerprint(query: ContactQuery, conditions: Sequence[Entry]) -> str:
    """Return a keyed hash that identifies a contact selection without revealing its filter values."""
    selection = json.dumps([str(query.tenant_id), [each.model_dump(mode="json") for each in conditions], query.numbers])
    return make_keyed_hash(__name__, selection).hex()[:12]


def _describe(query: ContactQuery, conditions: Sequence[Entry], fingerprint: str) -> str:
    """Describe a selection for the audit log, using its fingerprint and the names of the filtered fields."""
    criteria = [each.field for each in walk(conditions)]
    if query.numbers is not None:
        criteria.append(f"an ID list of length {len(query.numbers)}")
    return f"By {', '.join(criteria)} (selection {fingerprint})."
