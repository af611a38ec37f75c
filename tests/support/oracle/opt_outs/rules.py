"""A plain model of docs/reference/feeds.md: who can end an opt-out, and what a missing cell or a new column means.

It shares no code with the application. It knows each file's source, and applies every row anew, changed or not.
"""

from collections import defaultdict
from dataclasses import dataclass, field

from tests.support.oracle.opt_outs.steps import CONSENT, OPT_IN, OPT_OUT, File, Row, Source


@dataclass
class Flag:
    """One contact's marked field."""

    key: str
    text: str = ""
    reporters: dict[Source, bool] = field(default_factory=dict)
    """Whether each has written a valid opt-out, and not only an invalid value."""

    @property
    def leaves_out(self) -> bool:
        return self.text != "yes" if self.key == CONSENT else self.text not in ("no", "")

    def may_be_set(self, text: str, source: Source) -> bool:
        if text == OPT_OUT[self.key] or source is Source.WEB_FORM:
            return True
        return self.reporters.get(source, False) or self.reporters.keys() <= {source}

    def overrule(self, text: str, source: Source) -> None:
        """Keep the value. The source still reports an invalid one, or takes that back."""
        if self.key != CONSENT and text not in ("no", ""):
            self.reporters[source] = False
        else:
            self.reporters.pop(source, None)

    def write(self, text: str, source: Source) -> None:
        replaced, self.text = self.text, text
        if not self.leaves_out:
            self.reporters.clear()
        elif self.key == CONSENT:
            if text == "no" and (replaced == "yes" or self.reporters):
                self.reporters[source] = True
        else:
            self.reporters[source] = text == "yes" or self.reporters.get(source, False)


@dataclass
class Contact:
    name: str = ""
    is_live: bool = False
    flags: dict[str, Flag] = field(default_factory=lambda: {key: Flag(key) for key in OPT_OUT})

    def arrive(self, name: str) -> None:
        """Prepare for a row. Another name means that the ID has passed to someone else."""
        if name and self.name and name != self.name:
            for flag in self.flags.values():
                flag.reporters.clear()
        self.name = name or self.name
        if not self.is_live:
            self.is_live = True
            for flag in self.flags.values():
                flag.text = OPT_OUT[flag.key] if flag.reporters else ""


class Rules:
    def __init__(self) -> None:
        self.contacts: defaultdict[str, Contact] = defaultdict(Contact)

    def list_sent(self) -> set[str]:
        return {
            contact_id
            for contact_id, contact in self.contacts.items()
            if contact.is_live and not any(flag.leaves_out for flag in contact.flags.values())
        }

    def list_reporters(self, contact_id: str) -> set[Source]:
        return {source for flag in self.contacts[contact_id].flags.values() for source in flag.reporters}

    def import_file(self, file: File) -> set[str]:
        """Apply a file, and return the contacts that keep an opt-out because only others have reported it."""
        kept = set()
        for row in file.rows:
            contact = self.contacts[row.id]
            contact.arrive(row.name)
            for key, text in _read_cells(file, row).items():
                if contact.flags[key].may_be_set(text, file.source):
                    contact.flags[key].write(text, file.source)
                else:
                    contact.flags[key].overrule(text, file.source)
                    kept.add(row.id)

        for contact_id in self.contacts.keys() - {row.id for row in file.rows}:
            if file.is_full:
                self.delete(contact_id)
            if file.source is Source.REGISTER:
                for flag in self.contacts[contact_id].flags.values():
                    flag.reporters.pop(file.source, None)
        return kept

    def write(self, row: Row) -> None:
        contact = self.contacts[row.id]
        contact.arrive(row.name)
        for key, flag in contact.flags.items():
            if key in row.cells:
                flag.write(row.cells[key], Source.WEB_FORM)
            elif row.name and flag.text == OPT_IN[key]:  # A PUT empties an omitted opt-in, but no opt-out.
                flag.text = ""

    def delete(self, contact_id: str) -> None:
        self.contacts[contact_id].is_live = False

    def erase(self, contact_id: str) -> None:
        del self.contacts[contact_id]

    def end_opt_out(self, contact_id: str, key: str) -> None:
        flag = self.contacts[contact_id].flags[key]
        if flag.reporters or (flag.text and flag.leaves_out):  # A consent that was never given is no opt-out.
            flag.text = OPT_IN[key]
            flag.reporters.clear()

    def forget_reports(self, source: Source) -> None:
        for contact in self.contacts.values():
            for flag in contact.flags.values():
                flag.reporters.pop(source, None)


def _read_cells(file: File, row: Row) -> dict[str, str]:
    """Return the text of each marked field that a row says something about."""
    texts = {}
    for key in file.labels.keys() & OPT_OUT.keys():
        if key in row.cells:
            texts[key] = row.cells[key]
        elif file.is_json_lines and not file.is_full:
            continue
        elif key == CONSENT or not any(other.cells.get(key) == "no" for other in file.rows):
            texts[key] = ""
    return texts
