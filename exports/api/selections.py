"""One-off selections in request bodies."""

from typing import Any

import pydantic
from rest_framework import serializers

from exports.api.strict import StrictSerializer
from exports.contracts.contract import list_problems
from exports.contracts.selection import MAX_CONDITIONS, Condition, Operator
from exports.files.selections import MAX_LISTED_CONTACTS


class ConditionSerializer(StrictSerializer):
    """A test that exported contacts must pass. An invalid contact value never matches."""

    field = serializers.CharField(help_text="The key of a contact field, or `external_id`.")
    operator = serializers.ChoiceField([operator.value for operator in Operator])
    values = serializers.ListField(
        child=serializers.CharField(),
        required=False,
        help_text="None for `empty` and `not_empty`, one or more for `one_of`, otherwise exactly one.",
    )
    include_empty = serializers.BooleanField(required=False, help_text="Also match contacts without a value.")

    def validate(self, attrs: dict[str, Any]) -> Condition:
        """Return the condition. Raise ValidationError if its values do not suit its operator."""
        try:
            return Condition.model_validate(attrs)
        except pydantic.ValidationError as error:
            messages = [message for messages in list_problems(error).values() for message in messages]
            raise serializers.ValidationError(messages) from error


class SelectionBody(StrictSerializer):
    """Narrows an export. A contact is sent only if it satisfies the contract's filter and everything given here."""

    conditions = serializers.ListField(child=ConditionSerializer(), required=False, max_length=MAX_CONDITIONS)
    external_ids = serializers.ListField(
        child=serializers.CharField(),
        required=False,
        min_length=1,
        max_length=MAX_LISTED_CONTACTS,
        help_text="The CRM's contact IDs. The response lists those that match no contact in `unknown_ids`.",
    )

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        """Reject an empty selection: a client that meant to narrow the export must not send every contact."""
        if not any(attrs.values()):
            raise serializers.ValidationError("Give `conditions` or `external_ids`, or omit `selection`.")
        return attrs
