"""The kinds of event in the notification feed. `docs/architecture.md` explains how to add one."""

from enum import StrEnum
from typing import Any, Final, NamedTuple, Self

PROBLEM: Final = True
ROUTINE: Final = False

ATTENTION_PAGE: Final = "attention/"
PAGES: Final = {
    "export": "exports/exportjob/?destination={destination_id}",
    "destination": "exports/destination/{destination_id}/change/",
    "contract": "exports/destination/{destination_id}/change/",
    "database": ATTENTION_PAGE,  # The review is closed to an administrator who lacks one of the tenants.
    "backup": "health/",
    "notice": ATTENTION_PAGE,  # Administrators get these messages, and may not see privacy requests.
    "erasure": ATTENTION_PAGE,
    "import": "imports/",
    "schedule": "exports/schedule/",
    "webhook": "exports/subscription/",
    "token": ATTENTION_PAGE,
}
"""Maps an event's subject to its console page. Not URL names, because `reverse()` would load the whole console."""
RECORD_PAGES: Final = {
    "export": "exports/exportjob/{}/change/",
    "contract": "exports/destinationcontract/{}/change/",
    "erasure": ATTENTION_PAGE,
    "import": "imports/{}/",
    "schedule": "exports/schedule/{}/change/",
    "token": ATTENTION_PAGE,  # A token has no page of its own.
}
"""The pages that replace those in `PAGES` if a message is about one record."""


class Duty(NamedTuple):
    """Who can act on a kind of event.

    Attributes:
        permissions: Whoever has one of them is emailed by default.
        step: What their email tells them to do. Any other reader is told which roles can act.
    """

    permissions: tuple[str, ...] = ()
    step: str = ""


NO_DUTY: Final = Duty()
RECONCILERS: Final = ("reconcile_exportjob", "correct_exportjob")
IMPORTERS: Final = ("add_contactimport", "change_identifierlist", "add_privacyrequest")
"""Each is for one target of an import, and a message asks only for that one; see `IMPORT_PERMISSIONS`."""


