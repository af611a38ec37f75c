"""HTTP clients for the REST API and the console. The clients record every response."""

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
from tests.support.clients.checker import (
    AFTER_CANCEL,
    CHANGED,
    CREATED,
    EXISTS,
    MISSING,
    READ,
    REFUSED,
    Observation,
    Response,
)

TIMEOUT_SECONDS = 5.0

RETRY_DELAYS = (0.0, 0.2, 0.4, 0.8, 1.6, 3.2)
"""How many seconds to wait before each attempt to send an HTTP request.

Together, the delays give a crashed web process enough time to restart.
"""
ParsedResponse = tuple[str, Observation]
NOT_FOUND: ParsedResponse = REFUSED, Observation(frozenset({MISSING}))


@dataclass(frozen=True, slots=True)
class Operation:
    """An API call that a test client makes for one export.

    The `request` attribute holds the idempotency key, which stays the same when the call is retried.
    """

    action: str
    job: str
    request: str = ""
    target: str = ""  # the destination, or the original that a replacement is for
    version: int = 1


class NoResponseError(Exception):
    """The request timed out, the connection failed, or the server returned a 5xx status."""


@dataclass(frozen=True)
class Endpoint:
    """An HTTP client for one web process. Each request opens a new connection to `port` and sends `headers`."""

    port: int
    headers: dict[str, str]

    def send(self, path: str, body: str | None = None) -> tuple[int, str, str]:
        """POST `body`, or GET if there is no body. Return the status, Location header and response text."""
        with closing(HTTPConnection("127.0.0.1", self.port, timeout=TIMEOUT_SECONDS)) as connection:
            try:
                connection.request("POST" if body else "GET", path, body, self.headers | {"Connection": "close"})
                response = connection.getresponse()
                text = response.read().decode()
            except (OSError, HTTPException) as error:
                raise NoResponseError from error
        if response.status >= 500:
            raise NoResponseError
        return response.status, response.headers.get("Location", ""), text


Client = Callable[[Operation], ParsedResponse]
"""The type of a function that sends one HTTP request.

The function returns the parsed response. If no response arrives, it raises `NoResponseError`.
"""


def send_with_retries(client: Client, operation: Operation, history: list[Response]) -> None:
    """Send the HTTP request for `operation`, and retry a limited number of times if no response arrives.

    The result of each HTTP request is appended to `history`.
    """
    record = operation.job if operation.action in {"create", "replace"} else operation.request
    for pause in RETRY_DELAYS:
        time.sleep(pause)
        sent_at = time.time()
        result = None
        with suppress(NoResponseError):
            result = client(operation)
        history.append(Response(operation.action, operation.job, record, sent_at, time.time(), *(result or ())))
        if result is not None:
            return


CONSOLE_USER = "carla"
"""The name of the user as whom the console's client must be signed in."""
JUSTIFICATION = {"reason": "it is missing"}
QUESTIONS = {
    "may_still_upload": "original_may_still_upload",
    "was_tried": "reconciliation_was_tried",
    "deduplicates": "partner_deduplicates",
}
"""Maps the field names of the console's replacement form to the corresponding API field names."""


