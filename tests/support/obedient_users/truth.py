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
    """Observed at the partner and at the users' desks. Of an export, it reads only IDs and the delivery key.

    Attributes:
        asked: The delivery keys of the files about which someone has asked the partner.
        answered: The exports for which someone has submitted the partner's answer.
        recalled: The exports whose file someone has asked the partner to delete.
        cancelled: The exports that someone has cancelled, or has tried to.
        sent: The name of the file that each export has published.
        found: What lay under an export's file name when a worker ran it.
        started: The exports that no worker can start again, because one has begun to deliver, or they have ended.
        promised: The exports of which a page has said that they will not be sent.
        checked: The subjects of the claims that were read, so that a test can tell that its check is not idle.
    """

    inbox: Path
    asked: set[str] = field(default_factory=set)
    answered: set[UUID] = field(default_factory=set)
    recalled: set[UUID] = field(default_factory=set)
    cancelled: set[UUID] = field(default_factory=set)
    sent: dict[UUID, str] = field(default_factory=dict)
    found: dict[UUID, FolderFile] = field(default_factory=dict)
    started: set[UUID] = field(default_factory=set)
    promised: set[UUID] = field(default_factory=set)
    checked: set[str] = field(default_factory=set)

    def was_asked(self, job: ExportJob) -> bool:
        return job.delivery_key in self.asked

    def find_sender(self, job: ExportJob) -> UUID | None:
        """Return the export that has published a file with the delivery key of `job`, if any."""
        return next((sender for sender, name in self.sent.items() if job.delivery_key in name), None)

    def find_in_folder(self, job: ExportJob) -> FolderFile | None:
        path = next(self.inbox.glob(f"mailing-*{job.delivery_key}.csv"), None)
        return FolderFile(path.name, self.find_sender(job)) if path else None

    def list_found(self, job: ExportJob) -> list[FolderFile]:
        """Return what the exports with the delivery key of `job` have found in their way."""
        return [self.found[job_id] for job_id in list_same_key(job) if job_id in self.found]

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
        if re.search(PROMISE_ABOUT_REPLACEMENT, text):
            self.promised |= list_replacements(job) - self.started


def list_same_key(job: ExportJob) -> set[UUID]:
    return set(ExportJob.objects.filter(delivery_key=job.delivery_key).values_list("id", flat=True))


def list_replacements(job: ExportJob) -> set[UUID]:
    return list_same_key(job) - {job.original_id}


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
REPLACING: Final = "its replacement"
CANCELLING: Final = "cancelling it"

CLAIMS: Final = (
    Claim(
        ASKING,
        r"Was the partner asked[^?]*\? Yes\.|The partner (was asked|said|says|confirmed|could not tell|describe[sd])"
        r"| says that (it|the first file|only the control file) | could not tell whether| describes another file",
        Truth.was_asked,
    ),
    Claim(ASKING, r"The partner was not asked", lambda truth, job: not truth.was_asked(job)),
    Claim(ASKING, r"No answer from them is recorded", lambda truth, job: bool(list_same_key(job) - truth.answered)),
    Claim(
        SENDING,
        r"Nothing (was|has been) (sent|delivered)( yet)?\.|This export delivered nothing|The file was not delivered"
        r"|The partner did not get the file|(The|Our) records prove that it did not arrive"
        r"|Sending failed\.|Ended without (sending|delivering)|Cancelled before sending began|No second copy was sent",
        lambda truth, job: job.id not in truth.sent,
    ),
    Claim(
        SENDING,
        r"This export was not sent|No file of this export was delivered",
        lambda truth, job: truth.find_sender(job) is None,
    ),
    Claim(
        SENDING,
        r"(?<!export: )(?<!● )Delivered\. |Marked as delivered\.|Too late to cancel: the file was delivered"
        r"|(The|[Oo]ur) records prove that (it|this file) arrived",
        lambda truth, job: job.id in truth.sent,
    ),
    Claim(
        SENDING,
        r"We found the original export's file|The first file was (marked as )?delivered|the first file (had )?arrived",
        lambda truth, job: job.original_id in truth.sent,
    ),
    Claim(
        SENDING,
        r"says that it arrived|found that this file had arrived|Their server accepted (mailing|the file)",
        lambda truth, job: truth.find_sender(job) is not None,
    ),
    Claim(
        OWNERSHIP,
        r"already ha[sd] another file|bytes instead of|but other content|was seen with other content",
        lambda truth, job: any(file.sender is None for file in truth.list_found(job)),
    ),
    Claim(
        OWNERSHIP,
        r"folder already had a file|had already reached the partner|The file's name was taken|While that file is there",
        lambda truth, job: bool(truth.list_found(job)),
    ),
    Claim(
        OWNERSHIP,
        r"We saw a file named",
        lambda truth, job: bool(truth.find_sender(job) or truth.list_found(job)),
    ),
    Claim(OWNERSHIP, r"The file is in the partner's folder", lambda truth, job: truth.find_in_folder(job) is not None),
    Claim(
        STARTING,
        r"It starts (as soon as|by itself|when|once|in|at)|Starts in|It can still be cancelled|If you cancel it now"
        r"|Waiting (to start|for its turn)\.|We are preparing the file|we counted|Cancel before sending begins"
        r"|Cancel it in time|Held by a safety check\.|It waits for a person|The hold ends by itself",
        lambda truth, job: job.id not in truth.started,
    ),
    Claim(
        STARTING,
        r"can no longer be cancelled|[Tt]oo late to cancel|There is nothing left to cancel|We are sending the file",
        lambda truth, job: job.id in truth.started,
    ),
    Claim(
        REPLACING,
        r"(A|The) replacement (is waiting|is being prepared|starts (in|at))|Cancel the replacement while they check"
        r"|a replacement, which is (waiting|being prepared)",
        lambda truth, job: bool(list_replacements(job) - truth.started),
    ),
    Claim(
        REPLACING,
        r"A replacement (is being sent|may have arrived too|has failed)|a replacement, which (is being sent|may have)",
        lambda truth, job: bool(list_replacements(job) & truth.started),
    ),
    Claim(
        REPLACING,
        r"A replacement was delivered|a replacement, which was delivered",
        lambda truth, job: bool(list_replacements(job) & truth.sent.keys()),
    ),
    Claim(
        REPLACING,
        r"a replacement, which sent no second copy",
        lambda truth, job: bool(list_replacements(job) - truth.sent.keys()),
    ),
    Claim(
        CANCELLING,
        r"tried to cancel|cancelled it( at| in time|[.:])",
        lambda truth, job: bool(list_same_key(job) & truth.cancelled),
    ),
    Claim(CANCELLING, r"asked [^.]* to delete the file", lambda truth, job: job.id in truth.recalled),
)
"""The patterns also have the wordings that were false in earlier releases, so that those cannot return."""

PROMISE: Final = (
    r"It will not be resent automatically|We will not (resend this file|start it again)|Nothing will be sent"
    r"|The export will not be sent now|Cancelled (while waiting|before it started|before sending began)"
    r"|You cancelled it in time"
)
PROMISE_ABOUT_REPLACEMENT: Final = r"replacement is [^.]*\. It will not be sent"
