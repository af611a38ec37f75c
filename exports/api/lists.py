"""API endpoints for lists. A list's entries cannot be read, because only their keyed hashes are stored."""

from typing import Any, ClassVar, Final
from uuid import UUID

from drf_spectacular.utils import OpenApiParameter, extend_schema_field, extend_schema_serializer
from rest_framework import exceptions, serializers
from rest_framework.request import Request
from rest_framework.response import Response
from rest_framework.reverse import reverse

from exports.api import schema
from exports.api.errors import error_response
from exports.api.imports import CREATE_RESPONSES, FILE_BODY, FileViewSet, IdentifierFileQuery, ImportSerializer
from exports.api.strict import IdField, PageQuery, StrictSerializer, TenantQuery
from exports.choices import ListKind
from exports.contacts.fields import ContactDataError
from exports.contacts.lists import MAX_AGE_DAYS, check_name, create_list, delete_list, find_contracts, set_max_age
from exports.imports.targets.lists import import_recipients
from exports.models import ClientScope, ExportJob, IdentifierList, ImportMode, ImportSource, ImportTarget
from exports.queries.exports import as_uuid

_MODE_HELP: Final = "`merge` adds entries. `full` also removes those that are missing."
_AGE_HELP: Final = "Exports that use the list are held once its data is older. Null for no limit."


class ListChangeBody(StrictSerializer):
    max_age_days = serializers.IntegerField(min_value=1, max_value=MAX_AGE_DAYS, allow_null=True, help_text=_AGE_HELP)


class ListBody(StrictSerializer):
    """A new list. Its name and kind cannot be changed."""

    name = serializers.CharField(max_length=100, validators=[check_name], help_text="Conditions refer to it by name.")
    kind = serializers.ChoiceField([kind.value for kind in ListKind], help_text="The kind of identifier that it holds.")
    max_age_days = serializers.IntegerField(
        min_value=1, max_value=MAX_AGE_DAYS, allow_null=True, default=None, help_text=_AGE_HELP
    )


class ListFileQuery(IdentifierFileQuery):
    tenant = None  # type: ignore[assignment] # the list determines it
    mode = serializers.ChoiceField(ImportMode.values, default="merge", help_text=_MODE_HELP)


class RecipientsBody(StrictSerializer):
    export = IdField(help_text="A completed export that is not a delta.")
    mode = serializers.ChoiceField(ImportMode.values, default="merge", help_text=_MODE_HELP)


class ListContractSerializer(serializers.Serializer[Any]):
    """An active or proposed contract that uses a list."""

    destination = serializers.UUIDField(source="destination_id")
    name = serializers.CharField(source="destination.name")
    version = serializers.IntegerField()


@extend_schema_serializer(component_name="IdentifierList")  # `List` would shadow a type in generated clients.
class ListSerializer(serializers.ModelSerializer[IdentifierList]):
    """A named set of identifiers of one kind. `version` is 0 until its first import, and increases when it changes."""

    tenant = serializers.SlugField(source="tenant.slug")
    is_outdated = serializers.BooleanField(
        help_text="Whether the data, whose time is `filled_at`, is older than the maximum age."
    )
    contracts = serializers.SerializerMethodField()

    class Meta:
        model = IdentifierList
        fields = (
            "id",
            "tenant",
            "name",
            "kind",
            "size",
            "version",
            "filled_at",
            "max_age_days",
            "is_outdated",
            "contracts",
        )

    @extend_schema_field(ListContractSerializer(many=True))
    def get_contracts(self, target: IdentifierList) -> Any:
        return ListContractSerializer(find_contracts([target])[target.id], many=True).data


LIST_ID: Final = OpenApiParameter("list_id", UUID, OpenApiParameter.PATH)
CREATE_LIST_RESPONSES: Final = {
    **schema.WRITE_ERRORS,
    201: schema.response("Created, without entries.", ListSerializer),
    200: schema.response("An idempotent replay: a list with these settings exists.", ListSerializer),
    409: schema.response("`NameTaken`: a list with this name has other settings."),
}
DELETE_RESPONSES: Final = {
    **schema.WRITE_ERRORS,
    204: None,
    409: schema.response("`InUse`: a contract, a schedule or an unfinished export uses the list."),
}
RECIPIENTS_RESPONSES: Final = {
    **schema.WRITE_ERRORS,
    201: CREATE_RESPONSES[201],
    409: schema.response("`NoRecipients`: the export is not completed, is a delta, or is past its retention period."),
}


