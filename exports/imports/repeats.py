"""Recognizes an upload that repeats an earlier one, so that its user need not choose the mode and the mapping again."""

import re
from collections.abc import Sequence
from uuid import UUID

from exports.contacts.fields import get_fields
from exports.imports.mapping import MAX_EARLIER_IMPORTS
from exports.imports.reading.import_settings import REMEMBERED_SETTINGS, ImportSettings
from exports.models import ContactImport, ImportSource, ImportStatus, ImportTarget
from exports.models.imports import ContactImportQuerySet


def find_uploads(tenant_id: UUID) -> ContactImportQuerySet:
    """Return a tenant's completed uploads of contacts, newest first."""
    uploads = ContactImport.objects.filter(tenant_id=tenant_id, source=ImportSource.CONSOLE)
    return uploads.filter(target=ImportTarget.CONTACTS, status=ImportStatus.COMPLETED).order_by("-created_at")


def inherit_choices(record: ContactImport, header: Sequence[str]) -> None:
    """Give an unmapped upload the choices of the one that it repeats, if any, without saving it.

    It gets the mode if its user has left that open, and the mapping if that decides on every column.
    """
    earlier = _find_repeated(record, header)
    if earlier is None:
        return
    settings = ImportSettings.model_validate(record.settings)
    if settings.inherits_mode:
        record.mode = earlier.mode

    before = ImportSettings.model_validate(earlier.settings)
    targets = {"", *get_fields(record.tenant_id)}
    columns = {name: key for name, key in before.columns.items() if name in header and key in targets}
    if set(header) <= {*columns, before.id_column}:
        # The number format is left out, so that it is still checked against this file's numbers.
        choices = before.model_dump(include={"id_column", *REMEMBERED_SETTINGS}, exclude={"decimal_separator"})
        record.settings = settings.replace(columns=columns, **choices).as_json()


def _find_repeated(record: ContactImport, header: Sequence[str]) -> ContactImport | None:
    """Return the latest upload all of whose imported columns this file has, preferring one with a similar name.

    Once both have been uploaded, the name tells `members-0104.csv` from `new-members.csv` with the same columns.
    """
    fitting = []
    for upload in find_uploads(record.tenant_id).only("name", "mode", "settings")[:MAX_EARLIER_IMPORTS]:
        settings = ImportSettings.model_validate(upload.settings)
        imported = {name for name, key in settings.columns.items() if key}
        if {*imported, settings.id_column} <= set(header):
            fitting.append(upload)

    def rank(upload: ContactImport) -> tuple[bool, int]:
        has_similar_name = _keep_letters(upload.name) == _keep_letters(record.name)
        return has_similar_name, len(upload.settings.get("columns", {}).keys() & set(header))

    return max(fitting, key=rank, default=None)


def _keep_letters(name: str) -> str:
    return re.sub(r"[\W\d_]", "", name.casefold())
