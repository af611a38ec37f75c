"""Request and response bodies of the privacy request endpoints."""

from typing import Any

from drf_spectacular.utils import extend_schema_field
from rest_framework import serializers

from exports.api.strict import PageQuery, RequestIdField, StrictSerializer
from exports.choices import IdentifierKind, LinkState, MatchKind
from exports.contacts.matching.records import MATCHING
from exports.models import PrivacyRequest, RequestKind
from exports.models.privacy import validate_receipt
from exports.privacy.subjects import MAX_MATCHES, Match
from exports.purposes import ALL_PURPOSES, NARROW_ERASURE, PURPOSE_NAMES, is_narrow, read_purposes


class PurposesField(serializers.ListField):
    def __init__(self, **kwargs: Any) -> None:
        child = serializers.ChoiceField(PURPOSE_NAMES, help_text="`marketing` stands for all four kinds of marketing.")
        super().__init__(child=child, allow_empty=False, max_length=len(PURPOSE_NAMES), **kwargs)

    def to_internal_value(self, data: Any) -> list[str]:
        return read_purposes(super().to_internal_value(data))


class SubjectBody(StrictSerializer):
    """A person, identified by a contact ID, an email address, a phone number, or a name with a postal address."""

    external_id = serializers.CharField(required=False, max_length=255)
    email = serializers.CharField(required=False, max_length=320)
    phone = serializers.CharField(
        required=False, max_length=50, help_text="Alone, it needs a country code unless a contact has it."
    )
    name = serializers.CharField(
        required=False, max_length=255, help_text="The whole name, unless its parts are given."
    )
    given_name = serializers.CharField(required=False, max_length=255)
    family_name = serializers.CharField(required=False, max_length=255)
    street = serializers.CharField(required=False, max_length=255)
    house_number = serializers.CharField(required=False, max_length=50, help_text="Unless it is part of `street`.")
    address_line_2 = serializers.CharField(required=False, max_length=255)
    address_line_3 = serializers.CharField(required=False, max_length=255)
    postal_code = serializers.CharField(required=False, max_length=20)
    allow_shared = serializers.BooleanField(
        required=False, help_text="Accept an email address or phone number that ten or more people share."
    )


class PrivacyRequestBody(SubjectBody):
    """A person's privacy request: either an objection or an erasure request.

    An objection excludes the person from exports. An erasure request also deletes the person's data.
    """

    id = RequestIdField(required=False, help_text="The idempotency key, which becomes the request's ID.")
    kind = serializers.ChoiceField(RequestKind.values)
    purposes = PurposesField(required=False, help_text="What an objection covers. By default, all purposes.")
    reference = serializers.CharField(required=False, max_length=200, help_text="Kept permanently; no personal data.")
    received_on = serializers.DateField(required=False, validators=[validate_receipt], help_text="Defaults to today.")
    contacts = serializers.ListField(
        child=serializers.IntegerField(),
        required=False,
        max_length=MAX_MATCHES,
        help_text="The `number` of each match that is this person. Implies `external_id`, unless that is in doubt.",
    )
    rejected_contacts = serializers.ListField(
        child=serializers.IntegerField(),
        required=False,
        max_length=MAX_MATCHES,
        help_text="The `number` of each match that is someone else.",
    )

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        if attrs["kind"] == RequestKind.ERASURE and is_narrow(attrs.get("purposes", ALL_PURPOSES)):
            raise serializers.ValidationError({"purposes": [NARROW_ERASURE]})
        validated: dict[str, Any] = super().validate(attrs)
        return validated


class PrivacyRequestQuery(PageQuery):
    """Filters for the list of privacy requests."""

    received_from = serializers.DateField(required=False, help_text="Received on this day or later.")
    received_to = serializers.DateField(required=False, help_text="Received on this day or earlier.")


class DecisionBody(StrictSerializer):
    """A decision about one of a request's undecided matches."""

    contact = serializers.IntegerField(min_value=1, max_value=2**63 - 1, help_text="The match's `number`.")
    is_same_person = serializers.BooleanField()


class MatchSerializer(serializers.Serializer[Any]):
    """A contact that is, or may be, the person."""

    number = serializers.IntegerField(source="contact.id")
    external_id = serializers.CharField(source="contact.external_id", allow_null=True, help_text="Null if deleted.")
    state = serializers.ChoiceField(
        [state.value for state in LinkState],
        help_text="All but Confirmed and Rejected are undecided. Former, Namesake and Rejected are still exported.",
    )
    matched_by = serializers.ListField(
        child=serializers.ChoiceField([kind.value for kind in IdentifierKind if kind in MATCHING]),
        help_text="`near` means a similar name with a similar address or the same phone number.",
    )
    basis = serializers.CharField(
        allow_null=True, help_text=f"Why the contact is listed, if that is recorded: {', '.join(MatchKind)}."
    )
    has_address = serializers.BooleanField(help_text="The contact has the given address now.")
    found_in = serializers.SerializerMethodField(help_text="The fields that have the person's email address or number.")

    def get_found_in(self, match: Match) -> list[str]:
        return [field.key for field in match.found_in]


