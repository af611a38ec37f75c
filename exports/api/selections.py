"""Serializers for one-off selections. A selection limits a single export to a subset of the contacts."""

from typing import Any

import pydantic
from drf_spectacular.utils import PolymorphicProxySerializer, extend_schema_field
from rest_framework import serializers

from exports.api.strict import LongListField, StrictSerializer
from exports.choices import Operator
from exports.contacts.conditions import (
    HOUSEHOLD,
    MAX_CONDITIONS,
    MAX_VALUES,
    POSTAL_ADDRESS,
    Condition,
    ConditionGroup,
    FilterEntry,
    OneRowPer,
    is_group,
    walk,
)
from exports.contracts.contract import list_problems
from exports.files.campaign_terms import MAX_DAYS, MAX_PARTNERS, MAX_ROWS, NotSentRecently, RowLimit
from exports.files.selections import MAX_LISTED_CONTACTS


def _parse[Model: pydantic.BaseModel](model: type[Model], attrs: dict[str, Any]) -> Model:
    try:
        return model.model_validate(attrs)
    except pydantic.ValidationError as error:
        messages = []
        for field_messages in list_problems(error).values():
            messages += field_messages
        raise serializers.ValidationError(messages) from error


class ConditionSerializer(StrictSerializer):
    """A condition that a contact must meet to be exported.

    If the contact has an invalid value in the tested field, the condition is not met.
    """

    field = serializers.CharField(
        help_text="The key of a contact field, or `external_id`. For `on_list` and `not_on_list`, a colon and the "
        "list's kind, such as `:phone`."
    )
    operator = serializers.ChoiceField([operator.value for operator in Operator])
    values = LongListField(
        child=serializers.CharField(),
        required=False,
        max_length=MAX_VALUES,
        help_text="None for `empty` and `not_empty`, one or more for `one_of`, `none_of` and the `has_` operators, "
        "otherwise exactly one: a value, or the name of a list.",
    )
    include_empty = serializers.BooleanField(required=False, help_text="Also match contacts without a value.")

    def validate(self, attrs: dict[str, Any]) -> Condition:
        """Return `attrs` as a `Condition`. Raise ValidationError if the values are invalid for the operator."""
        return _parse(Condition, attrs)


class GroupSerializer(StrictSerializer):
    """Conditions of which a contact must meet at least one. Groups do not nest."""

    any_of = serializers.ListField(child=ConditionSerializer(), min_length=1, max_length=MAX_CONDITIONS)

    def validate(self, attrs: dict[str, Any]) -> ConditionGroup:
        return ConditionGroup(**attrs)


@extend_schema_field(PolymorphicProxySerializer("ConditionOrGroup", [ConditionSerializer, GroupSerializer], None))
class EntryField(serializers.Field[FilterEntry, Any, Any, Any]):
    def to_internal_value(self, data: Any) -> FilterEntry:
        serializer = GroupSerializer() if is_group(data) else ConditionSerializer()
        entry: FilterEntry = serializer.run_validation(data)
        return entry


class OneRowPerSerializer(StrictSerializer):
    """Sends only one of the contacts that share a postal address or a value."""

    field = serializers.CharField(
        max_length=200,
        help_text=f"A field's key, `{POSTAL_ADDRESS}`, or `{HOUSEHOLD}` for the same address and family name.",
    )
    prefer = serializers.CharField(
        required=False,
        max_length=200,
        help_text="A number or date field whose greatest value wins. Then the contact added first wins.",
    )

    def validate(self, attrs: dict[str, Any]) -> OneRowPer:
        return _parse(OneRowPer, attrs)


class NotSentRecentlySerializer(StrictSerializer):
    """Leaves out whoever these destinations got recently. Under `one_row_per`, that leaves out their whole group."""

    partners = serializers.ListField(
        child=serializers.UUIDField(), min_length=1, max_length=MAX_PARTNERS, help_text="The IDs of destinations."
    )
    days = serializers.IntegerField(
        min_value=1, max_value=MAX_DAYS, help_text="How many calendar days before that of the file also count."
    )

    def validate(self, attrs: dict[str, Any]) -> NotSentRecently:
        return _parse(NotSentRecently, attrs)


class RowLimitSerializer(StrictSerializer):
    """Sends at most this many rows, chosen after every other step."""

    rows = serializers.IntegerField(min_value=1, max_value=MAX_ROWS)
    prefer = serializers.CharField(
        required=False,
        allow_blank=True,
        max_length=200,
        help_text="A number or date field whose greatest values are sent. Without one, the rows are a random sample.",
    )
    lowest = serializers.BooleanField(required=False, help_text="Prefer the lowest numbers or the earliest dates.")

    def validate(self, attrs: dict[str, Any]) -> RowLimit:
        return _parse(RowLimit, attrs)


class SelectionBody(StrictSerializer):
    """The criteria that restrict an export to certain contacts.

    A contact is sent only if it matches the contract's filter and all of these criteria.
    """

    conditions = serializers.ListField(child=EntryField(), required=False, max_length=MAX_CONDITIONS)
    not_sent_recently = NotSentRecentlySerializer(required=False)
    one_row_per = OneRowPerSerializer(required=False)
    limit = RowLimitSerializer(required=False)
    is_stop_file = serializers.BooleanField(
        required=False,
        help_text="For conditions that select opt-outs. True if the file lists people whom the partner must not "
        "contact: no opt-out field then leaves anyone out. Otherwise the other opt-out fields apply.",
    )
    external_ids = LongListField(
        child=serializers.CharField(),
        required=False,
        min_length=1,
        max_length=MAX_LISTED_CONTACTS,
        help_text="The CRM's contact IDs. The response counts those that match no contact.",
    )

    def validate_conditions(self, entries: list[FilterEntry]) -> list[FilterEntry]:
        if len(list(walk(entries))) > MAX_CONDITIONS:
            raise serializers.ValidationError(f"Give at most {MAX_CONDITIONS} conditions, including those in groups.")
        return entries

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        """Reject a selection that has no conditions and no contact IDs.

        Such a selection would export every contact. A client that sends a selection wants only some contacts.
        """
        if not any(value for name, value in attrs.items() if name != "is_stop_file"):
            raise serializers.ValidationError(
                "Give `conditions`, `external_ids`, `not_sent_recently`, `one_row_per` or `limit`, or omit `selection`."
            )
        return attrs
