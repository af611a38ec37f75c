"""A partner that knows what it has received, and says so."""

import hashlib
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from typing import NamedTuple

from tests.support.console.bulk_reconciliation import list_folder
from tests.support.factories import Recipient


class ReceivedFile(NamedTuple):
    name: str
    content: bytes


@dataclass
class Partner:
    """A partner that expects each campaign once, and mails every complete file that it gets.

    Attributes:
        moves_files: Whether it empties its folder. Neither recovery nor a replacement can then see what arrived.
        describes_files: Whether it gives a file's name, size and checksum without being pressed for them.
        looks_only_in_folder: Whether it answers from its folder. That ends when a page sends a user back for the log.
        answers_late: Whether its first reply about several files is from the time when it had only one.
        damaged: Files that it got only in part, and cannot use.
        overlooked: The name of a file that it has, but denies for now.
        left_in_folder: The names of files that it does not move, even if it moves the others.
        strangers: The names of files in its folder that someone else has put there.
        recalled: The names, as they were read out, of the files that it was asked to delete without using them.
    """

    recipient: Recipient
    moves_files: bool
    describes_files: bool
    looks_only_in_folder: bool
    answers_late: bool
    mailed: list[ReceivedFile] = field(default_factory=list)
    damaged: list[ReceivedFile] = field(default_factory=list)
    overlooked: str = ""
    left_in_folder: set[str] = field(default_factory=set)
    strangers: set[str] = field(default_factory=set)
    recalled: set[str] = field(default_factory=set)

    def collect(self, *, truncates: bool = False) -> None:
        for path in self.recipient.inbox.glob("mailing-*.csv"):
            if path.name in self.strangers:
                continue
            file = ReceivedFile(path.name, path.read_bytes())
            if not self.moves_files or path.name in self.left_in_folder:
                if file not in self.mailed:
                    self.mailed.append(file)
                continue

            if truncates:
                self.damaged.append(ReceivedFile(file.name, file.content[:-10]))
            else:
                self.mailed.append(file)
            path.unlink()

    def remove(self, name: str) -> None:
        (self.recipient.inbox / name).unlink()
        self.strangers.discard(name)

    def was_asked_to_delete(self, file: ReceivedFile) -> bool:
        return any(_is_called(file, name) for name in self.recalled)

    def answer(self, name: str, *, is_pressed: bool = False) -> dict[str, str]:
        """Return what the partner says about a file, as the values of the console's form."""
        if self.looks_only_in_folder and not any(self.recipient.inbox.glob(name.replace("…", "*"))):
            return _say("unsure")

        for file in self.mailed:
            if _is_called(file, name) and file.name != self.overlooked:
                return _describe(file) if self.describes_files or is_pressed else _say("received")

        for file in self.damaged:
            if _is_called(file, name):
                # The question makes the partner notice the damage, and it discards the file.
                self.damaged.remove(file)
                return _describe(file)

        return _say("missing")

    def answer_about_several(self, email: str) -> dict[str, str]:
        """Return the partner's reply to an email with several file names, as the values of the console's two boxes."""
        if self.looks_only_in_folder:
            lines = list_folder(self.recipient.inbox).splitlines()
            return {"received": "\n".join(line for line in lines if not line.endswith(tuple(self.strangers)))}

        received = [file for file in (*self.mailed, *self.damaged) if file.name != self.overlooked]
        is_late = self.answers_late
        self.answers_late = False
        if is_late:
            return {"received": "\n".join(map(self._list, received[:1]))}

        asked = [line for line in email.splitlines() if line.startswith("mailing-")]
        missing = [line for line in asked if not any(file.name in line for file in received)]
        return {"received": "\n".join(map(self._list, received)), "never_received": "\n".join(missing)}

    def _list(self, file: ReceivedFile) -> str:
        if self.describes_files or self.damaged:
            return "{sha256}  {name}".format_map(_describe(file))
        return file.name


def _is_called(file: ReceivedFile, name: str) -> bool:
    """Compare with a name that is read out from a page, which has an ellipsis for most of the delivery key."""
    return fnmatchcase(file.name, name.replace("…", "*"))


def _say(statement: str) -> dict[str, str]:
    return {"statement": statement, "name": "", "size": "", "sha256": ""}


def _describe(file: ReceivedFile) -> dict[str, str]:
    return {
        "statement": "received",
        "name": file.name,
        "size": str(len(file.content)),
        "sha256": hashlib.sha256(file.content).hexdigest(),
    }