class SimilarContactSerializer(serializers.Serializer[Any]):
    """A contact that has only the person's name or only their address. It is still exported."""

    number = serializers.IntegerField(source="id")
    external_id = serializers.CharField()


class DisclosedColumnSerializer(serializers.Serializer[Any]):
    """One column of a file that disclosed a person's data to a partner."""

    field = serializers.CharField()
    header = serializers.CharField(source="title")
    format = serializers.CharField()


class DisclosedPurposesField(serializers.ListField):
    def __init__(self) -> None:
        help_text = "The purposes of the file's contract version. Empty if that stated none."
        super().__init__(source="contract.purposes", child=serializers.CharField(), help_text=help_text)


class DisclosureSerializer(serializers.Serializer[Any]):
    """An export whose file contained the person's data."""

    export_id = serializers.UUIDField(source="export.id")
    destination_id = serializers.UUIDField(source="export.destination_id")
    destination_name = serializers.CharField(source="export.destination.name")
    file_name = serializers.CharField(source="export.expected_file_name")
    authorized_at = serializers.DateTimeField(source="export.delivery_authorized_at")
    status = serializers.CharField(source="export.status")
    may_have_arrived = serializers.BooleanField(
        help_text="False if the export failed and left nothing at the partner, or is a download that nobody fetched."
    )
    contacts = serializers.ListField(source="contact_ids", child=serializers.IntegerField())
    columns = DisclosedColumnSerializer(many=True)
    purposes = DisclosedPurposesField()
    contract_version = serializers.IntegerField(source="contract.version")


class PossibleDisclosureSerializer(serializers.Serializer[Any]):
    """Files that were found on a partner's server after a database restore or failover.

    There is no record of their contents, so they may contain data about the subject of a privacy request.
    """

    destination_id = serializers.UUIDField()
    destination_name = serializers.CharField(source="destination.name")
    file_names = serializers.ListField(source="files", child=serializers.CharField())


class DisclosureGapSerializer(serializers.Serializer[Any]):
    """A period for which the records of exported contacts may be incomplete.

    Such a gap results from a database restore or failover.
    """

    start = serializers.DateTimeField()
    end = serializers.DateTimeField()
    possible_disclosures = PossibleDisclosureSerializer(source="scans", many=True)


class DisclosureListSerializer(serializers.Serializer[Any]):
    """The exports that contained a person's data, newest first."""

    disclosures = DisclosureSerializer(many=True)
    disclosure_gaps = DisclosureGapSerializer(many=True)


class PersonSerializer(DisclosureListSerializer):
    """The result of a search for a person.

    It lists the matching contacts and the exports that contained those contacts.
    """

    matches = MatchSerializer(many=True)


class NoticeSerializer(serializers.Serializer[Any]):
    """A notice to one partner about a person's objection or erasure request."""

    id = serializers.UUIDField()
    destination_id = serializers.UUIDField()
    status = serializers.CharField(help_text="Pending, NeedsAttention, Sent or Dismissed.")
    problem = serializers.CharField(allow_blank=True)
    closed_at = serializers.DateTimeField(allow_null=True)


class PrivacyRequestSerializer(serializers.Serializer[Any]):
    """A recorded privacy request.

    The submitted identifiers are not returned, because they are stored only as keyed hashes.
    """

    id = serializers.UUIDField()
    tenant_id = serializers.UUIDField()
    kind = serializers.CharField(help_text="Objection or Erasure.")
    purposes = serializers.ListField(child=serializers.CharField(), help_text="What the request covers.")
    status = serializers.CharField(help_text="InProgress, NeedsAttention, Completed or Lifted.")
    is_unmatched = serializers.BooleanField(
        help_text="True if no contact was found, so that nobody is left out yet, whatever the status. Check `similar`."
    )
    reference = serializers.CharField(allow_blank=True)
    received_on = serializers.DateField()
    due_on = serializers.DateField(help_text="One month after `received_on`.")
    contacts = serializers.ListField(source="contact_ids", child=serializers.IntegerField())
    notices = NoticeSerializer(many=True)
    created_by = serializers.CharField()
    created_at = serializers.DateTimeField()
    erased_at = serializers.SerializerMethodField(help_text="When the last identifier was deleted.")
    finished_at = serializers.DateTimeField(
        allow_null=True, help_text="When it was first finished. It stays if a new contact or purpose reopens it."
    )
    lifted_at = serializers.DateTimeField(allow_null=True)

    @extend_schema_field(serializers.DateTimeField(allow_null=True))
    def get_erased_at(self, request: PrivacyRequest) -> str | None:
        if request.erased_at is None or request.is_waiting_erasure:
            return None
        return serializers.DateTimeField().to_representation(request.erased_at)


class PrivacyRequestDetailSerializer(PrivacyRequestSerializer, DisclosureListSerializer):
    """A privacy request and the exports that contained the data subject's personal data."""

    matches = MatchSerializer(many=True)
    similar = SimilarContactSerializer(many=True, help_text="If `is_unmatched`, contacts that a decision can confirm.")
    pending_removals = serializers.ListField(
        child=serializers.UUIDField(), help_text="Destinations whose removal row an erasure is waiting for."
    )
