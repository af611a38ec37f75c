"""Settles a column that a feed has ignored although it may leave people out."""

from exports.choices import FieldType
from exports.contacts.fields import ContactDataError, add_field, find_free_label, get_fields, mark_opt_out
from exports.import_settings import AUTOMATIC, OptOutAnswer
from exports.imports.mapping.headers import make_label, match_headers
from exports.imports.mapping.new_fields import with_new_fields
from exports.models import AuditEntry, ContactField, Feed


def answer_for_feed(feed: Feed, column: str, answer: OptOutAnswer, actor: str) -> None:
    """Save an answer to one of a feed's open questions. Call this under `lock_fields()`.

    Raises:
        ContactDataError: The column's field is marked with the other value, or there is no room for a new one.
    """
    key = ""
    if answer.value:
        field = _find_field(feed, column)
        if field.opt_out_value not in {"", answer.value}:
            raise ContactDataError(f"The column “{column}” belongs to the field “{field}”: {field.opt_out_label}.")
        mark_opt_out(field, answer.value, [*field.opt_out_purposes, *answer.purposes])
        AuditEntry.objects.record(actor, "Changed field", field, field.opt_out_label)
        key = field.key
    feed.settings = feed.settings.replace(columns=feed.settings.columns | {column: key})
    feed.open_questions = [question for question in feed.open_questions if question.column != column]
    feed.save(update_fields=["settings", "open_questions"])


def _find_field(feed: Feed, column: str) -> ContactField:
    """Return the yes/no field of a column's name, which another feed may have brought, or else add one."""
    fields = get_fields(feed.tenant_id)
    free = {
        key: field for key, field in fields.items() if field.type == FieldType.BOOLEAN and key not in feed.filled_keys
    }
    if key := match_headers([column], free, {}).get(column):
        return free[key]
    key = with_new_fields(AUTOMATIC, {column: FieldType.BOOLEAN}, fields).columns[column]
    label = find_free_label(make_label(column, key), fields.values())
    return add_field(feed.tenant_id, key, label, FieldType.BOOLEAN)
