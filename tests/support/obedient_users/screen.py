"""What a user can see and click on a page. It is read from the HTML alone."""

from html.parser import HTMLParser
from typing import Any

from tests.support.console.pages import text_of


class Screen(HTMLParser):
    """A loaded page.

    Attributes:
        fixed_text: The text that a script does not keep current while the page is open.
        offers: The links among an export's actions.
        suggestions: The links that are marked as the next step, or that look like it.
        forms: The URL to which each form posts, by the form's ID.
        button: The name and value that the main form's first button submits.
        empty_texts: The text inputs that the page has marked as invalid.
        typed: What the user has entered, and not yet submitted.
    """

    def __init__(self, url: str, response: Any) -> None:
        super().__init__()
        self.url = url
        self.response = response
        self.text = text_of(response)
        self.fixed_text = ""
        self.offers: list[str] = []
        self.suggestions: list[str] = []
        self.forms: dict[str, str] = {}
        self.button: dict[str, str] | None = None
        self.empty_texts: list[str] = []
        self.typed: dict[str, str] = {}
        self._form_id = ""
        self._is_in_actions = False
        self._live_tags: list[str] = []
        self.feed(response.content.decode())

    @property
    def asks_about_another_campaign(self) -> bool:
        return b"is for the same people as" in self.response.content and "action-form" in self.forms

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = {name: value or "" for name, value in attrs}
        if attributes.get("id") == "actions":
            self._is_in_actions = True
        if "data-live" in attributes or tag in self._live_tags:
            self._live_tags.append(tag)

        if tag == "a":
            self._read_link(attributes)
        elif tag == "button":
            self._read_button(attributes)
        elif tag == "form":
            self._form_id = attributes.get("id", "")
            self.forms[self._form_id] = attributes.get("action", self.url)
        elif "aria-invalid" in attributes and (tag == "textarea" or attributes.get("type") == "text"):
            self.empty_texts.append(attributes["name"])

    def handle_data(self, data: str) -> None:
        if not self._live_tags:
            self.fixed_text += data

    def handle_endtag(self, tag: str) -> None:
        if self._live_tags[-1:] == [tag]:
            self._live_tags.pop()
        if tag == "div":
            self._is_in_actions = False
        elif tag == "form":
            self._form_id = ""

    def _read_link(self, attributes: dict[str, str]) -> None:
        if self._is_in_actions:
            self.offers.append(attributes["href"])
        if "data-suggested" in attributes or "primary" in attributes.get("class", ""):
            self.suggestions.append(attributes["href"])

    def _read_button(self, attributes: dict[str, str]) -> None:
        if self.button is not None or attributes.get("form", self._form_id) != "action-form":
            return
        if "hidden" in attributes or "link" in attributes.get("class", ""):
            return

        self.button = {}
        if "name" in attributes:
            self.button[attributes["name"]] = attributes["value"]
