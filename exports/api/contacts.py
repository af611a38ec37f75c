"""API endpoints that read, write and delete individual contacts."""

from collections.abc import Collection, Container, Iterable
from dataclasses import replace
from typing import Any, ClassVar, Final

from drf_spectacular.utils import OpenApiParameter, extend_schema_field
from pyroaring import BitMap64
from rest_framework import exceptions, serializers
from rest_framework.request import Request
from rest_framework.response import Response

from exports.api import schema
from exports.api.clients import ClientViewSet
from exports.api.errors import RETRY_AFTER_SECONDS, error_response
from exports.api.strict import StrictSerializer, TenantQuery
from exports.choices import DateOrder, FieldType
from exports.contacts.changes import Change, Outcome
from exports.contacts.currencies import suggest_currency
from exports.contacts.fields import EXTERNAL_ID, ContactDataError, get_fields
from exports.contacts.locks import is_lock_timeout
from exports.contacts.normalization import ParseOptions, is_ambiguous_number, normalize_country, normalize_id
from exports.contacts.opt_outs import save_client_write
from exports.contacts.spreadsheets import unwrap
from exports.contacts.store import MAX_ID_LENGTH, changing_contacts, delete_contacts, is_valid_id
from exports.contacts.tags import TAG_SEPARATORS
from exports.contacts.values import UNREADABLE, read_array, to_text
from exports.contacts.write_log import Coverage, WriteTime, log_deletion, log_write
from exports.import_settings import PARSE_SETTINGS
from exports.imports.reading.phone_columns import join_phones
from exports.models import AuditEntry, ClientScope, Contact, ContactField
from exports.queries.explanations import SelectionAnswer, explain_for_partners


class CountryQuery(TenantQuery):
    default_country = serializers.CharField(
        required=False, help_text="For phone numbers without a country code, in rows without a country."
    )

    def validate_default_country(self, text: str) -> str:
        code = normalize_country(text)
        if code is None:
            raise serializers.ValidationError("Expected a country name or code, such as DE.")
        return code


class ParseQuery(CountryQuery):
    """Query parameters that control how dates, numbers, tags and phone numbers in the request body are parsed."""

    date_order = serializers.ChoiceField([order.value for order in DateOrder], required=False)
    decimal_separator = serializers.ChoiceField(
        [".", ","], required=False, help_text="Without it, an amount such as `1.000 €` is invalid."
    )
    tag_separator = serializers.ChoiceField(TAG_SEPARATORS, required=False, help_text="By default, each of them.")


@extend_schema_field(
    {
        "oneOf": [
            {"type": "string", "nullable": True},
            {"type": "number"},
            {"type": "boolean"},
            {"type": "array", "items": {"type": "string"}},
        ]
    }
)
class ValueField(serializers.JSONField):
    """A serializer field that accepts a JSON scalar or an array of tags, and converts it to text."""

    def to_internal_value(self, data: object) -> Any:
        text = to_text(data)
        if UNREADABLE in read_array(text):
            raise serializers.ValidationError("Expected text, a number, a boolean, an array of tags or null.")
        return text


class ContactBody(StrictSerializer):
    """A request body that contains all field values of a contact."""

    values = serializers.DictField(
        child=ValueField(allow_null=True),
        help_text="By field key. Omitted fields become empty, but a marked field loses only an opt-in.",
    )


class ContactChangesBody(ContactBody):
    """A request body that contains only the values to change."""

    values = serializers.DictField(
        child=ValueField(allow_null=True),
        default=dict,
        help_text="By field key. Omitted fields keep their values. Null empties one.",
    )


class ContactSerializer(serializers.Serializer[Any]):
    """A contact and its values. Each value is listed under the key of its contact field."""

    external_id = serializers.CharField()
    values = serializers.DictField(child=serializers.CharField(allow_null=True), help_text="As they were submitted.")
    normalized = serializers.DictField(child=serializers.CharField(allow_null=True), help_text="As filters see them.")
    invalid = serializers.ListField(child=serializers.CharField(), help_text="Fields whose value could not be parsed.")
    updated_at = serializers.DateTimeField()


class AnswerSerializer(serializers.Serializer[SelectionAnswer]):
    """Whether the contact would be sent to a partner now."""

    destination_id = serializers.UUIDField(source="destination.id")
    export_id = serializers.UUIDField(
        source="request.job_id", allow_null=True, help_text="The export whose selection was applied, if any."
    )
    is_selected = serializers.SerializerMethodField(help_text="Null if there is a `problem`.")
    step = serializers.CharField(
        source="explanation.step.kind", allow_null=True, help_text="The waterfall's step that leaves the contact out."
    )
    step_label = serializers.CharField(source="explanation.step.label", allow_null=True)
    sent_instead = serializers.CharField(
        source="explanation.sent_instead.external_id", allow_null=True, help_text="The ID of the preferred contact."
    )
    problem = serializers.CharField(allow_blank=True)

    def get_is_selected(self, answer: SelectionAnswer) -> bool | None:
        if answer.problem:
            return None
        return answer.explanation is None


