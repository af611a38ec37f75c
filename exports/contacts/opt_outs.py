"""Lets only a feed that has reported an opt-out end it.

A CRM that never heard of Ann's opt-out on the website says "no" every night. That is no news about her wishes, whereas
a "no" from a feed that once said "yes" is. So each write of an opt-out in a marked field is recorded as a report:

1. While a contact has reports in a field, only the files of those reporters change its value. Any one is enough.
2. A single write that names the field changes it too.
3. A write that ends the opt-out clears all its reports. So does an ID that passes to someone else.
4. A deleted contact returns with its reported opt-outs.
5. An invalid value, such as "please stop", may be a refusal or rubbish. So it is a report, but its reporter's files
   change the value only while nobody else has one. Until then, they only make or withdraw that report.

An opt-out without reports ends with any write.
"""

from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple
from uuid import UUID

from django.db.models import Subquery
from pyroaring import BitMap64

from exports.choices import OptOutValue
from exports.contacts.changes import Change, Outcome, Saved, Stored
from exports.contacts.fields import get_fields, is_invalid_refusal, is_opt_out, leaves_out
from exports.contacts.normalization import ParseOptions
from exports.contacts.reports import (
    Reporter,
    clear_reports,
    clear_row_hashes,
    find_reports,
    read_contacts,
    read_invalid,
    save_contacts_of,
    unite_contacts,
)
from exports.contacts.store import ContactWriter, changing_contacts, save_contacts
from exports.contacts.write_log import Coverage, WriteTime, log_write
from exports.models import Contact, ContactField, ContactStore, OptOutReport

_OPT_OUT_TEXTS: Final[dict[str, str]] = {OptOutValue.YES: "yes", OptOutValue.NO: "no"}
_OPT_IN_TEXTS: Final[dict[str, str]] = {OptOutValue.YES: "no", OptOutValue.NO: "yes"}


class _FieldReports:
    """The reports in one marked field, as one reporter changes them.

    Attributes:
        own: The contacts for which the reporter has written a valid opt-out.
        own_invalid: Those for which it has written an invalid value.
    """

    def __init__(self, field: ContactField, reports: Sequence[OptOutReport], reporter: Reporter) -> None:
        self.field = field
        self._own_report = OptOutReport(field=field, feed_id=reporter.feed_id, client=reporter.client)
        self._other_reports = []
        for report in reports:
            if Reporter(report.feed_id, report.client) == reporter:
                self._own_report = report
            else:
                self._other_reports.append(report)
        self.own_invalid = read_invalid(self._own_report)
        self.own = read_contacts(self._own_report) - self.own_invalid
        self.others = unite_contacts(self._other_reports)

    def has(self, number: int) -> bool:
        return number in self.own or number in self.own_invalid or number in self.others

    def clear(self, number: int) -> None:
        self.own.discard(number)
        self.own_invalid.discard(number)
        self.others.discard(number)

    def record(self, number: int, saved: Saved) -> None:
        """Note the value that the reporter has just written."""
        field = self.field
        index = field.position - 1
        before, after = saved.before.normalized[index], saved.normalized[index]
        if not leaves_out(field, saved.originals[index], after):
            self.clear(number)
        elif field.opt_out_value == OptOutValue.NO:
            # Many systems say "no consent" of everyone whom they never asked. That withdraws nothing.
            if after == OptOutValue.NO and (before == OptOutValue.YES or self.has(number)):
                self.own.add(number)
        elif after == OptOutValue.YES:
            self.own.add(number)
        else:
            self.own_invalid.add(number)

    def record_overruled(self, number: int, text: str) -> None:
        """Note a value that was not written, because of others' reports. Those may be gone one day."""
        if is_invalid_refusal(self.field, text):
            self.own_invalid.add(number)
        else:
            self.own_invalid.discard(number)

    def save(self) -> None:
        save_contacts_of(self._own_report, self.own | self.own_invalid, self.own_invalid - self.own)
        for report in self._other_reports:
            save_contacts_of(report, read_contacts(report) & self.others)


class _Overruled(NamedTuple):
    """A change as it was given, and the keys of the fields in which reports have overruled it."""

    change: Change
    keys: list[str]


