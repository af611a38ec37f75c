"""An obedient user who reconciles and replaces with the forms for several exports."""

from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Final

from exports.states import Status
from tests.support.console.bulk_reconciliation import SOURCE, tick
from tests.support.console.pages import EXPORTS, fields_of
from tests.support.obedient_users.screen import Screen
from tests.support.obedient_users.truth import find_export
from tests.support.obedient_users.user import TRUE_ANSWERS, User

LISTED_STATUSES: Final = {"Reconcile": Status.OUTCOME_UNKNOWN, "Replace": Status.FAILED}
BULK_PAGES: Final = f"{EXPORTS}many/"


@dataclass(eq=False)
class BulkUser(User):
    """Takes a suggested step for all exports of that status. What those forms leave out is done one by one.

    Attributes:
        awaited: The pages of the confirmed actions whose results this user has not read yet.
    """

    awaited: list[str] = field(default_factory=list)

    def _follow(self, suggestion: str) -> None:
        if self.tabs or self.awaited:  # What the user has begun may cover this export too.
            return
        label = suggestion.split("/")[-2].capitalize()
        screen = self._select_all(label) if label in LISTED_STATUSES else None
        if screen and screen.has_main_button:
            self.tabs.append(screen)
        else:
            super()._follow(suggestion)

    def _select_all(self, label: str) -> Screen:
        listing = self.load(f"{EXPORTS}?status={LISTED_STATUSES[label]}")
        button = listing.find_button(label)
        assert button, f"Dead end: {listing.url} does not offer {self.name} “{label}”"
        return self.load(self._press(listing, button, {}).response["Location"])

    def _complete(self, screen: Screen) -> None:
        if not screen.url.startswith(BULK_PAGES):
            super()._complete(screen)
        elif "never_received" in fields_of(screen.response):
            self._enter_reply(screen)
        else:
            self._confirm(screen)

    def _enter_reply(self, screen: Screen) -> None:
        jobs = list(filter(None, map(find_export, screen.links)))
        self.truth.asked.update(job.delivery_key for job in jobs)
        reply = self.partner.answer_about_several(screen.email)
        self.log(f"the partner says {reply}")
        if "tick the rows" in self._press(screen, screen.main_button, reply | SOURCE).text:
            denied = [job for job in jobs if str(job.expected_file_name) in reply["never_received"]]
            self._send(screen, tick("missing", *denied) | SOURCE)

        preview = self.load(screen.url)
        assert "Change the answer" in preview.text, f"A suggested step must fail: {preview.text}"
        if preview.has_main_button:
            self.tabs.append(preview)
        else:
            self._follow_advice(preview)

    def _confirm(self, screen: Screen) -> None:
        """Tick every group that is offered: the user believes what the page says about the partner's answer."""
        values = {name: TRUE_ANSWERS.get(name.rpartition("-")[2], "on") for name in screen.choices}
        if not self._send(screen, values | {"reason": "Ticket 4711"}).has_main_button:
            self.awaited.append(screen.url)

    def _send(self, screen: Screen, values: dict[str, str]) -> Screen:
        sent = self._press(screen, screen.main_button, values)
        assert sent.response.status_code != HTTPStatus.BAD_REQUEST, f"A suggested step must fail: {sent.text}"
        return self.load(screen.url)

    def read_result(self) -> None:
        self._follow_advice(self.load(self.awaited.pop(0)))

    def _follow_advice(self, screen: Screen) -> None:
        self._have_log_checked(screen)
        for link in screen.links:
            if link.endswith("/reconcile/"):
                self.open_form(link)
