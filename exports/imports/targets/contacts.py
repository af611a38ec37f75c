"""The importers that change contacts: from a file or a sync, and by converting or deleting a field."""

from collections.abc import Mapping
from contextlib import AbstractContextManager, nullcontext
from typing import IO

from exports.choices import FieldType
from exports.contacts.currencies import suggest_currency
from exports.contacts.fields import ContactDataError, add_field, find_free_label, get_fields, mark_opt_out
from exports.contacts.locks import MAX_IMPORT_WAIT_SECONDS, lock_store, wait_for_lock
from exports.contacts.store import ContactWriter, changing_contacts
from exports.contacts.write_log import NewerWrites, WriteTime, log_write
from exports.files.list_conditions import find_listed
from exports.files.temporary import open_temporary
from exports.import_settings import Question
from exports.imports.applying.pipeline import OptOutPipeline, Pipeline
from exports.imports.checking.age import get_write_time, renew_age
from exports.imports.checking.date_orders import OPPOSITES, find_refutation
from exports.imports.checking.lost_rows import check_lost_rows
from exports.imports.checking.missing_columns import check_missing_columns
from exports.imports.earlier_mappings import MappingHistory
from exports.imports.mapping.field_uses import group_field_uses, may_hold_opt_outs
from exports.imports.mapping.headers import make_label
from exports.imports.mapping.new_fields import choose_new_roles
from exports.imports.mapping.opt_out_labels import suggest_purposes
from exports.imports.mapping.settings import find_guessed_columns, get_parse_options, resolve_settings
from exports.imports.mapping_changes import check_mapping_changes
from exports.imports.reading.tables import Table
from exports.imports.reporting.report import Report
from exports.imports.state.sync_files import has_only_opt_outs
from exports.imports.targets.field_changes import changing_field, read_field
from exports.imports.targets.importer import Importer
from exports.models import ContactField, ImportMode
from exports.models.import_fields import Risk


class ContactImporter(Importer):
    def open(self, file: IO[bytes] | None) -> AbstractContextManager[Table]:
        if file is None:
            raise ContactDataError("The sync has been deleted.")
        self._file = file
        return self.open_file(file)

    def needs_mapping(self) -> bool:
        return self.record.needs_review and self.settings.id_column is None

    def apply(self, table: Table) -> Report:
        history = MappingHistory(self.record, table.header)
        report = Report(resolve_settings(history, table))
        missing = check_missing_columns(history, report.settings)
        if missing and not self.record.needs_review and not self.record.preview_digest:
            raise ContactDataError(str(missing))
        self._add_fields(table, report)
        _save_rows(self, table, report, get_write_time(self.record))
        self._check_date_order(table, report)
        # Store a column of dial codes even if it has no field, so that `ContactImport.header` includes it.
        without_field = dict.fromkeys(report.joined_columns, "")
        report.settings = report.settings.replace(columns=without_field | report.settings.columns)

        report.risks = self._check_guesses(history, report) + report.risks
        if missing:
            report.risks.append(missing)
        report.further_risks = check_mapping_changes(history, report.settings)
        if report.lost_rows and self._may_have_opt_outs(report):
            report.further_risks += check_lost_rows(self.record, report, "Any opt-outs in them would be lost.")
        return report

    def on_completed(self, report: Report) -> None:
        renew_age(self.record, report.imported)

    def _may_have_opt_outs(self, report: Report) -> bool:
        fields = get_fields(self.record.tenant_id)
        uses = group_field_uses(self.record.tenant_id)
        return any(may_hold_opt_outs(fields[key], uses[key]) for key in report.columns)

    def _add_fields(self, table: Table, report: Report) -> None:
        fields = get_fields(self.record.tenant_id)
        roles = choose_new_roles(table.header, report.settings, fields)
        for name in table.header:
            key = report.settings.columns.get(name, "")
            field_type = report.settings.field_types.get(key)
            if field_type and not (key in fields and fields[key].type == field_type):
                label = find_free_label(make_label(name, key), fields.values())
                fields[key] = add_field(self.record.tenant_id, key, label, field_type, roles.get(key))
            # The field may have been added, and marked, since the user chose this mapping.
            if key in report.settings.opt_out_values and not fields[key].opt_out_value:
                mark_opt_out(fields[key], report.settings.opt_out_values[key], suggest_purposes(fields[key].label))

    def _check_date_order(self, table: Table, report: Report) -> None:
        """Raise QuestionError if the file refutes an order of day and month that no script has stated for it."""
        order = report.settings.date_order
        is_stated = self.settings.date_order and not self.record.needs_review  # The mapping page preselects it.
        if order is None or order not in OPPOSITES or is_stated:
            return
        fields = get_fields(self.record.tenant_id)
        dates = [column for key, column in report.columns.items() if fields[key].type == FieldType.DATE]
        if not any(column.counts["invalid"] for column in dates):
            return

        with self.open_file(self._file) as reopened:  # The rows of a table can be read only once.
            headers = [name for column in dates for name in column.headers]
            question = find_refutation(reopened, headers, order, self.check_stop)
        if question and not table.answers.use(Question.DATE_ORDER):
            raise question

    def _check_guesses(self, history: MappingHistory, report: Report) -> list[Risk]:
        """Return a risk for each column whose field neither a user nor an earlier import has chosen.

        A header that is exactly a field's key is the sender's own choice, and suffices to fill empty values.
        """
        fields = get_fields(self.record.tenant_id)
        risks = []
        for name, key in find_guessed_columns(history, report.settings).items():
            if name != key or report.columns[key].overwritten:
                summary = f"The new column “{name}” would be imported into “{fields[key].label}”."
                risks.append(Risk(summary, "Is that the right field?"))
        return risks


