"""Serializers for one-off selections. A selection limits a single export to a subset of the contacts."""

from typing import Any

import pydantic
from rest_framework import serializers

from exports.api.strict import StrictSerializer
from exports.contracts.contract import list_problems
from exports.contracts.selection import MAX_CONDITIONS, Condition
from exports.files.selections import MAX_LISTED_CONTACTS
from exports.states import Operator


class ConditionSerializer(StrictSerializer):
    """A condition that a contact must meet to be exported.

    If the contact has an invalid value in the tested field, the condition is not met.
    """

    field = serializers.CharField(help_text="The key of a contact field, or `external_id`.")
    operator = serializers.ChoiceField([operator.value for operator in Operator])
    values = serializers.ListField(
        child=serializers.CharField(),
        required=False,
        help_text="None for `empty` and `not_empty`, one or more for `one_of`, otherwise exactly one.",
    )
    include_empty = serializers.BooleanField(required=False, help_text="Also match contacts without a value.")

    def validate(self, attrs: dict[str, Any]) -> Condition:
        """Return `attrs` as a `Condition`. Raise ValidationError if the values are invalid for the operator."""
        try:
            return Condition.model_validate(attrs)
        except pydantic.ValidationError as error:
            messages = [message for messages in list_problems(error).values() for message in messages]
            raise serializers.ValidationError(messages) from error


class SelectionBody(StrictSerializer):
    """The criteria that restrict an export to certain contacts.

    A contact is sent only if it matches the contract's filter and all of these criteria.
    """

    conditions = serializers.ListField(child=ConditionSerializer(), required=False, max_length=MAX_CONDITIONS)
    external_ids = serializers.ListField(
        child=serializers.CharField(),
        required=False,
        min_length=1,
        max_length=MAX_LISTED_CONTACTS,
        help_text="The CRM's contact IDs. The response lists those that match no contact in `unknown_ids`.",
    )

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        """Reject a selection that has no conditions and no contact IDs.

        Such a selection would export every contact. A client that sends a selection wants only some contacts.
        """
        if not any(attrs.values()):
            raise serializers.ValidationError("Give `conditions` or `external_ids`, or omit `selection`.")
        return attrs