class ListViewSet(FileViewSet):
    """API endpoints for the lists of the client's tenants."""

    required_scopes: ClassVar = dict.fromkeys(
        ("list", "retrieve", "create", "change", "destroy", "read_history", "fill", "add_recipients"),
        ClientScope.IMPORT,
    )
    queries: ClassVar = {"list": PageQuery, "create": TenantQuery, "read_history": PageQuery, "fill": ListFileQuery}

    @schema.operation("list_lists", {200: ListSerializer(many=True), **schema.COMMON_ERRORS})
    def list(self, _request: Request) -> Response:
        """List the lists, by name."""
        page = self.paginate(self.scope.narrow(IdentifierList.objects.select_related("tenant")), "name", "id")
        return self.get_paginated_response(ListSerializer(page, many=True).data)

    @schema.operation("read_list", {200: ListSerializer, **schema.LOOKUP_ERRORS}, LIST_ID)
    def retrieve(self, _request: Request, list_id: str) -> Response:
        """Read a list's size and age, and the contracts that use it."""
        return Response(ListSerializer(self._find(list_id)).data)

    @schema.operation("create_list", CREATE_LIST_RESPONSES, TenantQuery, schema.LOCATION, request=ListBody)
    def create(self, request: Request) -> Response:
        """Create an empty list. Exports that use it are held until it has been filled."""
        body = self.read_body(ListBody)
        try:
            created = create_list(
                self.tenant.id, body["name"], ListKind(body["kind"]), self.actor, body["max_age_days"]
            )
        except ContactDataError as error:
            if same := IdentifierList.objects.filter(tenant=self.tenant, **body).first():
                return Response(ListSerializer(same).data)
            return error_response(409, "NameTaken", str(error))
        location = reverse("api:list", args=[created.id], request=request)
        return Response(ListSerializer(created).data, status=201, headers={"Location": location})

    @schema.operation("change_list", {200: ListSerializer, **schema.WRITE_ERRORS}, LIST_ID, request=ListChangeBody)
    def change(self, _request: Request, list_id: str) -> Response:
        """Change a list's maximum age."""
        target = self._find(list_id)
        set_max_age(target, self.read_body(ListChangeBody)["max_age_days"], self.actor)
        return Response(ListSerializer(target).data)

    @schema.operation("delete_list", DELETE_RESPONSES, LIST_ID)
    def destroy(self, _request: Request, list_id: str) -> Response:
        """Delete a list that is not in use."""
        try:
            delete_list(self._find(list_id), self.actor)
        except ContactDataError as error:
            return error_response(409, "InUse", str(error))
        return Response(status=204)

    @schema.operation("list_list_imports", {200: ImportSerializer(many=True), **schema.LOOKUP_ERRORS}, LIST_ID)
    def read_history(self, _request: Request, list_id: str) -> Response:
        """List the imports of a list, newest first."""
        return self.list_imports(self._find(list_id).imports.all())

    @schema.operation("fill_list", CREATE_RESPONSES, LIST_ID, ListFileQuery, schema.LOCATION, request=FILE_BODY)
    def fill(self, _request: Request, list_id: str) -> Response:
        """Queue an import of the request body into a list.

        A replacement that lacks more than 10% of the entries waits for confirmation, like any import.
        """
        target = self._find(list_id)
        return self.submit(tenant=target.tenant, target=ImportTarget.LIST, target_list=target)

    @schema.operation("add_recipients", RECIPIENTS_RESPONSES, LIST_ID, schema.LOCATION, request=RecipientsBody)
    def add_recipients(self, _request: Request, list_id: str) -> Response:
        """Queue an import of an export's recipients into a list."""
        target = self._find(list_id)
        body = self.read_body(RecipientsBody)
        job = ExportJob.objects.filter(tenant_id=target.tenant_id, id=body["export"]).first()
        if job is None:
            raise exceptions.ValidationError({"export": ["The list's tenant has no such export."]})
        try:
            return self.respond_queued(import_recipients(target, job, body["mode"], ImportSource.API, self.actor))
        except ContactDataError as error:
            return error_response(409, "NoRecipients", str(error))

    def _find(self, list_id: str) -> IdentifierList:
        parsed_id = as_uuid(list_id)
        target = self.scope.narrow(IdentifierList.objects.filter(id=parsed_id)).first() if parsed_id else None
        if target is None:
            raise exceptions.NotFound
        return target