class FeedKind(StrEnum):
    """An event type, as `subject.Name`, with everything that is said about it. The most urgent kinds come first.

    Attributes:
        is_problem: Whether a person may have to act. A new subscription starts with these kinds.
        label: The name in the console, and the start of a message's headline.
        explanation: The text of a message. `{detail}` stands for the latest event's detail, and `{failure}` for the
            reason why a single export did not complete. Any role can read it, so it asks for no step in the console.
    """

    is_problem: bool
    label: str
    explanation: str
    duty: Duty

    def __new__(cls, value: str, *record: Any) -> Self:
        member = str.__new__(cls, value)
        member._value_ = value
        member.is_problem, member.label, member.explanation, *duty = record
        member.duty = duty[0] if duty else NO_DUTY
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
        "We don't know what arrived. {failure} We resend nothing unless someone decides so.",
        Duty(RECONCILERS, "Ask the partner, and record their answer. The export's page has the question."),
    )
    SENT_TWICE = (
        "export.SentTwice",
        PROBLEM,
        "Sent twice",
        "The partner may have both a file and its replacement, so people could be contacted twice.",
        Duty(("cancel_exportjob",), "Tell the partner to use only one. The page has the words."),
    )
    DISPUTED = (
        "export.Disputed",
        PROBLEM,
        "Disputed",
        "A later report contradicts our record of what arrived.",
        Duty(RECONCILERS, "Open the page to see whether the record can be corrected, and by whom."),
    )
    FAILED = (
        "export.Failed",
        PROBLEM,
        "Failed",
        "{failure} We resend nothing unless someone decides so.",
        Duty(
            ("replace_exportjob", "replace_unsent_exportjob"),
            "Open the page to see the next step, and who may take it.",
        ),
    )
    REJECTED_BY_PARTNER = (
        "export.RejectedByPartner",
        PROBLEM,
        "Rejected by the partner",
        (
            "If several files had the same name, the partner may mean another one: the export's page says so. "
            "If the partner gets only changes, the next file repeats the rejected ones."
        ),
        Duty(("add_exportjob",), "Ask the partner why. Before you start a new export, check that no colleague has."),
    )
    UNREACHABLE = (
        "destination.Unreachable",
        PROBLEM,
        "Partner cannot be reached",
        (
            "{detail} Exports wait, and start automatically when a connection succeeds. "
            "While we cannot connect, we see no acknowledgment or rejection either."
        ),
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
        "{detail} Nothing has been sent. The export's page says whether it can start by itself.",
        Duty(("release_guard",), "Review the check, and release the export only if its file is right."),
    )
    PROPOSED = (
        "contract.Proposed",
        ROUTINE,
        "Contract needs approval",
        "The new version takes effect only once it is approved.",
        Duty(("confirm_destinationcontract",), "Review it, and approve or decline it."),
    )
    WAITING = (
        "export.Waiting",
        PROBLEM,
        "Waiting longer than expected",
        "{detail} Nothing has been sent yet.",
    )
    IMPORT_FAILED = (
        "import.Failed",
        PROBLEM,
        "Import failed",
        "This import changed no contacts. The page says whether exports wait because of it.",
        Duty(IMPORTERS, "Open it to see the cause and the next step."),
    )
    IMPORT_WAITING = (
        "import.Waiting",
        PROBLEM,
        "Import needs confirmation",
        "No contacts were changed yet. The import waits until someone confirms or cancels it.",
        Duty(IMPORTERS, "Review it, and confirm it only if its changes are right."),
    )
    SOURCE_STALLED = (
        "import.Stalled",
        PROBLEM,
        "Source stalled",
        "Opt-outs may not be arriving.",
        Duty(IMPORTERS, "Have the source checked. If it is retired, dismiss the warning."),
    )
    NOTICE_UNSENT = (
        "notice.Unsent",
        PROBLEM,
        "Privacy notice not sent",
        "{detail} The request's page says why.",
        Duty(("change_privacyrequest",), "Have the cause mended, or tell the partner yourself."),
    )
    ERASURE_WAITING = (
        "erasure.Waiting",
        PROBLEM,
        "Erasure needs a decision",
        "{detail} A contact may be the person who asked, and is not erased until someone decides.",
        Duty(("add_privacyrequest",), "Compare the contact with the request, and say whether it is the same person."),
    )
    BACKUP_OVERDUE = (
        "backup.Overdue",
        PROBLEM,
        "Backup overdue",
        "Ask whoever runs this installation to check the daily backup.",
    )
    KEY_EXPIRING = (
        "contract.KeyExpiring",
        PROBLEM,
        "PGP key expires",
        "{detail} Later exports are held. Ask the partner for a new key.",
    )
    TOKEN_EXPIRING = (
        "token.Expiring",
        PROBLEM,
        "API token expires",
        "After that, its requests are refused, including any opt-outs. Exports are not held.",
        Duty(
            ("change_client",),
            "Have the client switched to a new token, and then revoke this one. "
            "If it has already expired, have the refused requests repeated.",
        ),
    )
    MISSED = (
        "schedule.Missed",
        PROBLEM,
        "Scheduled export missed",
        "{detail} The run did not start within the maximum delay. If a file is needed, an operator can start one.",
    )
    SKIPPED = ("schedule.Skipped", PROBLEM, "Scheduled export skipped", "{detail} An earlier export was unfinished.")
    SWITCHED_OFF = (
        "webhook.SwitchedOff",
        PROBLEM,
        "Webhook disabled",
        "The webhook failed for two days, or asked us to stop. It catches up once an administrator enables it.",
    )
    GIVEN_UP = (
        "webhook.GivenUp",
        PROBLEM,
        "Webhook event undelivered",
        "Retries ended after two days. Once the receiver works, an administrator can redeliver the event.",
    )
    REJECTED = (
        "export.Rejected",
        PROBLEM,
        "Rejected",
        "Nothing was sent.",
        Duty(("add_exportjob",), "Open the page to see the reason and the next step."),
    )
    STOPPED = ("export.Stopped", ROUTINE, "Stopped before sending began", "It will not be sent.")
    CANCELED = ("export.Canceled", ROUTINE, "Cancelled before sending began", "It will not be sent.")
    COMPLETED = ("export.Completed", ROUTINE, "Delivered", "The partner has the file.")


PROBLEM_KINDS: Final = [kind.value for kind in FeedKind if kind.is_problem]
