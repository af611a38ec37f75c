"""API endpoints for contact imports. The file is sent as the request body, and options as query parameters."""

import hashlib
import json
import uuid
from datetime import datetime
from tempfile import TemporaryFile
from typing import IO, Any, ClassVar, Final

from django.db import IntegrityError
from django.db.models import QuerySet
from django.utils.http import parse_header_parameters
from drf_spectacular.utils import OpenApiParameter, extend_schema, extend_schema_view
from pydantic import TypeAdapter
from rest_framework import exceptions, serializers
from rest_framework.request import Request
from rest_framework.response import Response
from rest_framework.reverse import reverse

from exports.api import schema
from exports.api.clients import ClientViewSet
from exports.api.contacts import CountryQuery, ParseQuery
from exports.api.errors import TooLargeError, error_response
from exports.api.pagination import Pagination
from exports.api.strict import PageQuery, StrictSerializer
from exports.contacts.fields import ContactDataError
from exports.contacts.values import MAX_FILE_BYTES, TOO_LARGE
from exports.import_settings import AUTOMATIC, DELIMITERS, ImportSettings, Question, RowFilter, UnknownColumns
from exports.imports.background import describe_wait
from exports.imports.checking.history import parse_as_of
from exports.imports.feeds.filters import read_filter
from exports.imports.feeds.names import read_feed_name
from exports.imports.reading.encodings import ENCODINGS, find_encoding
from exports.imports.reading.questions import ANSWERS, KEEP, QUESTION_CODES, add_answer
from exports.imports.reporting.report import COUNTS
from exports.imports.state.lifecycle import answer_questions, cancel_import, confirm_import, submit_import
from exports.imports.state.uploads import CHUNK_BYTES
from exports.models import ClientScope, ContactImport, ImportMode, ImportSource, ImportStatus, ImportTarget
from exports.models.import_fields import Risk, RiskKind
from exports.purposes import PURPOSE_NAMES, parse_purposes
from exports.queries.exports import as_uuid

JSON_LINES_TYPES: Final = ("application/x-ndjson", "application/jsonl")
DETECTED_TYPES: Final = (
    "application/octet-stream",
    "text/csv",
    "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
    "application/zip",
    "application/gzip",
)
"""The media types of a body whose format is recognized by its content."""
MEDIA_TYPES: Final = (*DETECTED_TYPES, *JSON_LINES_TYPES)
CONTENT_CODINGS: Final = ("identity", "gzip", "x-gzip")
LAYOUT_OPTIONS: Final = ("sheet", "encoding", "delimiter", "header_line", "decimal_separator")
_ANSWERS: Final = TypeAdapter(dict[str, str])
_VALUES_BY_COLUMN: Final = TypeAdapter(dict[str, list[str]])


def _find_encoding(name: str) -> str:
    encoding = find_encoding(name)
    if encoding is None:
        raise serializers.ValidationError(f"Unknown encoding. Use one of: {', '.join(ENCODINGS)}.")
    return encoding


class FileQuery(CountryQuery):
    """The query parameters that describe an imported file. What is omitted is inferred from the file."""

    id = serializers.UUIDField(required=False, help_text="Becomes the import's ID, and makes the request idempotent.")
    feed = serializers.CharField(
        required=False, help_text="The name of the file's feed, which it may start. By default, its columns tell."
    )
    columns = serializers.CharField(
        required=False, help_text='A JSON object of field keys by header. The key "" ignores a column.'
    )
    null_marker = serializers.CharField(
        required=False, allow_blank=True, max_length=20, help_text="The text of a cell that is empty, such as `NULL`."
    )
    sheet = serializers.CharField(
        required=False, max_length=100, trim_whitespace=False, help_text="By default, the first visible sheet."
    )
    encoding = serializers.CharField(
        required=False, help_text=f"One of {', '.join(ENCODINGS)}. Overrides the `charset` of the media type."
    )
    delimiter = serializers.ChoiceField(DELIMITERS, required=False)
    header_line = serializers.IntegerField(min_value=1, max_value=100, required=False)
    answers = serializers.CharField(
        required=False,
        help_text='A JSON object of answers by question, such as `{"hidden_rows": "skip"}`. They replace earlier ones.',
    )
    as_of = serializers.CharField(
        required=False,
        help_text="When the data was read, such as `2026-01-31T02:00:00Z`. "
        "Newer values are kept, and age limits count from it.",
    )

    def validate_as_of(self, text: str) -> datetime:
        try:
            return parse_as_of(text)
        except ValueError as error:
            raise serializers.ValidationError(str(error)) from None

    def validate_encoding(self, name: str) -> str:
        return _find_encoding(name)

    def validate_feed(self, text: str) -> str:
        try:
            return read_feed_name(text)
        except ValueError as error:
            raise serializers.ValidationError(str(error)) from None

    def validate_answers(self, text: str) -> ImportSettings:
        """Return settings that have only these answers."""
        try:
            answers = _ANSWERS.validate_json(text)
        except ValueError:
            message = f"Expected a JSON object of answers to these questions: {', '.join(QUESTION_CODES)}."
            raise serializers.ValidationError(message) from None
        if answers.get(Question.DATE_ORDER, KEEP) != KEEP:  # An order of day and month has a parameter of its own.
            raise serializers.ValidationError(f"The answers to {Question.DATE_ORDER} are: {KEEP}.")
        settings = AUTOMATIC
        try:
            for code, answer in answers.items():
                settings = add_answer(settings, code, answer)
        except ContactDataError as error:
            raise serializers.ValidationError(str(error)) from None
        return settings

    def validate_columns(self, text: str) -> dict[str, str]:
        try:
            columns = ImportSettings(columns=json.loads(text)).columns
        except ValueError, RecursionError:
            columns = None
        if columns is None or not "".join([*columns, *columns.values()]).isprintable():
            raise serializers.ValidationError('Expected a JSON object such as {"E-Mail": "email"}.')
        return columns


