"""Checks whether someone in a stored file has opted out since it was built (invariant I11)."""

from collections.abc import Iterator
from typing import Final

from psycopg import sql

from exports.contacts.conditions import FilterEntry, list_field_keys
from exports.contacts.fields import get_fields
from exports.contracts.versions import read_contract
from exports.errors import SelectionError
from exports.files.conditions import compose_entry
from exports.files.contact_set import IS_MEMBER
from exports.files.counts import BuildCounts
from exports.files.opt_outs import compose_is_opted_out, list_opt_out_conditions, makes_stop_file, selects_opt_outs
from exports.files.selections import list_valid_conditions
from exports.files.source import ALL_CONTACTS, CONTACTS_BY_NUMBER, FLAG_DIGEST, ContactQuery
from exports.models import AuthorizedFile, CreationRequest, ExportAttemptEvent, ExportJob
from exports.sql import execute
from exports.states import EventKind

_OF_MEMBERS: Final = sql.SQL("""
SELECT {aggregate} FROM exports_file_contacts({attempt}, '{{}}', '') file, {source} contact
WHERE contact.tenant_id = {tenant} AND contact.external_id IS NOT NULL AND ({test}) AND {is_member}""")
_IS_IN_FILE: Final = IS_MEMBER.format(parts=sql.SQL("file.parts"), members=sql.SQL("file.members"))
# The log of changes is kept far longer than a stored file.
_CHANGED: Final = sql.SQL("""
SELECT DISTINCT unnest(contact_ids) FROM contact_changes WHERE tenant_id = {} AND last_revision >= {}""")


def has_new_opt_outs(job: ExportJob) -> bool:
    """Return whether an authorized file has a contact whose opt-out a new build would obey, or pass on in a column.

    The file's own contract version and selection count, with today's marks. A stop file never has one.
    """
    query = _load_query(job)
    if query is None or job.attempt_id is None:
        return False
    file = AuthorizedFile.objects.get(attempt_id=job.attempt_id)
    counts = BuildCounts.model_validate(file.counts)
    changed = CONTACTS_BY_NUMBER.format(_CHANGED.format(job.tenant_id, file.revision))

    applied = list_opt_out_conditions(query.contract, query.fields, query.conditions)
    if tests := list(_list_tests(query, [*query.contract.filters, *query.conditions, *applied])):
        # An unchanged contact still passes whatever the build has tested.
        has_new_mark = not list_field_keys(applied) <= {step.field for step in counts.exclusions}
        if _has_member(job, ALL_CONTACTS if has_new_mark else changed, sql.SQL(" OR ").join(tests)):
            return True

    # These files have people who had opted out before. The digest tells a new opt-out from another change of theirs.
    for field in query.obeyed_fields:
        is_flagged = compose_is_opted_out(field)
        if _has_member(job, changed, is_flagged):
            digest = _aggregate_members(job, FLAG_DIGEST.format(is_flagged), ALL_CONTACTS, sql.SQL("true"))
            if digest != counts.flag_digests.get(field.key):
                return True
    return False


def _load_query(job: ExportJob) -> ContactQuery | None:
    """Return the terms and conditions of a file, or None if no marked field can concern it."""
    fields = get_fields(job.tenant_id)
    if job.attempt_id is None or not any(field.opt_out_value for field in fields.values()):
        return None
    claims = ExportAttemptEvent.objects.filter(job_id=job.id, attempt_id=job.attempt_id, kind=EventKind.CLAIMED)
    contract = read_contract(claims.values_list("contract_id", flat=True).first())
    if contract is None or makes_stop_file(contract.filters, fields, is_stop_file=contract.is_stop_file):
        return None

    requests = CreationRequest.objects.select_related("selection").defer("selection__numbers")
    request = requests.filter(job_id=job.id).first()
    selection = request.selection if request else None
    conditions = list_valid_conditions(selection)
    if selection and makes_stop_file(conditions, fields, is_stop_file=selection.is_stop_file):
        return None
    return ContactQuery(job.tenant_id, contract, fields, conditions)


def _list_tests(query: ContactQuery, entries: list[FilterEntry]) -> Iterator[sql.Composable]:
    """Yield predicates for the contacts that fail one of `entries`, and have an opt-out in a field that it tests."""
    for entry in entries:
        keys = list_field_keys([entry])
        marked = [field for key, field in query.fields.items() if key in keys and field.opt_out_value]
        if not marked or selects_opt_outs([entry], query.fields):
            continue
        passes: sql.Composable
        try:
            passes = compose_entry(entry, query.fields, query.contract.time_zone)
        except SelectionError:  # A group names a list or a field that is gone, so only the opt-out is known.
            passes = sql.SQL("false")
        for field in marked:
            yield sql.SQL("({} AND {} IS NOT TRUE)").format(compose_is_opted_out(field), passes)


def _has_member(job: ExportJob, source: sql.Composable, test: sql.Composable) -> bool:
    return bool(_aggregate_members(job, sql.SQL("count(*)"), source, test))


def _aggregate_members(
    job: ExportJob, aggregate: sql.Composable, source: sql.Composable, test: sql.Composable
) -> object:
    query = _OF_MEMBERS.format(
        aggregate=aggregate,
        attempt=job.attempt_id,
        source=source,
        tenant=job.tenant_id,
        test=test,
        is_member=_IS_IN_FILE,
    )
    ((result,),) = execute(query.as_string(), prepare=False)
    return result