class OptOutGuard:
    """Applies the rules to one reporter's changes. Use it inside `changing_contacts()`.

    Pass each change through `protect()`, give what was written to `record()`, and then call `finish()`.

    Attributes:
        kept: The contacts that keep an opt-out which the reporter's data lacks.
    """

    def __init__(self, tenant_id: UUID, fields: Mapping[str, ContactField], reporter: Reporter) -> None:
        self._tenant_id = tenant_id
        self._is_file = reporter.feed_id is not None
        marked = [field for field in fields.values() if field.opt_out_value]
        stored = list(OptOutReport.objects.filter(field__in=marked))
        self._reports: dict[str, _FieldReports] = {}
        self._reported = BitMap64()
        for field in marked:
            reports = _FieldReports(field, [report for report in stored if report.field_id == field.id], reporter)
            self._reports[field.key] = reports
            self._reported |= reports.own | reports.own_invalid | reports.others
        self._overruled: dict[str, _Overruled] = {}
        self._for_new_holders: list[Change] = []
        self.kept = BitMap64()

    def protect(self, change: Change, contact: Stored | None) -> Change:
        """Return a change that leaves its contact with the opt-outs that the reporter cannot end."""
        if contact is None or contact.number not in self._reported:
            return change
        values = dict(change.values)
        keys = []
        for key, reports in self._reports.items():
            if not self._overrules(reports, contact, values.get(key)):
                continue
            keys.append(key)
            if contact.is_live:
                del values[key]
            else:
                values[key] = _OPT_OUT_TEXTS[reports.field.opt_out_value]
        if keys:
            self._overruled[change.external_id] = _Overruled(change, keys)
        # The row's hash stays, or a CRM that never learns of these opt-outs would have its rows parsed every night.
        return change._replace(values=values)

    def _overrules(self, reports: _FieldReports, contact: Stored, text: str | None) -> bool:
        if not reports.has(contact.number):
            return False
        if text is None:
            return not contact.is_live
        must_yield = contact.number in reports.others and contact.number not in reports.own
        return self._is_file and must_yield and not is_opt_out(reports.field, text)

    def record(self, changes: Sequence[Change], results: Sequence[Saved]) -> None:
        """Note the reports that some written changes make or end."""
        if not self._reports:
            return
        passed = self._find_passed(results)
        for change, saved in zip(changes, results, strict=True):
            overruled = self._overruled.pop(change.external_id, None)
            if saved.number is None:
                continue
            if saved.number in passed:
                self._start_afresh(saved.number, overruled)
            elif overruled:
                self.kept.add(saved.number)
            for key, reports in self._reports.items():
                if overruled and key in overruled.keys:
                    if key in overruled.change.values:
                        reports.record_overruled(saved.number, overruled.change.values[key])
                elif key in change.values:
                    reports.record(saved.number, saved)

    def _find_passed(self, results: Sequence[Saved]) -> set[int]:
        """Return the reported contacts whose IDs have just passed to someone else. A trigger has decided that."""
        changed = [saved.before.number for saved in results if saved.outcome in {Outcome.ADDED, Outcome.CHANGED}]
        numbers = [number for number in changed if number in self._reported]
        if not numbers:
            return set()
        revision = Subquery(ContactStore.objects.filter(tenant_id=self._tenant_id).values("revision"))
        return set(Contact.objects.filter(id__in=numbers, first_revision__gt=revision).values_list("id", flat=True))

    def _start_afresh(self, number: int, overruled: _Overruled | None) -> None:
        for reports in self._reports.values():
            reports.clear(number)
        if overruled:
            given = overruled.change
            self._for_new_holders.append(given._replace(values=dict.fromkeys(overruled.keys, "") | dict(given.values)))

    def note_unchanged(self, key: str, numbers: BitMap64) -> None:
        """Count the contacts whose rows were overruled in a field before, and have not changed since."""
        if reports := self._reports.get(key):
            self.kept |= (numbers & reports.others) - reports.own

    def note_repeated(self, key: str, numbers: BitMap64) -> None:
        """Record the opt-outs that were not written, because these contacts have them already."""
        reports = self._reports[key]
        reports.own |= numbers if reports.field.opt_out_value == OptOutValue.YES else numbers & reports.others

    def forget_all_but(self, numbers: BitMap64) -> None:
        """Forget the reporter's reports about all other contacts."""
        for reports in self._reports.values():
            clear_row_hashes((reports.own | reports.own_invalid) - numbers)
            reports.own &= numbers
            reports.own_invalid &= numbers

    def finish(self, writer: ContactWriter) -> None:
        if self._for_new_holders:
            writer.save(self._for_new_holders)
        for reports in self._reports.values():
            reports.save()


def save_client_write(tenant_id: UUID, client: str, change: Change, options: ParseOptions) -> Saved:
    """Save an API client's single write, with the opt-outs that it reports or ends."""
    with changing_contacts(tenant_id) as linker:
        writer = ContactWriter(tenant_id, options, linker)
        guard = OptOutGuard(tenant_id, get_fields(tenant_id), Reporter(client=client))
        stored = writer.load([change.external_id])
        changes = [guard.protect(change, stored.get(change.external_id))]
        results = writer.write(writer.prepare(changes, stored))
        guard.record(changes, results)
        guard.finish(writer)
    return results[0]


def end_opt_out(contact: Contact, field: ContactField) -> None:
    """End an opt-out whoever has reported it. A deleted contact only loses its reports."""
    with changing_contacts(contact.tenant_id):
        contact.refresh_from_db()
        clear_reports(find_reports(contact.tenant_id).filter(field=field), [contact.id])
        if contact.external_id is None:
            return
        values = {field.key: _OPT_IN_TEXTS[field.opt_out_value]}
        save_contacts(contact.tenant_id, {contact.external_id: values})
        log_write(contact.tenant_id, WriteTime.now(), Coverage({field.key: BitMap64([contact.id])}))