def call_api(endpoint: Endpoint, operation: Operation) -> ParsedResponse:
    """Perform an operation through the REST API."""
    assessments = {name: {"yes": True, "source": "ticket 7"} for name in QUESTIONS.values()}
    questionnaire = {**assessments, "why_nevertheless": "it is needed"}
    edit = {"destination_id": operation.target, "expected_version": operation.version, "reason": operation.request}
    requests: dict[str, tuple[str, dict[str, Any]]] = {
        "read": (f"{operation.job}/", {}),
        "create": ("", {"id": operation.request, "destination_id": operation.target}),
        "cancel": (f"{operation.job}/cancellation-requests/", {"request_id": operation.request}),
        "edit": (f"{operation.job}/terms/", edit),
        "replace": (
            f"{operation.target}/replacements/",
            {"id": operation.request, "reason": JUSTIFICATION["reason"], "answers": questionnaire},
        ),
    }
    path, body = requests[operation.action]
    status, _, text = endpoint.send(f"/api/v1/exports/{path}", json.dumps(body) if body else None)
    if status not in {200, 201}:
        return NOT_FOUND if status == 404 and operation.action != "replace" else (REFUSED, Observation())
    row = json.loads(text)
    if operation.action == "cancel":
        return row["outcome"], Observation(AFTER_CANCEL[row["outcome"]], row["found_attempt_count"])
    if operation.action == "edit":  # The other fields describe the time of the response, not the time of the edit.
        return CHANGED, Observation(EXISTS, None, row["version"], row["destination_id"])
    return READ if operation.action == "read" else CREATED, Observation.from_row(row)


PAGES = "/admin/exports/exportjob/"
MAX_CONFIRMATIONS = 3
OUTCOMES = {
    "Cancelled before sending began": CancellationOutcome.CANCELED_WHILE_QUEUED,
    "You cancelled it in time.": CancellationOutcome.STOP_REQUESTED,
    "It had already been asked to stop.": CancellationOutcome.STOP_ALREADY_REQUESTED,
    "It had already been cancelled.": CancellationOutcome.ALREADY_CANCELED,
    "It had already ended.": CancellationOutcome.ALREADY_ENDED,
    "Too late to cancel": CancellationOutcome.TOO_LATE,
    "Your request came too late": CancellationOutcome.TOO_LATE,
}
"""Maps each message that the console shows after a cancellation request to a `CancellationOutcome`."""


def call_console(endpoint: Endpoint, operation: Operation) -> ParsedResponse:
    """Perform `operation` through the console's web pages, and return the parsed response."""
    if operation.action == "read":
        _, _, text = endpoint.send(f"{PAGES}{operation.job}/change/")
        found = re.search(r"export_jobs .*?<pre[^>]*>(.*?)</pre>", text, re.DOTALL)
        return (READ, Observation.from_row(json.loads(unescape(found[1]))[0])) if found else NOT_FOUND
    assessments = dict.fromkeys(QUESTIONS, "yes")
    page = {"create": "start/", "replace": f"{operation.target}/replace/", "edit": f"{operation.job}/terms/"}
    form = (
        assessments
        | JUSTIFICATION
        | {"request_id": operation.request, "destination": operation.target, "confirmed": "yes"}
    )
    if operation.action == "create":
        form |= {"audience": "everyone", "filters-TOTAL_FORMS": "0", "filters-INITIAL_FORMS": "0"}
    if operation.action == "edit":
        form |= {"expected_version": str(operation.version), "reason": operation.request}
    path = PAGES + page.get(operation.action, f"{operation.job}/cancel/")
    status, location, text = endpoint.send(path, urlencode(form))
    # All exports of this workload are the same mailing, and it repeats them on purpose.
    for _ in range(MAX_CONFIRMATIONS):
        if shown := re.search(r'name="shown_exports" value="([^"]*)"', text):
            form |= {"shown_exports": shown[1], "send_again": "on", "repeat_reason": "on purpose"}
            status, location, text = endpoint.send(path, urlencode(form))
    if status != 302:
        return NOT_FOUND if status == 404 and operation.action != "replace" else (REFUSED, Observation())
    assert location.startswith(f"{PAGES}{operation.job}/"), location
    if operation.action == "cancel":
        _, _, text = endpoint.send(location)
        # The outcome comes before the export's current status.
        message = text.partition('id="outcome"')[2]
        outcome = OUTCOMES[min((phrase for phrase in OUTCOMES if phrase in message), key=message.index)]
        return outcome, Observation(AFTER_CANCEL[outcome])
    if operation.action == "edit":
        return CHANGED, Observation(EXISTS, None, operation.version + 1, operation.target)
    return CREATED, Observation(EXISTS)
