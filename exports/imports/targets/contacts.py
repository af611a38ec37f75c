"""The importers that change contacts: from a file or a sync, and by converting or deleting a field."""

from collections.abc import Mapping
from contextlib import AbstractContextManager, nullcontext
from dataclasses import replace
from typing import IO

from exports.choices import FieldType
from exports.contacts.currencies import suggest_currency
from exports.contacts.fields import ContactDataError, add_field, find_free_label, get_fields, mark_opt_out
from exports.contacts.locks import MAX_IMPORT_WAIT_SECONDS, lock_store, wait_for_lock
from exports.contacts.opt_outs import OptOutGuard
from exports.contacts.reports import Reporter
from exports.contacts.store import ContactWriter, changing_contacts
from exports.contacts.write_log import NewerWrites, WriteTime, log_write
from exports.files.list_conditions import find_listed
from exports.files.temporary import open_temporary
from exports.import_settings import ImportSettings, Question
from exports.imports.applying.pipeline import OptOutPipeline, Pipeline
from exports.imports.checking.age import get_write_time, renew_age
from exports.imports.checking.date_orders import OPPOSITES, find_refutation
from exports.imports.checking.feed_checks import FeedChecks
from exports.imports.checking.lost_rows import check_lost_rows
from exports.imports.checking.missing_columns import check_missing_columns
from exports.imports.checking.new_consents import check_new_consents
from exports.imports.feeds.inheritance import prepare_mapping
from exports.imports.mapping.field_uses import find_guarded_keys
from exports.imports.mapping.headers import make_label
from exports.imports.mapping.new_fields import choose_new_roles
from exports.imports.mapping.refusals import find_purposes
from exports.imports.mapping.settings import get_parse_options, resolve_settings
from exports.imports.reading.questions import QuestionError
from exports.imports.reading.tables import Table
from exports.imports.reporting.report import Report
from exports.imports.state.sync_files import has_only_opt_outs, is_current_running_list
from exports.imports.targets.field_changes import changing_field, read_field
from exports.imports.targets.importer import Importer
from exports.models import AuditEntry, ContactField, ImportMode
from exports.models.import_fields import Risk, RiskKind


class ContactImporter(Importer):
    def open(self, file: IO[bytes] | None) -> AbstractContextManager[Table]:
        if file is None:
            raise ContactDataError("The sync has been deleted.")
        self._file = file
        return self.open_file(file)

    def needs_mapping(self) -> bool:
        return self.record.needs_review and self.settings.id_column is None

    def apply(self, table: Table) -> Report:
        record = self.record
        match = self.find_feed(table)
        source = prepare_mapping(match, table.sample)
        settings, questions = resolve_settings(source, table, is_reviewed=record.needs_review)
        missing = check_missing_columns(match, settings)
        if missing and missing.kind is RiskKind.MISSING_COLUMNS and record.names_only_choices:
            raise ContactDataError(str(missing))
        if questions:
            if missing:  # The new column may be the missing one under another name.
                questions[0] = replace(questions[0], note=f"{questions[0].note} {missing}")
            raise QuestionError(*questions)

        report = Report(settings)
        checks = FeedChecks(match, table.sample, settings)
        marked_before = {key for key, field in get_fields(record.tenant_id).items() if field.opt_out_value}
        self._add_fields(table, report)
        _save_rows(self, table, report, get_write_time(record))
        self._check_date_order(table, report)

        report.risks = [*checks.check_guesses(report), *report.risks, *filter(None, [missing])]
        report.further_risks = [*checks.check_new_feed(report), *checks.check_changes()]
        report.further_risks += check_new_consents(record.tenant_id, report, marked_before)
        if report.lost_rows and not find_guarded_keys(record.tenant_id).isdisjoint(report.columns):
            report.further_risks += check_lost_rows(match, report, "Any opt-outs in them would be lost.")
        table.notes += checks.list_notes()
        return report

    def on_completed(self, report: Report) -> None:
        renew_age(self.record, report.imported)

    def _add_fields(self, table: Table, report: Report) -> None:
        fields = get_fields(self.record.tenant_id)
        roles = choose_new_roles(table.header, report.settings, fields)
        for name in table.header:
            key = report.settings.columns.get(name, "")
            field_type = report.settings.field_types.get(key)
            if field_type and not (key in fields and fields[key].type == field_type):
                label = find_free_label(make_label(name, key), fields.values())
                fields[key] = add_field(self.record.tenant_id, key, label, field_type, roles.get(key))
            # The field may have been added, and answered for, since the user chose this mapping.
            is_flag = key in fields and fields[key].type == FieldType.BOOLEAN
            if is_flag and not (fields[key].opt_out_value or fields[key].holds_no_opt_out):
                self._mark(fields[key], name, table, report.settings)

    def _mark(self, field: ContactField, column: str, table: Table, settings: ImportSettings) -> None:
        value = settings.opt_out_values.get(field.key, "")
        if not value and column not in settings.opt_out_answers:
            return
        mark_opt_out(field, value, find_purposes(settings, column))
        AuditEntry.objects.record(
            self.record.created_by, "Changed field", field, f"{field.opt_out_label}. {self.record}."
        )
        if value and not self.record.needs_review:  # A user sees the mark beside its column.
            table.notes.append(f"The field “{field.label}” is marked: {field.opt_out_label}.")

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
                report.risks.append(
                    Risk(RiskKind.CHANGED_VALUES, summary, "Exports that leave out this list would send them.")
                )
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
    feed_id = importer.match.feed.id if importer.match else None
    pipeline: Pipeline
    if has_only_opt_outs(importer.record):
        table.notes.append("This running list equals the last one. Only its opt-outs in marked fields count again.")
        pipeline = OptOutPipeline(tenant_id, table, report, feed_id, checkpoint=importer.checkpoint)
    else:
        pipeline = Pipeline(tenant_id, table, report, feed_id, is_full=is_full, checkpoint=importer.checkpoint)
    with open_temporary() as spool:
        # Parsing is slow, so it comes before the lock that makes other writers wait.
        pipeline.scan(spool)
        wait_for_lock(lock_store, tenant_id, MAX_IMPORT_WAIT_SECONDS, importer.check_stop)
        with changing_contacts(tenant_id) as linker:
            newer = NewerWrites.load(tenant_id, time) if time else None
            writer = ContactWriter(tenant_id, get_parse_options(report.settings), linker, former_fields)
            # A field change is no report, and never changes a marked field.
            guard = OptOutGuard(tenant_id, get_fields(tenant_id) if feed_id else {}, Reporter(feed_id))
            pipeline.apply(spool, writer, guard, newer)
            # A row that cannot be used may be that of a contact which is still listed.
            if report.imported and not report.lost_rows and is_current_running_list(importer.record):
                guard.forget_all_but(pipeline.get_named())
            guard.finish(writer)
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
