"""The inputs and the wording of a selection's "not sent recently" and "at most N rows"."""

from typing import Final
from uuid import UUID

from django import forms
from django.db.models import Q

from exports.admin.base.formats import counted
from exports.admin.base.rows import sort_fields
from exports.admin.contract_text import describe_preference
from exports.contacts.field_types import TYPES
from exports.files.campaign_terms import MAX_DAYS, MAX_PARTNERS, MAX_ROWS, NotSentRecently, RowLimit
from exports.files.conditions import Fields
from exports.files.selections import get_limit, get_not_sent_recently
from exports.models import Destination, Selection

CAMPAIGN_INPUTS: Final = ("sent_to", "sent_days", "max_rows", "limit_by")
_LOWEST: Final = "-"
"""The prefix of a choice that prefers a field's lowest values. No key starts with it."""


def describe_not_sent_recently(term: NotSentRecently) -> str:
    names = Destination.objects.filter(id__in=term.partners).order_by("name").values_list("name", flat=True)
    return f"Not sent to {' or '.join(names)} in the last {counted(term.days, 'day')}"


def describe_limit(limit: RowLimit, fields: Fields) -> str:
    return f"At most {counted(limit.rows, 'row')}, {_describe_choice(limit.prefer, fields, lowest=limit.lowest)}"


def _describe_choice(key: str, fields: Fields, *, lowest: bool = False) -> str:
    return f"with {describe_preference(key, fields, lowest=lowest)}" if key else "at random"


def make_campaign_inputs(tenant_id: UUID, fields: Fields, previous: Selection | None) -> dict[str, forms.Field]:
    """Return the inputs that `read_not_sent_recently()` and `read_limit()` read, filled in from `previous`."""
    term = get_not_sent_recently(previous) if previous else None
    limit = get_limit(previous) if previous else None
    ticked = term.partners if term else ()
    # A partner or a field that can no longer be chosen must fail validation, not disappear.
    is_offered = Q(archived_at=None, active_contract__isnull=False, active_contract__key_field=None) | Q(id__in=ticked)
    partners = Destination.objects.filter(is_offered, tenant_id=tenant_id).order_by("name")

    choices = {"": _describe_choice("", fields)}
    for key, field in sort_fields(fields):
        if TYPES[field.type].superlatives:
            choices[key] = _describe_choice(key, fields)
            choices[_LOWEST + key] = _describe_choice(key, fields, lowest=True)
    chosen = ""
    if limit:
        chosen = _LOWEST + limit.prefer if limit.lowest else limit.prefer
        choices.setdefault(chosen, f"{limit.prefer} (missing)")

    return {
        "sent_to": forms.ModelMultipleChoiceField(
            partners,
            label="Leave out whoever these partners got",
            widget=forms.CheckboxSelectMultiple,
            initial=list(ticked),
            required=False,
        ),
        "sent_days": forms.IntegerField(
            label="Period to look back",
            help_text="In days before today. Under “One row per”, one member who was sent leaves out the whole group.",
            min_value=1,
            max_value=MAX_DAYS,
            initial=term.days if term else None,
            required=False,
        ),
        "max_rows": forms.IntegerField(
            label="Rows at most", min_value=1, max_value=MAX_ROWS, initial=limit.rows if limit else None, required=False
        ),
        "limit_by": forms.ChoiceField(label="chosen", choices=choices, initial=chosen, required=False),
    }


def read_not_sent_recently(form: forms.Form) -> NotSentRecently | None:
    """Return the term, or None. Half of it is an error of the form, because ignoring that would send too many."""
    partners = [partner.id for partner in form.cleaned_data["sent_to"]]
    days = form.cleaned_data["sent_days"]
    if len(partners) > MAX_PARTNERS:
        form.add_error("sent_to", f"Tick at most {MAX_PARTNERS} partners.")
    elif partners and days:
        return NotSentRecently(partners=tuple(partners), days=days)
    elif partners:
        form.add_error("sent_days", "Enter the number of days to look back, or untick the partners.")
    elif days:
        form.add_error("sent_to", "Tick the partners whose recent files count, or remove the period.")
    return None


def read_limit(form: forms.Form) -> RowLimit | None:
    rows, chosen = form.cleaned_data["max_rows"], form.cleaned_data["limit_by"]
    if rows:
        return RowLimit(rows=rows, prefer=chosen.removeprefix(_LOWEST), lowest=chosen.startswith(_LOWEST))
    if chosen:
        form.add_error("max_rows", "Enter the most rows that the file may have, or select “at random” for no limit.")
    return None