class ExplanationSerializer(serializers.Serializer[Any]):
    """One answer for each partner's contract, and one for its latest one-off selection if that could differ."""

    answers = AnswerSerializer(many=True)


PATH_ID: Final = OpenApiParameter("external_id", str, OpenApiParameter.PATH, description="The ID in your CRM.")
BUSY: Final = {503: schema.response("`Busy` (an import is saving its changes) or `Unavailable`. Repeat the request.")}
PUT_RESPONSES: Final = {
    **schema.WRITE_ERRORS,
    **BUSY,
    200: schema.response("Replaced. The response lacks the marked fields that the request omitted.", ContactSerializer),
    201: schema.response("Added. The response lacks the marked fields that the request omitted.", ContactSerializer),
    409: schema.response("`Erased`: this person was erased, so nothing was stored."),
}
PATCH_RESPONSES: Final = {
    **schema.WRITE_ERRORS,
    **BUSY,
    200: schema.response("Changed. The response has only the fields that the request gave.", ContactSerializer),
}


class ContactViewSet(ClientViewSet):
    """API endpoints for the contacts of one tenant."""

    required_scopes: ClassVar = {
        "retrieve": ClientScope.READ_CONTACTS,
        "explain": ClientScope.READ_CONTACTS,
        "update": ClientScope.WRITE_CONTACTS,
        "change": ClientScope.WRITE_CONTACTS,
        "destroy": ClientScope.WRITE_CONTACTS,
    }
    queries: ClassVar = {
        "retrieve": TenantQuery,
        "explain": TenantQuery,
        "update": ParseQuery,
        "change": ParseQuery,
        "destroy": TenantQuery,
    }

    @schema.operation("read_contact", {200: ContactSerializer, **schema.LOOKUP_ERRORS}, PATH_ID, TenantQuery)
    def retrieve(self, _request: Request, external_id: str) -> Response:
        """Read a contact."""
        contact = self._find(external_id)
        AuditEntry.objects.record_contact_access(
            self.actor, "Viewed contact", self.tenant.id, f"Contact number: {contact.id}"
        )
        return Response(_represent(contact))

    @schema.operation("explain_contact", {200: ExplanationSerializer, **schema.LOOKUP_ERRORS}, PATH_ID, TenantQuery)
    def explain(self, _request: Request, external_id: str) -> Response:
        """Explain which partners would receive a contact now, and which step leaves it out for the others."""
        contact = self._find(external_id)
        AuditEntry.objects.record_contact_access(
            self.actor, "Viewed contact", contact.tenant_id, f"Contact number: {contact.id}"
        )
        return Response(ExplanationSerializer({"answers": explain_for_partners(contact)}).data)

    @schema.operation("put_contact", PUT_RESPONSES, PATH_ID, ParseQuery, request=ContactBody)
    def update(self, _request: Request, external_id: str) -> Response:
        """Add a contact, or replace all its values.

        An omitted field that is marked as holding opt-outs is emptied only if it has the opt-in, and is not in the
        response. To remove an opt-out, give the field a value or null.
        A value that cannot be parsed is still stored. The response lists its field under `invalid`.
        """
        if not is_valid_id(external_id):
            message = f"Use up to {MAX_ID_LENGTH} printable characters, without surrounding spaces."
            raise exceptions.ValidationError({EXTERNAL_ID: [message]})

        given = self._read_values(ContactBody)
        with changing_contacts(self.tenant.id):
            fields = get_fields(self.tenant.id)
            marked = {key: field for key, field in fields.items() if field.opt_out_value}
            shown = dict.fromkeys(fields.keys() - {EXTERNAL_ID, *marked}, "") | given
            # A form omits an unticked consent, but it also omits an opt-out that it has never heard of.
            withdrawn = dict.fromkeys(self._list_opt_ins(external_id, marked.values()), "")
            # An omitted field is emptied but not covered, or a client that does not know it would hide an older
            # file's opt-out. A marked field is always covered, because imports apply its opt-outs regardless.
            return self._save(external_id, withdrawn | shown, covered_keys=[*given, *marked], shown_keys=shown)

    @schema.operation("patch_contact", PATCH_RESPONSES, PATH_ID, ParseQuery, request=ContactChangesBody)
    def change(self, _request: Request, external_id: str) -> Response:
        """Change some values of an existing contact, and keep the others.

        Prefer this to reading a contact and writing it back, which makes all of its values count as new.
        A value that cannot be parsed is still stored. The response lists its field under `invalid`.
        """
        given = self._read_values(ContactChangesBody)
        with changing_contacts(self.tenant.id):  # a running import may be adding or deleting this contact
            self._find(external_id)  # Answers 404, where saving would add the contact.
            return self._save(external_id, given, covered_keys=given, shown_keys=given)

    @schema.operation("delete_contact", {204: None, **schema.LOOKUP_ERRORS, **BUSY}, PATH_ID, TenantQuery)
    def destroy(self, _request: Request, external_id: str) -> Response:
        """Delete a contact.

        An import of older data will not add the contact, even if the answer was 404 because it had not arrived yet.
        Newer data can add it again. To prevent that, record an erasure request instead.
        """
        if not is_valid_id(external_id):
            raise exceptions.NotFound
        stored_id = normalize_id(external_id)
        with changing_contacts(self.tenant.id):  # a running import may be adding this contact
            log_deletion(self.tenant.id, stored_id)
            contacts = Contact.objects.filter(tenant=self.tenant, external_id=stored_id)
            deleted = delete_contacts(self.tenant.id, list(contacts.values_list("id", flat=True)))
        if not deleted:
            raise exceptions.NotFound
        return Response(status=204)

    def handle_exception(self, exc: Exception) -> Response:
        """Return a 503 `Busy` response if the request timed out because the tenant's contacts were locked."""
        if is_lock_timeout(exc):
            return error_response(
                503, "Busy", "An import is saving its changes. Repeat the request.", retry_after=RETRY_AFTER_SECONDS
            )
        return super().handle_exception(exc)

    def _list_opt_ins(self, external_id: str, marked: Collection[ContactField]) -> list[str]:
        """Return the keys of the marked fields in which a contact has the opposite of the opt-out."""
        if not marked:
            return []
        contact = Contact.objects.filter(tenant=self.tenant, external_id=normalize_id(external_id)).first()
        if contact is None:
            return []
        return [field.key for field in marked if contact.get_normalized(field) not in {None, field.opt_out_value}]

    def _save(
        self, external_id: str, values: dict[str, str], *, covered_keys: Iterable[str], shown_keys: Container[str]
    ) -> Response:
        """Save values inside `changing_contacts()`.

        Args:
            covered_keys: The fields that older imports must leave alone.
            shown_keys: The fields of the response. Reading the others needs another scope, and is logged.
        """
        # A number in JSON has a decimal point, but an amount with its currency was formatted for people.
        is_in_doubt = suggest_currency(filter(is_ambiguous_number, values.values()))
        defaults = ParseOptions(decimal_separator="" if is_in_doubt else ".")
        chosen = {name: self.query[name] for name in PARSE_SETTINGS if name in self.query}
        options = replace(defaults, **chosen)

        try:
            saved = save_client_write(self.tenant.id, self.actor, Change(normalize_id(external_id), values), options)
        except ContactDataError as error:
            raise exceptions.ValidationError({"values": [str(error)]}) from error
        if saved.number is None:
            return error_response(409, "Erased", "This person was erased on request, so nothing was stored.")

        numbers = BitMap64([saved.number])
        coverage = Coverage(dict.fromkeys(covered_keys, numbers))
        if saved.outcome is Outcome.ADDED:
            coverage.added = numbers
        log_write(self.tenant.id, WriteTime.now(), coverage)

        status = 201 if saved.outcome is Outcome.ADDED else 200
        return Response(_represent(self._find(external_id), only_keys=shown_keys), status=status)

    def _read_values(self, body: type[ContactBody]) -> dict[str, str]:
        values = {key: text or "" for key, text in self.read_body(body)["values"].items()}
        types = {key: field.type for key, field in get_fields(self.tenant.id).items()}

        errors = {}
        for key, text in values.items():
            if UNREADABLE in text and types.get(key) != FieldType.TAGS:
                errors[key] = ["Only tags can be an array."]
        if errors:
            raise exceptions.ValidationError({"values": errors})

        texts = {key: unwrap(read_array(text)) for key, text in values.items()}
        phone_keys = [key for key in values if types.get(key) == FieldType.PHONE]
        return join_phones(texts, phone_keys)

    def _find(self, external_id: str) -> Contact:
        contacts = Contact.objects.filter(tenant=self.tenant)
        if not is_valid_id(external_id):
            raise exceptions.NotFound
        contact = contacts.filter(external_id=normalize_id(external_id)).first()
        if contact is None:
            raise exceptions.NotFound
        return contact


def _represent(contact: Contact, only_keys: Container[str] | None = None) -> dict[str, Any]:
    fields = get_fields(contact.tenant_id)
    del fields[EXTERNAL_ID]
    if only_keys is not None:
        fields = {key: field for key, field in fields.items() if key in only_keys}
    values = {key: contact.get_original(field) for key, field in fields.items()}
    normalized = {key: contact.get_normalized(field) for key, field in fields.items()}
    invalid = [key for key in fields if values[key] and not normalized[key]]
    data = {"external_id": contact.external_id, "values": values, "normalized": normalized, "invalid": invalid}
    return ContactSerializer({**data, "updated_at": contact.updated_at}).data
