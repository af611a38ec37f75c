"""A user who takes the suggested step, answers truthfully, and overrides no warning about their own campaign."""

import random
import re
from collections.abc import Callable
from http import HTTPStatus
from typing import Final

from tests.support.console.pages import fields_of, get_choices, text_of
from tests.support.obedient_users.partner import Partner
from tests.support.obedient_users.screen import Screen
from tests.support.roles import RoleClient

MAX_SUBMISSIONS: Final = 3
LOST_RESPONSE_SHARE: Final = 0.2
CURIOUS_SHARE: Final = 0.5
TRUE_ANSWERS: Final = {"may_still_upload": "no", "was_tried": "yes", "deduplicates": "no"}
"""The answers to the questions of "Replace". A worker that is lost here is dead, and no partner ignores duplicates."""


class User:
    def __init__(
        self, name: str, client: RoleClient, partner: Partner, rng: random.Random, log: Callable[[str], None]
    ) -> None:
        self.name = name
        self.client = client
        self.partner = partner
        self.rng = rng
        self.log = log
        self.tabs: list[Screen] = []

    def load(self, url: str) -> Screen:
        response = self.client.get(url, follow=True)
        assert response.status_code == HTTPStatus.OK, f"Dead end: {self.name} got {response.status_code} at {url}"
        return Screen(url, response)

    def open_form(self, url: str, **typed: str) -> None:
        """Open a page in a new tab. By the time that its form is submitted, the page may be stale."""
        screen = self._load_form(url)
        screen.typed = typed
        self.tabs.append(screen)
        self.log(f"{self.name} opens {url}")

    def look_at(self, url: str) -> None:
        """Read a page, perhaps try one of the actions that it offers, and follow its suggestion."""
        screen = self.load(url)
        actions = [offer for offer in screen.offers if not _is_for_reading(offer)]
        if actions and self.rng.random() < CURIOUS_SHARE:
            self._load_form(self.rng.choice(actions))

        if "dismiss-form" in screen.forms:
            self._post(screen.forms["dismiss-form"], fields_of(screen.response, "dismiss-form"))
        elif screen.suggestions:
            suggestion = self.rng.choice(screen.suggestions)
            if _is_for_reading(suggestion):
                self.load(suggestion)
            else:
                self.open_form(suggestion)

    def cancel(self, url: str) -> None:
        """Cancel the export whose page is at `url`."""
        self._submit(self._load_offer(url, "/cancel/"))

    def save_late_answer(self, url: str) -> None:
        """Record what the partner now says about the export whose page is at `url`, and decide nothing."""
        screen = self._load_offer(url, "/answer/", "/correct/")
        answer = self._ask_partner(screen) | {"evidence_ref": "Ticket 4712", "save": "yes"}
        self._post(screen.forms["action-form"], fields_of(screen.response) | answer)

    def _load_offer(self, url: str, *endings: str) -> Screen:
        offers = [offer for offer in self.load(url).offers if offer.endswith(endings)]
        assert offers, f"Dead end: {url} offers {self.name} none of {endings}"
        return self._load_form(offers[0])

    def submit_tab(self) -> None:
        """Submit one of the open forms, and then fill in any text that the page asks for."""
        screen = self.tabs.pop(self.rng.randrange(len(self.tabs)))
        for _ in range(MAX_SUBMISSIONS):
            screen = self._submit(screen)
            if screen.empty_texts:
                continue
            if screen.asks_about_another_campaign:
                self.tabs.append(screen)  # The question can become stale too.
            return
        raise AssertionError(f"Dead end: {screen.url} accepts no answer: {text_of(screen.response)}")

    def _load_form(self, url: str) -> Screen:
        screen = self.load(url)
        assert "action-form" in screen.forms, f"Dead end: {self.name} was offered {url}: {text_of(screen.response)}"
        return screen

    def _submit(self, screen: Screen) -> Screen:
        assert screen.button is not None, f"Dead end: {screen.url} has no button"

        values = fields_of(screen.response) | screen.typed | screen.button
        if screen.asks_about_another_campaign:
            values["send_again"] = "on"
        for name in screen.empty_texts:
            values[name] = "Ticket 4711"
        for name, answer in TRUE_ANSWERS.items():
            if get_choices(screen.response, name):
                values[name] = answer
        if get_choices(screen.response, "statement") and not screen.empty_texts:
            values |= self._ask_partner(screen)
        return self._post(screen.forms["action-form"], values)

    def _ask_partner(self, screen: Screen) -> dict[str, str]:
        name = re.findall(r"mailing-[\w-]+\.csv", text_of(screen.response))[0]
        answer = self.partner.answer(name)
        self.log(f"the partner says {answer}")
        if answer["statement"] == "missing":
            # A denial proves nothing, so the page leaves this outcome to the user. It records a proved one.
            return answer | {"resolution": "Failed"}
        if "select “It arrived”" in text_of(screen.response):
            return answer | {"resolution": "Completed"}
        return answer

    def _post(self, url: str, values: dict[str, str]) -> Screen:
        response = self.client.post(url, values)
        self.log(f"{self.name} submits {url}: {response.status_code}")
        if self.rng.random() < LOST_RESPONSE_SHARE:
            response = self.client.post(url, values)
            self.log(f"{self.name} gets no response, and reloads: {response.status_code}")

        assert response.status_code < HTTPStatus.INTERNAL_SERVER_ERROR
        return Screen(url, response)


def _is_for_reading(url: str) -> bool:
    return url.endswith(("/change/", "/receipt/"))
