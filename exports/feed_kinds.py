"""The kinds of event in the notification feed. `docs/architecture.md` explains how to add one."""

from enum import StrEnum
from typing import Any, Final, Self

PROBLEM: Final = True
ROUTINE: Final = False

EXPORT_LIST_PAGE: Final = "exports/exportjob/?destination={destination_id}"
PAGES: Final = {
    "export": "exports/exportjob/{job_id}/change/",
    "destination": "exports/destination/{destination_id}/change/",
    "contract": "exports/destination/{destination_id}/change/",
    "database": "rewind/",
    "backup": "health/",
    "notice": "attention/",  # Administrators get these messages, and may not see privacy requests.
    "import": "imports/",
    "schedule": "exports/schedule/",
    "webhook": "exports/subscription/",
}
"""Maps an event's subject to its console page. Not URL names, because `reverse()` would load the whole console."""


class FeedKind(StrEnum):
    """An event type, as `subject.Name`, with everything that is said about it. The most urgent kinds come first.

    Attributes:
        is_problem: Whether a person may have to act. A new subscription starts with these kinds.
        label: The name in the console, and the start of a message's headline.
        explanation: The text of a message. `{detail}` stands for the latest event's detail, and `{failure}` for the
            reason why a single export did not complete.
    """

    is_problem: bool
    label: str
    explanation: str

    def __new__(cls, value: str, *record: Any) -> Self:
        member = str.__new__(cls, value)
        member._value_ = value
        member.is_problem, member.label, member.explanation = record
        return member

    @property
    def subject(self) -> str:
        return self.partition(".")[0]

    REWOUND = (
        "database.Rewound",
        PROBLEM,
        "Database restored or failed over",
        "All exports and schedules wait until someone has reviewed what may have been lost.",
    )
    OUTCOME_UNKNOWN = (
        "export.OutcomeUnknown",
        PROBLEM,
        "Outcome unknown",
        "We don't know whether it arrived. {failure} We will not resend this file. Reconcile it with their answer.",
    )
    FAILED = (
        "export.Failed",
        PROBLEM,
        "Failed",
        "{failure} We will not send it again unless someone decides so. Open it to see what to do.",
    )
    REJECTED_BY_PARTNER = (
        "export.RejectedByPartner",
        PROBLEM,
        "Rejected by the partner",
        "Ask the partner why, then start a new export. The next file repeats the rejected changes.",
    )
    UNREACHABLE = (
        "destination.Unreachable",
        PROBLEM,
        "Partner cannot be reached",
        "{detail} Exports wait, and start automatically when a connection succeeds.",
    )
    REFUSING = (
        "destination.Refused",
        PROBLEM,
        "Partner refuses files",
        "{detail} We keep trying, and further exports wait. Ask the partner to let their server accept the file.",
    )
    GUARDED = (
        "export.Guard",
        PROBLEM,
        "Held by a safety check",
        "{detail} Nothing has been sent. The export's page says whether it can start by itself or needs an operator.",
    )
    PROPOSED = (
        "contract.Proposed",
        ROUTINE,
        "Contract needs approval",
        "An administrator must approve or decline the new version.",
    )
    WAITING = (
        "export.Waiting",
        PROBLEM,
        "Waiting longer than expected",
        "Our system is busy or partly down, or an import is taking long. Nothing has been sent yet.",
    )
    IMPORT_FAILED = (
        "import.Failed",
        PROBLEM,
        "Import failed",
        "No contacts were changed. Exports use the previous data until an import completes.",
    )
    IMPORT_WAITING = (
        "import.Waiting",
        PROBLEM,
        "Import needs confirmation",
        "No contacts were changed yet. Review the preview, then confirm or cancel the import.",
    )
    SOURCE_STALLED = (
        "import.Stalled",
        PROBLEM,
        "Source stalled",
        "Opt-outs may not be arriving. Check the source. If it has been retired, dismiss its last import.",
    )
    NOTICE_UNSENT = (
        "notice.Unsent",
        PROBLEM,
        "Privacy notice not sent",
        "{detail} A privacy officer can see why on the request's page.",
    )
    BACKUP_OVERDUE = (
        "backup.Overdue",
        PROBLEM,
        "Backup overdue",
        "{detail} Ask whoever runs this installation to check the daily backup.",
    )
    KEY_EXPIRING = (
        "contract.KeyExpiring",
        PROBLEM,
        "PGP key expires",
        "{detail} Later exports are held. Ask the partner for a new key.",
    )
    MISSED = (
        "schedule.Missed",
        PROBLEM,
        "Scheduled export missed",
        "{detail} The run did not start within the maximum delay. Start an export if the partner needs it.",
    )
    SKIPPED = ("schedule.Skipped", PROBLEM, "Scheduled export skipped", "{detail} The previous export was unfinished.")
    SWITCHED_OFF = (
        "webhook.SwitchedOff",
        PROBLEM,
        "Webhook disabled",
        "The webhook failed for two days. Enable it again to resume where it stopped.",
    )
    GIVEN_UP = (
        "webhook.GivenUp",
        PROBLEM,
        "Webhook event undelivered",
        "Retries ended after two days. Fix the receiver, then redeliver the event in the console.",
    )
    REJECTED = ("export.Rejected", PROBLEM, "Rejected", "Nothing was sent. The export's page shows the reason.")
    STOPPED = ("export.Stopped", ROUTINE, "Stopped before sending began", "It will not be sent.")
    CANCELED = ("export.Canceled", ROUTINE, "Cancelled before sending began", "It will not be sent.")
    COMPLETED = ("export.Completed", ROUTINE, "Delivered", "The partner has the file.")


PROBLEM_KINDS: Final = [kind.value for kind in FeedKind if kind.is_problem]
