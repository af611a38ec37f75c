"""Clients that ask over HTTP and keep every answer: a system at the REST API, and a person at the console."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Callable
from contextlib import closing, suppress
from dataclasses import dataclass
from html import unescape
from http.client import HTTPConnection, HTTPException
from typing import Any
from urllib.parse import urlencode

from exports.states import CancellationOutcome
from tests.support.clients.checker import AFTER_CANCEL, CHANGED, CREATED, EXISTS, MISSING, READ, REFUSED, Answer, Seen

ANSWER_SECONDS = 5.0
"""What takes longer is no answer: a frozen process, a connection that nobody serves."""
PAUSES_SECONDS = (0.0, 0.2, 0.4, 0.8, 1.6, 3.2)
"""Before each try, as clients do; a web process that died is back meanwhile."""
Said = tuple[str, Seen]
NOT_FOUND: Said = REFUSED, Seen(frozenset({MISSING}))


@dataclass(frozen=True, slots=True)
class Wish:
    """What a client wants of one export; `request` makes several tries one request."""

    verb: str
    job: str
    request: str = ""
    target: str = ""  # the destination, or the original that a replacement is for
    version: int = 1


class NoAnswer(Exception):  # noqa: N818 - what happened
    """The connection ended, nothing came in time, or the server could not tell."""


@dataclass(frozen=True)
class Line:
    """The way to a web process; each request has a connection of its own, which can be cut."""

    port: int
    headers: dict[str, str]

    def send(self, path: str, body: str | None = None) -> tuple[int, str, str]:
        """Post a body, or get a page; return status, where it leads, and text."""
        with closing(HTTPConnection("127.0.0.1", self.port, timeout=ANSWER_SECONDS)) as connection:
            try:
                connection.request("POST" if body else "GET", path, body, self.headers | {"Connection": "close"})
                answer = connection.getresponse()
                text = answer.read().decode()
            except (OSError, HTTPException) as error:
                raise NoAnswer from error
        if answer.status >= 500:
            raise NoAnswer
        return answer.status, answer.headers.get("Location", ""), text


Client = Callable[[Wish], Said]
"""Sends one request and returns what it was told, or raises NoAnswer."""


def ask(client: Client, wish: Wish, kept: list[Answer]) -> None:
    """Ask until there is an answer, a few times at most; each try and its end are kept."""
    record = wish.job if wish.verb in {"create", "replace"} else wish.request
    for pause in PAUSES_SECONDS:
        time.sleep(pause)
        asked_at, said = time.time(), None
        with suppress(NoAnswer):
            said = client(wish)
        kept.append(Answer(wish.verb, wish.job, record, asked_at, time.time(), *(said or ())))
        if said is not None:
            return


WHY = {"reason": "it is missing", "why_nevertheless": "it is needed"}
QUESTIONS = {
    "may_still_upload": "original_may_still_upload",
    "was_tried": "reconciliation_was_tried",
    "deduplicates": "partner_deduplicates",
}
"""What is asked before an export is sent again: in the console, and over REST."""


def ask_api(line: Line, wish: Wish) -> Said:
    """Ask as a client system does."""
    judged = {name: {"yes": True, "source": "ticket 7"} for name in QUESTIONS.values()}
    answers = {**judged, "why_nevertheless": WHY["why_nevertheless"]}
    edit = {"destination_id": wish.target, "expected_version": wish.version, "reason": wish.request}
    requests: dict[str, tuple[str, dict[str, Any]]] = {
        "read": (f"{wish.job}/", {}),
        "create": ("", {"id": wish.request, "destination_id": wish.target}),
        "cancel": (f"{wish.job}/cancellation-requests/", {"request_id": wish.request}),
        "edit": (f"{wish.job}/terms/", edit),
        "replace": (f"{wish.target}/replacements/", {"id": wish.request, "reason": WHY["reason"], "answers": answers}),
    }
    path, body = requests[wish.verb]
    status, _, text = line.send(f"/api/v1/exports/{path}", json.dumps(body) if body else None)
    if status not in {200, 201}:
        return NOT_FOUND if status == 404 and wish.verb != "replace" else (REFUSED, Seen())
    row = json.loads(text)
    if wish.verb == "cancel":
        return row["outcome"], Seen(AFTER_CANCEL[row["outcome"]], row["found_attempt_count"])
    if wish.verb == "edit":  # the rest of the row is as it is now
        return CHANGED, Seen(EXISTS, None, row["version"], row["destination_id"])
    return READ if wish.verb == "read" else CREATED, Seen.in_row(row)


PAGES = "/admin/exports/exportjob/"
OUTCOMES = {
    "Cancelled. It had not started": CancellationOutcome.CANCELED_WHILE_QUEUED,
    "Cancelled. Nothing was sent": CancellationOutcome.CANCELED_WHILE_QUEUED,
    "Stop requested in time.": CancellationOutcome.STOP_REQUESTED,
    "already asked it to stop": CancellationOutcome.STOP_ALREADY_REQUESTED,
    "already cancelled it": CancellationOutcome.ALREADY_CANCELED,
    "It had already ended": CancellationOutcome.ALREADY_ENDED,
    "Too late to stop": CancellationOutcome.TOO_LATE,
}
"""What the page says to which a click on cancel leads."""


def ask_console(line: Line, wish: Wish) -> Said:
    """Ask as a person does who has filled in a form and checked the answers."""
    if wish.verb == "read":
        _, _, text = line.send(f"{PAGES}{wish.job}/change/")
        found = re.search(r"export_jobs .*?<pre[^>]*>(.*?)</pre>", text, re.DOTALL)
        return (READ, Seen.in_row(json.loads(unescape(found[1]))[0])) if found else NOT_FOUND
    judged = dict.fromkeys(QUESTIONS, "yes") | {f"{name}_source": "ticket 7" for name in QUESTIONS}
    page = {"create": "start/", "replace": f"{wish.target}/replace/", "edit": f"{wish.job}/terms/"}
    form = judged | WHY | {"request_id": wish.request, "destination": wish.target, "confirmed": "yes"}
    if wish.verb == "create":
        form |= {"filters-TOTAL_FORMS": "0", "filters-INITIAL_FORMS": "0"}
    if wish.verb == "edit":
        form |= {"expected_version": str(wish.version), "reason": wish.request}
    status, onward, _ = line.send(PAGES + page.get(wish.verb, f"{wish.job}/cancel/"), urlencode(form))
    if status != 302:
        return NOT_FOUND if status == 404 and wish.verb != "replace" else (REFUSED, Seen())
    assert onward.startswith(f"{PAGES}{wish.job}/"), onward
    if wish.verb == "cancel":
        _, _, text = line.send(onward)
        # The message starts with the outcome, and may continue with the export's current status.
        message = text.partition('<p class="sentence">')[2]
        outcome = OUTCOMES[min((words for words in OUTCOMES if words in message), key=message.index)]
        return outcome, Seen(AFTER_CANCEL[outcome])
    if wish.verb == "edit":
        return CHANGED, Seen(EXISTS, None, wish.version + 1, wish.target)
    return CREATED, Seen(EXISTS)