class ImportQuery(FileQuery, ParseQuery):
    """The query parameters of a contact import.

    If a format or parsing option is omitted, its value is inferred from the file or taken from its feed.
    """

    mode = serializers.ChoiceField(ImportMode.values, default="merge", help_text="`full` deletes missing contacts.")
    id_column = serializers.CharField(required=False, help_text="The column that identifies a contact.")
    unknown_columns = serializers.ChoiceField([choice.value for choice in UnknownColumns], default="reject")


class IdentifierFileQuery(FileQuery):
    """The query parameters that the files of lists and of objections share."""

    only = serializers.CharField(
        required=False,
        help_text='Takes only the rows whose column has one of some values, as in `{"Outcome": ["DO NOT CALL"]}`. '
        "By default, a named feed decides.",
    )

    def validate_only(self, text: str) -> RowFilter:
        try:
            chosen = _VALUES_BY_COLUMN.validate_json(text)
            return read_filter((column, value) for column, values in chosen.items() for value in values or [""])
        except ValueError:
            message = 'Expected one column with its values, such as {"Outcome": ["DO NOT CALL"]}.'
            raise serializers.ValidationError(message) from None


class ObjectionFileQuery(IdentifierFileQuery):
    """The query parameters of a file of objections."""

    purposes = serializers.CharField(
        required=False,
        help_text=f"What the objections cover, separated by commas: {', '.join(PURPOSE_NAMES)}. By default, all. "
        "A row's value in a column `purposes` comes first.",
    )

    def validate_purposes(self, text: str) -> list[str]:
        try:
            return parse_purposes(text)
        except ValueError as error:
            raise serializers.ValidationError(str(error)) from None


class ImportConfirmation(StrictSerializer):
    """A request to confirm an import. `preview_digest` identifies the preview that the client has seen."""

    preview_digest = serializers.CharField(help_text="From the waiting import.")


class ImportAnswer(StrictSerializer):
    """An answer to the question of a waiting import."""

    question = serializers.CharField(trim_whitespace=False, help_text="The question's `code`.")
    answer = serializers.CharField(
        help_text="One of its `answers`, any encoding for `encoding`, or other purposes for an `opt_out`."
    )

    def validate_question(self, code: str) -> str:
        if code.partition(":")[0] not in list(Question):
            raise serializers.ValidationError(f"The questions are: {', '.join(QUESTION_CODES)}.")
        return code


class ImportQuestionSerializer(serializers.Serializer[Any]):
    """What an import must know to read its file. The import's `detail` explains it."""

    code = serializers.CharField(help_text=f"One of {', '.join(QUESTION_CODES)}.")
    answers = serializers.SerializerMethodField(help_text="The meaning of each likely answer, by that answer.")

    def get_answers(self, asked: Risk) -> dict[str, str]:
        return {answer: ANSWERS[Question(asked.question)][answer] for answer in asked.choices}


class ImportRiskSerializer(serializers.Serializer[Any]):
    """A reason for which an import waits or holds exports, or which was accepted for it."""

    kind = serializers.CharField(help_text=f"One of {', '.join(RiskKind)}.")
    summary = serializers.CharField()


class ImportProblemSerializer(serializers.Serializer[Any]):
    """A row of an imported file that was skipped, or of which something was not imported."""

    line = serializers.IntegerField()
    message = serializers.CharField()