class FieldImporter(Importer):
    def open(self, _file: IO[bytes] | None) -> AbstractContextManager[Table]:
        return nullcontext(read_field(self.record.tenant_id, self.settings))

    def apply(self, table: Table) -> Report:
        report = Report(self.settings)
        # The table is read from the store, so a write during the scan would be lost.
        wait_for_lock(lock_store, self.record.tenant_id, MAX_IMPORT_WAIT_SECONDS, self.check_stop)
        listed = find_listed(self.record.tenant_id)
        former_fields = get_fields(self.record.tenant_id)
        with changing_field(self.record.tenant_id, self.settings):
            _save_rows(self, table, report, time=None, former_fields=former_fields)
        report.risks.clear()  # the user asked for this change, and always sees its preview
        for name, numbers in find_listed(self.record.tenant_id).items():
            if released := len(listed.get(name, numbers) - numbers):
                summary = f"Contacts that would no longer be on the list “{name}”: {released:,}."
                report.risks.append(Risk(summary, "Exports that leave out this list would send them."))
        return report


def _save_rows(
    importer: Importer,
    table: Table,
    report: Report,
    time: WriteTime | None,
    former_fields: Mapping[str, ContactField] | None = None,
) -> None:
    """Import the rows. A field change has no `time`, because it brings no new data."""
    tenant_id = importer.record.tenant_id
    _detect_currencies(importer, table, report)
    is_full = importer.record.mode == ImportMode.FULL
    pipeline: Pipeline
    if has_only_opt_outs(importer.record):
        table.notes.append("This running list equals the last one. Only its opt-outs in marked fields count again.")
        pipeline = OptOutPipeline(tenant_id, table, report, checkpoint=importer.checkpoint)
    else:
        pipeline = Pipeline(tenant_id, table, report, is_full=is_full, checkpoint=importer.checkpoint)
    with open_temporary() as spool:
        # Parsing is slow, so it comes before the lock that makes other writers wait.
        pipeline.scan(spool)
        wait_for_lock(lock_store, tenant_id, MAX_IMPORT_WAIT_SECONDS, importer.check_stop)
        with changing_contacts(tenant_id) as linker:
            newer = NewerWrites.load(tenant_id, time) if time else None
            writer = ContactWriter(tenant_id, get_parse_options(report.settings), linker, former_fields)
            pipeline.apply(spool, writer, newer)
            if time:
                sync = importer.record.sync
                log_write(tenant_id, time, pipeline.get_coverage(is_running_list=bool(sync and sync.is_running_list)))


def _detect_currencies(importer: Importer, table: Table, report: Report) -> None:
    """Give each number field without a currency the one that most of its first values name."""
    undecided = ContactField.objects.filter(tenant_id=importer.record.tenant_id, type=FieldType.NUMBER, currency="")
    for index, name in enumerate(table.header):
        key = report.settings.columns.get(name)
        if key and (currency := suggest_currency(row[index] for row in table.sample)):
            undecided.filter(key=key).update(currency=currency)
