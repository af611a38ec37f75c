"""Starts or checks the export that a `CreationBody` describes, for the API and for `start_export`."""

import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, Final

from django.db import OperationalError
from psycopg.errors import QueryCanceled
from rest_framework.exceptions import ValidationError

from exports.actions import create_export as creation
from exports.actions.check_export import Forecast, check_export
from exports.contacts.fields import get_fields
from exports.errors import SelectionError
from exports.files.opt_outs import NO_STOP_FILE, selects_opt_outs
from exports.files.selections import build_selection
from exports.files.typed_values import check_joined_values
from exports.models import Destination, ExportJob, Selection
from exports.queries.mailings import Mailing

CHECK_TOO_SLOW: Final = "The contacts could not be counted in time. You can start the export without a check."


class NewExport:
    """The caller has checked the actor's access. Both methods raise REST framework's ValidationError."""

    def __init__(self, destination: Destination, actor: str, body: dict[str, Any]) -> None:
        self.destination = destination
        self.actor = actor
        self.body = body
        self.job_id = body.get("id") or uuid.uuid4()
        self.selection: Selection | None = None
        self.unknown_ids: list[str] = []
        if requested := body.get("selection"):
            self.selection, self.unknown_ids = build_selection(
                destination.tenant_id,
                self.job_id,
                requested.get("conditions", ()),
                requested.get("external_ids"),
                requested.get("one_row_per"),
                is_stop_file=requested.get("is_stop_file"),
                not_sent_recently=requested.get("not_sent_recently"),
                limit=requested.get("limit"),
            )

    def create(self) -> creation.CreationResult:
        options = {name: self.body[name] for name in ("not_before", "name", "column_values") if name in self.body}
        with _naming_the_field():
            if self.selection and not ExportJob.objects.filter(id=self.job_id).exists():  # A retry returns its export.
                self._check_conditions()
            return creation.create_export(
                self.destination, self.actor, self.job_id, selection=self.selection, **options
            )

    def check(self, *, may_view_contacts: bool) -> Forecast:
        values = self.body.get("column_values", {})
        with _naming_the_field():
            if self.selection:
                self._check_conditions()
            creation.check_starter(self.destination)
            creation.check_terms(self.destination, self.selection, values)
        name = self.body.get("name", "")
        # A script may use one name again and again.
        mailing = Mailing(self.destination, self.selection, values, name, is_new=True, routine_of=self.actor)
        not_before = self.body.get("not_before")
        try:
            return check_export(
                mailing, self.actor, self.job_id, not_before=not_before, may_view_contacts=may_view_contacts
            )
        except OperationalError as error:
            if not isinstance(error.__cause__, QueryCanceled):
                raise
            # It must not look like an outage, after which a client would repeat the slow count.
            raise ValidationError({"check": [CHECK_TOO_SLOW]}) from error

    def _check_conditions(self) -> None:
        requested = self.body["selection"]
        conditions = requested.get("conditions", ())
        fields = get_fields(self.destination.tenant_id)
        check_joined_values(conditions, fields)
        if requested.get("is_stop_file") and not selects_opt_outs(conditions, fields):
            raise SelectionError(NO_STOP_FILE)


@contextmanager
def _naming_the_field() -> Iterator[None]:
    try:
        yield
    except creation.CreationRefusedError as error:
        raise ValidationError({"destination_id": [str(error)]}) from error
    except creation.ColumnValuesError as error:
        raise ValidationError({"column_values": [str(error)]}) from error
    except SelectionError as error:
        raise ValidationError({"selection": [str(error)]}) from error