class ImportColumnSerializer(serializers.Serializer[Any]):
    """What an import does to one field."""

    headers = serializers.ListField(child=serializers.CharField(), help_text="The columns that fill the field.")
    field = serializers.CharField()
    changed = serializers.IntegerField(help_text="Existing contacts that get another value, or their first.")
    emptied = serializers.IntegerField(help_text="Existing contacts that lose their value.")
    invalid = serializers.IntegerField(help_text="Rows whose value cannot be parsed, changed or not.")
    invalid_lines = serializers.ListField(child=serializers.IntegerField(), help_text="Up to 100 of those rows.")


class ImportSerializer(serializers.ModelSerializer[ContactImport]):
    """An import of contacts, of the entries of a list, or of objections.

    The counts are a preview while the status is `Waiting`. They are final when the status is `Completed`.
    """

    tenant = serializers.SlugField(source="tenant.slug")
    target = serializers.CharField(help_text=f"One of {', '.join(ImportTarget.values)}.")
    list = serializers.UUIDField(source="target_list_id", allow_null=True)
    feed = serializers.CharField(
        source="feed.name", allow_null=True, help_text="Null until the file is read, and while it would start a feed."
    )
    status = serializers.CharField(help_text=f"One of {', '.join(ImportStatus.values)}.")
    detail = serializers.SerializerMethodField(
        help_text="Why the import is queued, is waiting or has ended early, or a warning about its sync."
    )
    question = ImportQuestionSerializer(
        allow_null=True, help_text="If a waiting import has one, it has no preview, and needs an answer."
    )
    kept_newer = serializers.IntegerField(help_text="Contacts for which newer data takes precedence over this import.")
    late_opt_outs = serializers.IntegerField(help_text="Contacts whose opt-out in this import replaces a newer value.")
    kept_opt_outs = serializers.IntegerField(help_text="Contacts that keep an opt-out which this file cannot end.")
    risks = ImportRiskSerializer(many=True)
    columns = ImportColumnSerializer(many=True)
    problems = ImportProblemSerializer(many=True, help_text="The first 100 rows of each kind.")
    notes = serializers.ListField(child=serializers.CharField(), help_text="How the whole file was read.")
    ignored_columns = serializers.ListField(child=serializers.CharField())

    class Meta:
        model = ContactImport
        fields = (
            "id",
            "tenant",
            "source",
            "target",
            "list",
            "feed",
            "mode",
            "status",
            "detail",
            "question",
            "rows_read",
            "percent",
            *COUNTS,
            "kept_newer",
            "late_opt_outs",
            "kept_opt_outs",
            "risks",
            "columns",
            "problems",
            "notes",
            "ignored_columns",
            "preview_digest",
            "as_of",
            "created_by",
            "created_at",
            "confirmed_by",
            "finished_at",
        )

    def get_detail(self, record: ContactImport) -> str:
        return describe_wait(record) if record.status == ImportStatus.QUEUED else record.detail


IMPORT_ID: Final = OpenApiParameter("import_id", uuid.UUID, OpenApiParameter.PATH)
CREATE_RESPONSES: Final = {
    **schema.WRITE_ERRORS,
    201: schema.response("Queued. Poll the import for its result.", ImportSerializer),
    200: schema.response("An idempotent replay: the import in its current state.", ImportSerializer),
    409: schema.response("`IdReused`: the ID belongs to a different request."),
    415: schema.response("`UnsupportedMediaType`: the body must be CSV, XLSX or JSON Lines, or a ZIP or gzip archive."),
}
DECISION_RESPONSES: Final = {
    **schema.WRITE_ERRORS,
    200: ImportSerializer,
    409: schema.response("`NotChanged`: the import's status or preview is different now."),
}
_FILE_SCHEMA: Final = {
    "type": "string",
    "format": "binary",
    "description": f"CSV or XLSX, which may be compressed. Send JSON Lines as `{JSON_LINES_TYPES[0]}`.",
}
# A generated client sends every file as the first type that has "json" in its name, or else as the first type.
FILE_BODY: Final = dict.fromkeys(DETECTED_TYPES, _FILE_SCHEMA)


