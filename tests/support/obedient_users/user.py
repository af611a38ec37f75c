"""A user who takes the suggested step, answers truthfully, and overrides no warning about their own campaign."""

import random
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Any, Final

from exports.admin.exports.urls import export_url
from exports.states import Status
from tests.support.console.pages import fields_of, get_choices
from tests.support.obedient_users.partner import Partner
from tests.support.obedient_users.screen import Button, Screen
from tests.support.obedient_users.truth import Truth, find_export
from tests.support.roles import RoleClient

MAX_SUBMISSIONS: Final = 3
LOST_RESPONSE_SHARE: Final = 0.2
CURIOUS_SHARE: Final = 0.5
TRUE_ANSWERS: Final = {"may_still_upload": "no", "was_tried": "yes", "deduplicates": "no"}
"""The answers to the questions of "Replace". A worker that is lost here is dead, and no partner ignores duplicates.

Someone who cannot answer "was_tried" with yes asks the partner first, as the page says.
"""
FILE_NAME: Final = r"mailing-[\w…-]+\.csv"
NOT_DELIVERED: Final = "Mark as not delivered"
NAMED_OUTCOMES: Final = {"Mark as delivered": Status.COMPLETED, NOT_DELIVERED: Status.FAILED}


@dataclass(eq=False)
class User:
    """Every page that a user reads is checked against `truth`.

    Attributes:
        news: The pages of exports whose file the partner has admitted to this user, who cannot record that.
    """

    name: str
    client: RoleClient
    partner: Partner
    truth: Truth
    rng: random.Random
    log: Callable[[str], None]
    tabs: list[Screen] = field(default_factory=list)
    news: list[str] = field(default_factory=list)

    def load(self, url: str) -> Screen:
        response = self.client.get(url, follow=True)
        assert response.status_code == HTTPStatus.OK, f"Dead end: {self.name} got {response.status_code} at {url}"
        return self._read(url, response)

    def _read(self, url: str, response: Any) -> Screen:
        screen = Screen(url, response)
        self.truth.check(url, screen.text)
        return screen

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

        if request := re.search(rf"Ask [^.]* to delete ({FILE_NAME}) without using it", screen.text):
            self._have_file_deleted(screen, request[1])

        if "dismiss-form" in screen.forms:
            self._post(screen.forms["dismiss-form"], fields_of(screen.response, "dismiss-form"))
        elif screen.suggestions:
            suggestion = self.rng.choice(screen.suggestions)
            if _is_for_reading(suggestion):
                self.load(suggestion)
            else:
                self._follow(suggestion)
        elif re.search(rf"Ask [^.]* to remove {FILE_NAME} before you replace", screen.text):
            self._have_file_removed(screen)

    def _follow(self, suggestion: str) -> None:
        self.open_form(suggestion)

    def _have_file_deleted(self, screen: Screen, name: str) -> None:
        job = find_export(screen.url)
        assert job, f"{screen.url} has a file deleted, and is about no export"
        assert job.id in self.truth.cancelled, f"{screen.url} has a file deleted that nobody has cancelled"
        self.log(f"{self.name} asks the partner to delete {name}")
        self.partner.recalled.add(name)
        self.truth.recalled.add(job.id)
        if button := screen.find_button("I have asked them"):
            self._press(screen, button, {})

    def _have_file_removed(self, screen: Screen) -> None:
        job = find_export(screen.url)
        if job and (file := self.truth.find_in_folder(job)):
            assert file.sender is None, f"{screen.url} has the partner remove a file that it may use: {screen.text}"
            self.log(f"{self.name} has the partner remove {file.name}")
            self.partner.remove(file.name)
        for offer in screen.offers:
            if offer.endswith("/replace/"):
                self.open_form(offer)

    def give_up_without_asking(self, url: str) -> None:
        """Record that the file of the export whose page is at `url` did not arrive, although nobody knows."""
        screen = self._load_offer(url, "/reconcile/")
        button = screen.find_button(NOT_DELIVERED)
        assert button, f"Dead end: {screen.url} allows no decision without an answer"
        self._press(screen, button, {"evidence_ref": "Ticket 12", "reason": "It looks lost"})

    def open_cancel(self, url: str) -> Screen:
        """Open "Cancel" from the export's page at `url`."""
        return self._load_offer(url, "/cancel/")

    def cancel(self, screen: Screen) -> None:
        """Submit "Cancel", and read the outcome."""
        job = find_export(screen.url)
        assert job
        self.truth.cancelled.add(job.id)
        self.load(self._submit(screen).response["Location"])

    def save_late_answer(self, url: str) -> None:
        """Record what the partner now says about the export whose page is at `url`, and decide nothing."""
        screen = self._load_offer(url, "/answer/", "/correct/")
        self._have_log_checked(screen)
        button = screen.find_button("Only save the answer") or screen.main_button
        self._press(screen, button, self._ask_partner(screen))

    def _load_offer(self, url: str, *endings: str) -> Screen:
        offers = [offer for offer in self.load(url).offers if offer.endswith(endings)]
        assert offers, f"Dead end: {url} offers {self.name} none of {endings}"
        return self._load_form(offers[0])

    def submit_tab(self) -> None:
        """Submit one of the open forms, and then fill in any text that the page asks for."""
        self._complete(self.tabs.pop(self.rng.randrange(len(self.tabs))))

    def _complete(self, screen: Screen) -> None:
        if get_choices(screen.response, "was_tried") and self._learn_of_arrival(screen):
            return
        for _ in range(MAX_SUBMISSIONS):
            screen = self._submit(screen)
            if screen.empty_texts:
                continue
            is_refused = screen.response.status_code == HTTPStatus.BAD_REQUEST
            has_news = "there is news about this file" in screen.text
            assert not is_refused or has_news, f"A suggested step must fail: {screen.text}"
            if screen.asks_about_another_campaign:
                self.tabs.append(screen)  # The question can become stale too.
            return
        raise AssertionError(f"Dead end: {screen.url} accepts no answer: {screen.text}")

    def _learn_of_arrival(self, screen: Screen) -> bool:
        """Ask the partner before replacing an export, unless someone has. Return whether it has the file."""
        job = find_export(screen.url)
        if job is None or self.truth.was_asked(job):
            return False
        self.truth.asked.add(job.delivery_key)
        sender = self.truth.find_sender(job)
        if sender:
            self.news.append(export_url(sender))
        return sender is not None

    def _load_form(self, url: str) -> Screen:
        screen = self.load(url)
        assert "action-form" in screen.forms, f"Dead end: {self.name} was offered {url}: {screen.text}"
        return screen

    def _submit(self, screen: Screen) -> Screen:
        if get_choices(screen.response, "statement") and not screen.empty_texts:
            screen = self._enter_answer(screen)
            if "action-form" not in screen.forms:  # A colleague was quicker.
                return screen

        values = dict(screen.typed)
        if screen.asks_about_another_campaign:
            values["send_again"] = "on"
        for name in screen.empty_texts:
            values[name] = "Ticket 4711"
        values |= {name: answer for name, answer in TRUE_ANSWERS.items() if get_choices(screen.response, name)}
        return self._press(screen, _choose_button(screen), values)

    def _enter_answer(self, screen: Screen) -> Screen:
        """Type what the partner says, and return the page as its script updates it, with the button to press."""
        answer = self._ask_partner(screen)
        updated = self._preview(screen, answer)
        if "yes is not enough" in updated.text or "Ask for the" in updated.text:
            updated = self._preview(screen, self._ask_partner(screen, is_pressed=True))
        # The script does not add the records that have come in since the page was loaded.
        updated.typed = {"evidence_count": fields_of(screen.response)["evidence_count"]}
        return updated

    def _preview(self, screen: Screen, answer: dict[str, str]) -> Screen:
        url = screen.forms["action-form"]
        return self._read(url, self.client.post(url, fields_of(screen.response) | answer | {"preview": "yes"}))

    def _ask_partner(self, screen: Screen, *, is_pressed: bool = False) -> dict[str, str]:
        (name,) = re.findall(rf"Did you receive ({FILE_NAME})", screen.text)
        job = find_export(screen.url)
        assert job
        self.truth.asked.add(job.delivery_key)
        answer = self.partner.answer(name, is_pressed=is_pressed)
        self.log(f"the partner says {answer}")
        if answer["statement"] == "unsure":
            self._have_log_checked(screen)
        return answer | {"evidence_ref": "Pia by phone"}

    def _have_log_checked(self, screen: Screen) -> None:
        """Insist on the log after an answer that has settled nothing, if the page says so."""
        if re.search(r"up in the server's log|log checked|in your folder, can your IT check", screen.text):
            self.log(f"{self.name} has the partner check its log")
            self.partner.looks_only_in_folder = False

    def _press(self, screen: Screen, button: Button, typed: dict[str, str]) -> Screen:
        """Submit a form. An answer must leave the outcome as it is, or record the one that the button names."""
        self.log(f"{self.name} presses “{button.label}”")
        values = fields_of(screen.response, button.form_id) | typed | button.values
        url = button.url or screen.forms[button.form_id]
        job = find_export(url)
        result = self._post(url, values)

        if job and "evidence_count" in values:
            allowed = {job.status, NAMED_OUTCOMES.get(button.label)}
            job.refresh_from_db()
            assert job.status in allowed, f"“{button.label}” has recorded {job.status} at {url}"
            if "statement" in values and result.response.status_code == HTTPStatus.FOUND:
                self.truth.answered.add(job.id)
        return result

    def _post(self, url: str, values: dict[str, str]) -> Screen:
        response = self.client.post(url, values)
        self.log(f"{self.name} submits {url}: {response.status_code}")
        if self.rng.random() < LOST_RESPONSE_SHARE:
            response = self.client.post(url, values)
            self.log(f"{self.name} gets no response, and reloads: {response.status_code}")

        assert response.status_code < HTTPStatus.INTERNAL_SERVER_ERROR
        return self._read(url, response)


def _choose_button(screen: Screen) -> Button:
    """Return the main button, unless the page tells whoever got the selected answer to decide otherwise."""
    if "open “Decide otherwise”" not in screen.text:
        return screen.main_button
    button = screen.find_button(NOT_DELIVERED)
    assert button, f"Dead end: {screen.url} advises a decision that it does not offer"
    return button


def _is_for_reading(url: str) -> bool:
    return url.endswith(("/change/", "/receipt/"))
