"""What really happened in a simulation, and the sentences of the console that claim to know it."""

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, NamedTuple
from uuid import UUID

from exports.models import ExportJob


class FolderFile(NamedTuple):
    """A file in the partner's folder. `sender` is None if no export has put it there."""

    name: str
    sender: UUID | None


@dataclass
class Truth:
    """Observed at the partner and at the users' desks. Of an export, it reads only the ID and the delivery key.

    Attributes:
        asked: The names, or else the delivery keys, of the files about which someone has asked the partner.
        sent: The name of the file that each export has published.
        found: What lay under an export's file name when a worker ran it.
        started: The exports that no worker can start again, because one has begun to deliver, or they have ended.
        promised: The exports of which a page has said that they will not be sent.
        checked: The subjects of the claims that were read, so that a test can tell that its check is not idle.
    """

    inbox: Path
    asked: set[str] = field(default_factory=set)
    sent: dict[UUID, str] = field(default_factory=dict)
    found: dict[UUID, FolderFile] = field(default_factory=dict)
    started: set[UUID] = field(default_factory=set)
    promised: set[UUID] = field(default_factory=set)
    checked: set[str] = field(default_factory=set)

    def was_asked(self, job: ExportJob) -> bool:
        return any(job.delivery_key in name for name in self.asked)

    def find_sender(self, job: ExportJob) -> UUID | None:
        """Return the export that has published a file with the delivery key of `job`, if any."""
        return next((sender for sender, name in self.sent.items() if job.delivery_key in name), None)

    def find_in_folder(self, job: ExportJob) -> FolderFile | None:
        path = next(self.inbox.glob(f"mailing-*{job.delivery_key}.csv"), None)
        return FolderFile(path.name, self.find_sender(job)) if path else None

    def list_found(self, job: ExportJob) -> list[FolderFile]:
        """Return what the exports with the delivery key of `job` have found in their way."""
        same_key = ExportJob.objects.filter(delivery_key=job.delivery_key).values_list("id", flat=True)
        return [self.found[job_id] for job_id in same_key if job_id in self.found]

    def check_open_page(self, url: str, fixed_text: str) -> None:
        """Fail if a page that was left open still makes a claim about the present that has become false."""
        self.check(url, " ".join(re.findall(PRESENT, fixed_text)))

    def check(self, url: str, text: str) -> None:
        """Fail if the text of a page about an export contradicts what happened."""
        job = find_export(url)
        if job is None:
            return
        for claim in CLAIMS:
            if sentence := re.search(claim.pattern, text):
                self.checked.add(claim.subject)
                assert claim.is_true(self, job), f"False claim about {claim.subject}: “{sentence[0]}” at {url}"
        if re.search(PROMISE, text):
            self.promised.add(job.id)


def find_export(url: str) -> ExportJob | None:
    """Return the export that a page is about."""
    match = re.search(r"/exportjob/([0-9a-f-]{36})/", url)
    return ExportJob.objects.get(id=match[1]) if match else None


class Claim(NamedTuple):
    subject: str
    pattern: str
    is_true: Callable[[Truth, ExportJob], bool]


ASKING: Final = "asking the partner"
SENDING: Final = "what was sent"
OWNERSHIP: Final = "whose file lies there"
STARTING: Final = "whether it can start"

WILL_START: Final = (
    r"It starts (?:as soon as|by itself|when|once)|Starts in|It can still be cancelled|If you cancel it now"
)
CLAIMS: Final = (
    Claim(
        ASKING,
        r"Was the partner asked[^?]*\? Yes\.|The partner (was asked|said|says|confirmed|could not tell|describe[sd])",
        Truth.was_asked,
    ),
    Claim(ASKING, r"The partner was not asked", lambda truth, job: not truth.was_asked(job)),
    Claim(
        SENDING,
        r"Nothing (was|has been) (sent|delivered)\.|This export delivered nothing|The file was not delivered"
        r"|The partner did not get the file"
        r"|The records prove that it did not arrive",
        lambda truth, job: job.id not in truth.sent,
    ),
    Claim(
        SENDING,
        r"This export was not sent|No file of this export was delivered",
        lambda truth, job: truth.find_sender(job) is None,
    ),
    Claim(
        SENDING,
        r"(?<!export: )Delivered\. |The records prove that (it|this file) arrived",
        lambda truth, job: job.id in truth.sent,
    ),
    Claim(SENDING, r"The original export had arrived", lambda truth, job: job.original_id in truth.sent),
    Claim(
        OWNERSHIP,
        r"already ha[sd] another file|bytes instead of|but other content",
        lambda truth, job: any(file.sender is None for file in truth.list_found(job)),
    ),
    Claim(OWNERSHIP, r"folder already had a file", lambda truth, job: bool(truth.list_found(job))),
    Claim(OWNERSHIP, r"The file is in the partner's folder", lambda truth, job: truth.find_in_folder(job) is not None),
    Claim(
        STARTING,
        WILL_START,
        lambda truth, job: job.id not in truth.started,
    ),
)
"""The patterns also have the wordings that were false in earlier releases, so that those cannot return."""

PRESENT: Final = rf"Nothing has been sent\.|{WILL_START}"
PROMISE: Final = r"It will not be resent automatically|Nothing will be sent|Cancelled (while waiting|before it started)"