class FileViewSet(ClientViewSet):
    """The base of the endpoints that queue imports and list them."""

    pagination_class = Pagination

    def list_imports(self, imports: QuerySet[ContactImport]) -> Response:
        page = self.paginate(
            imports.select_related("tenant", "feed").defer("sample", "feed__accepted_risks"), "-created_at", "-id"
        )
        return self.get_paginated_response(ImportSerializer(page, many=True).data)

    def submit(self, **values: Any) -> Response:
        """Queue an import of the request body. `values` are those of the `ContactImport`, including its tenant."""
        record = ContactImport(
            id=self.query.get("id") or uuid.uuid4(),
            source=ImportSource.API,
            mode=self.query.get("mode", ImportMode.MERGE),
            settings=self._read_settings(),
            as_of=self.query.get("as_of"),
            created_by=self.actor,
            **values,
        )
        with TemporaryFile() as file:
            body_hash = self._receive(file)
            # The digest tells a retry of this request from another request with the same ID.
            target = [str(record.tenant_id), record.target, str(record.target_list_id)]
            terms = [*target, record.created_by, record.mode, record.settings.as_json(), body_hash]
            if record.as_of:
                terms.append(record.as_of.isoformat())
            record.request_digest = hashlib.sha256(json.dumps(terms, sort_keys=True).encode()).hexdigest()
            try:
                submit_import(record, file)
            except IntegrityError:
                earlier = ContactImport.objects.filter(id=record.id, request_digest=record.request_digest).first()
                if earlier is None:
                    return error_response(409, "IdReused", "This ID belongs to a different request.")
                return Response(ImportSerializer(earlier).data)
        return self.respond_queued(record)

    def respond_queued(self, record: ContactImport) -> Response:
        route = "api:objection-file" if record.target == ImportTarget.OBJECTIONS else "api:import"
        location = reverse(route, args=[record.id], request=self.request)
        return Response(ImportSerializer(record).data, status=201, headers={"Location": location})

    def _read_settings(self) -> ImportSettings:
        media_type, parameters = parse_header_parameters(self.request.content_type)
        if media_type not in MEDIA_TYPES:
            raise exceptions.UnsupportedMediaType(media_type, f"Send one of: {', '.join(MEDIA_TYPES)}.")
        # The worker recognizes and unpacks a compressed body.
        if self.request.headers.get("Content-Encoding", "identity").lower() not in CONTENT_CODINGS:
            raise exceptions.UnsupportedMediaType(media_type, "The only supported Content-Encoding is gzip.")
        is_json_lines = media_type in JSON_LINES_TYPES
        if is_json_lines and (unused := self.query.keys() & LAYOUT_OPTIONS):
            raise exceptions.ValidationError({name: ["This option does not apply to JSON Lines."] for name in unused})
        options = {name: value for name, value in self.query.items() if name in ImportSettings.model_fields}
        if "charset" in parameters and media_type == "text/csv" and "encoding" not in options:
            options["encoding"] = _find_encoding(parameters["charset"])
        answered: ImportSettings = options.pop("answers", AUTOMATIC)
        return answered.replace(is_json_lines=is_json_lines, feed_name=self.query.get("feed", ""), **options)

    def _receive(self, file: IO[bytes]) -> str:
        """Copy the request body to `file` and return its SHA-256."""
        if self.request.stream is None:
            raise exceptions.ParseError("Send the file as the request body.")
        size = int(self.request.headers["Content-Length"])
        if size > MAX_FILE_BYTES:
            raise TooLargeError(TOO_LARGE)
        digest = hashlib.sha256()
        while block := self.request.stream.read(CHUNK_BYTES):
            digest.update(block)
            file.write(block)
        if file.tell() != size:  # a full import of the part that arrived would delete the rest
            raise exceptions.ParseError("The body is shorter than its Content-Length.")
        return digest.hexdigest()


