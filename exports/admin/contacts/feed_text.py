"""What the console says about a feed."""

from typing import NamedTuple

from django import forms

from exports.actor_names import ActorKind
from exports.admin.contacts.forms import ParseForm
from exports.contacts.fields import get_fields
from exports.imports.targets.identifier_rows import label_part
from exports.models import ContactField, Feed, ImportTarget
from exports.models.feeds import COMMAND_LINE
from exports.queries.evidence_text import format_actor


class ColumnUse(NamedTuple):
    name: str
    use: str
    is_ignored: bool = False


def describe_senders(feed: Feed) -> str:
    if feed.sync_id:
        return "A sync"
    names = ["Uploads"] if feed.upload_mode else []
    for sender in feed.senders:
        if sender == COMMAND_LINE:
            names.append("Command line")
        elif ActorKind.SCHEDULE.matches(sender):
            names.append("A deleted sync")
        else:
            names.append(format_actor(sender))
    return ", ".join(names)


def label_field(field: ContactField) -> str:
    return f"{field.label} ({field.opt_out_label})" if field.opt_out_value else field.label


def list_columns(feed: Feed) -> list[ColumnUse]:
    fields = get_fields(feed.tenant_id)
    columns = []
    for name in feed.header:
        key = feed.settings.columns.get(name)
        uses = ["The ID"] if name == feed.settings.id_column else []
        if key:
            uses.append(label_field(fields[key]) if feed.target == ImportTarget.CONTACTS else label_part(key))
        columns.append(ColumnUse(name, ", ".join(uses) or "Ignored", is_ignored=not uses))
    return columns


def list_formats(feed: Feed) -> list[tuple[str, str]]:
    """Return the label and the value of each format that a feed has."""
    formats = []
    for name, field in ParseForm().fields.items():
        value = getattr(feed.settings, name)
        if value and isinstance(field, forms.ChoiceField):
            formats.append((str(field.label), dict(field.widget.choices).get(value, value)))
    if feed.settings.null_marker:
        formats.append(("Read as empty", feed.settings.null_marker))
    if feed.settings.only:
        formats.append(("Takes only the rows whose", str(feed.settings.only)))
    return formats