class ImportViewSet(FileViewSet):
    """API endpoints for the imports of contacts, and for following those of lists."""

    required_scopes: ClassVar = dict.fromkeys(
        ("list", "retrieve", "create", "confirm", "answer", "cancel"), ClientScope.IMPORT
    )
    throttle_scopes: ClassVar = {"cancel": "cancel"}
    queries: ClassVar = {"list": PageQuery, "create": ImportQuery}
    targets: ClassVar = [ImportTarget.CONTACTS, ImportTarget.LIST]

    @schema.operation("list_imports", {200: ImportSerializer(many=True), **schema.COMMON_ERRORS})
    def list(self, _request: Request) -> Response:
        """List imports, newest first."""
        return self.list_imports(self._visible)

    @schema.operation("read_import", {200: ImportSerializer, **schema.LOOKUP_ERRORS}, IMPORT_ID)
    def retrieve(self, _request: Request, import_id: str) -> Response:
        """Read an import's progress or result."""
        return Response(ImportSerializer(self._find(import_id)).data)

    @schema.operation("create_import", CREATE_RESPONSES, ImportQuery, schema.LOCATION, request=FILE_BODY)
    def create(self, _request: Request) -> Response:
        """Queue an import of the request body, which is CSV, XLSX or JSON Lines, and may be compressed.

        Send JSON Lines as `application/x-ndjson`. The other formats are recognized by their content.
        """
        return self.submit(tenant=self.tenant)

    @schema.operation("confirm_import", DECISION_RESPONSES, IMPORT_ID, request=ImportConfirmation)
    def confirm(self, _request: Request, import_id: str) -> Response:
        """Confirm an import that was created through the API and is waiting for confirmation.

        If the import would now make different changes than its preview showed, you must confirm it again.
        """
        record = self._find(import_id, source=ImportSource.API)
        if record.question:
            return error_response(409, "NotChanged", f"The import needs an answer instead. {record.detail}")
        digest = self.read_body(ImportConfirmation)["preview_digest"]
        confirm_import(record, digest, self.actor)
        record.refresh_from_db()
        if not record.confirmed_by or record.preview_digest != digest:
            return error_response(409, "NotChanged", "The import is not waiting with this preview. Read it again.")
        return Response(ImportSerializer(record).data)

    @schema.operation("answer_import", DECISION_RESPONSES, IMPORT_ID, request=ImportAnswer)
    def answer(self, _request: Request, import_id: str) -> Response:
        """Answer the question of an import that was created through the API, and queue the import again.

        The answer also applies to the later files of its feed.
        """
        record = self._find(import_id, source=ImportSource.API)
        body = self.read_body(ImportAnswer)
        try:
            is_answered = answer_questions(record, {body["question"]: body["answer"]}, self.actor)
        except ContactDataError as error:
            raise exceptions.ValidationError({"answer": [str(error)]}) from None
        if not is_answered:
            return error_response(409, "NotChanged", "The import is not waiting with this question. Read it again.")
        record.refresh_from_db()
        return Response(ImportSerializer(record).data)

    @schema.operation("cancel_import", DECISION_RESPONSES, IMPORT_ID)
    def cancel(self, _request: Request, import_id: str) -> Response:
        """Cancel an unfinished import that was created through the API."""
        record = self._find(import_id, source=ImportSource.API)
        self.read_body(StrictSerializer)
        cancel_import(record, self.actor)
        record.refresh_from_db()
        if record.status != ImportStatus.CANCELED:
            return error_response(409, "NotChanged", "The import has already finished.")
        return Response(ImportSerializer(record).data)

    @property
    def _visible(self) -> QuerySet[ContactImport]:
        return self.scope.narrow(ContactImport.objects.filter(target__in=self.targets))

    def _find(self, import_id: str, **conditions: str) -> ContactImport:
        parsed_id = as_uuid(import_id)
        record = self._visible.filter(id=parsed_id, **conditions).first() if parsed_id else None
        if record is None:
            raise exceptions.NotFound
        return record


@extend_schema_view(
    list=extend_schema(operation_id="list_objection_files"),
    retrieve=extend_schema(operation_id="read_objection_file"),
)
class ObjectionFileViewSet(ImportViewSet):
    """API endpoints for files of objections. They are imports, but need the scope for privacy requests."""

    required_scopes: ClassVar = dict.fromkeys(ImportViewSet.required_scopes, ClientScope.PRIVACY)
    queries: ClassVar = {"list": PageQuery, "create": ObjectionFileQuery}
    targets: ClassVar = [ImportTarget.OBJECTIONS]

    @schema.operation("create_objection_file", CREATE_RESPONSES, ObjectionFileQuery, schema.LOCATION, request=FILE_BODY)
    def create(self, _request: Request) -> Response:
        """Queue a file that records one objection for each row.

        Its columns are `external_id`, `email`, `phone`, or `name` with `street` and `postal_code`.
        """
        return self.submit(tenant=self.tenant, target=ImportTarget.OBJECTIONS)

    @schema.operation("confirm_objection_file", DECISION_RESPONSES, IMPORT_ID, request=ImportConfirmation)
    def confirm(self, request: Request, import_id: str) -> Response:
        """Confirm a file of objections that was sent through the API and is waiting for confirmation."""
        return super().confirm(request, import_id)

    @schema.operation("answer_objection_file", DECISION_RESPONSES, IMPORT_ID, request=ImportAnswer)
    def answer(self, request: Request, import_id: str) -> Response:
        """Answer the question of a file of objections that was sent through the API, and queue the file again."""
        return super().answer(request, import_id)

    @schema.operation("cancel_objection_file", DECISION_RESPONSES, IMPORT_ID)
    def cancel(self, request: Request, import_id: str) -> Response:
        """Cancel an unfinished file of objections that was sent through the API."""
        return super().cancel(request, import_id)
