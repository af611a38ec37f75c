"""What a user can see and click on a page. It is read from the HTML alone."""

import re
from html.parser import HTMLParser
from typing import Any, Final, NamedTuple, Self

from tests.support.console.pages import fields_of

VOID_TAGS: Final = frozenset({"br", "col", "hr", "img", "input", "link", "meta", "wbr"})
FIXED: Final = ""


class Element(NamedTuple):
    tag: str
    attributes: dict[str, str]


class Button(NamedTuple):
    """A submit button. `values` has its own name and value, if any."""

    label: str
    form_id: str
    url: str
    values: dict[str, str]


class Screen(HTMLParser):
    """A loaded page, without the parts that the style sheet shows only for another answer than the selected one.

    Attributes:
        regions: The text of each element that a script keeps current, by its ID. The other text is under `FIXED`.
        offers: The links among an export's actions, and those in and below its banner that lead to a step.
        suggestions: The links that are marked as the next step, or that look like it.
        links: All links.
        choices: The values of the radio buttons and checkboxes, by their name.
        email: The last text that the page offers to copy.
        forms: The URL to which each form posts, by the form's ID.
        empty_texts: The text inputs that the page has marked as invalid.
        typed: What the user has entered, and not yet submitted.
    """

    def __init__(self, url: str, response: Any) -> None:
        super().__init__()
        self.url = url
        self.response = response
        self.regions = {FIXED: ""}
        self.offers: list[str] = []
        self.suggestions: list[str] = []
        self.links: list[str] = []
        self.choices: dict[str, list[str]] = {}
        self.email = ""
        self.forms: dict[str, str] = {}
        self.empty_texts: list[str] = []
        self.typed: dict[str, str] = {}
        self._buttons: list[Button] = []
        self._main_button: Button | None = None
        self._answer = fields_of(response).get("statement", "none")
        self._open: list[Element] = []
        self._label = ""
        self.feed(response.content.decode())

    @property
    def text(self) -> str:
        """Headings and paragraphs end with a full stop, which tells the heading "Delivered" from a badge."""
        text = " ".join(" ".join(self.regions.values()).split())
        return re.sub(r"\.?(?: ?¶)+", ".", re.sub(r" ([.,:])", r"\1", text))

    @property
    def asks_about_another_campaign(self) -> bool:
        # The question about a denied file does not say so, but its table has no file of this campaign.
        is_about_denial = "A file with the same selection was marked as not delivered" in self.text
        is_other_denial = is_about_denial and f"mailing-{fields_of(self.response).get('name')}-" not in self.text
        return (
            is_other_denial or b"has the same selection as" in self.response.content
        ) and "action-form" in self.forms

    @property
    def has_main_button(self) -> bool:
        return self._main_button is not None

    @property
    def main_button(self) -> Button:
        assert self._main_button, f"Dead end: {self.url} has no button"
        return self._main_button

    def find_button(self, label: str) -> Button | None:
        """Return the last button with this label. A rare path comes after the main button."""
        return next((button for button in reversed(self._buttons) if button.label == label), None)

    def update(self, fresh: Self) -> None:
        """Do what the page's script does. A region that is missing from the fresh page stays as it is."""
        for region in (self.regions.keys() & fresh.regions.keys()) - {FIXED}:
            self.regions[region] = fresh.regions[region]

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = {name: value or "" for name, value in attrs}
        self._open.append(Element(tag, attributes))
        if self._is_visible():
            self._read_element(tag, attributes)
        if tag in VOID_TAGS:
            self._open.pop()

    def handle_data(self, data: str) -> None:
        if self._is_visible():
            self._label += data
            self._write(data)

    def handle_endtag(self, tag: str) -> None:
        if tag in VOID_TAGS:
            return
        if self._is_visible():
            self._write("¶ " if tag in {"h2", "p"} else " ")
            if tag == "button":
                self._read_button(self._open[-1].attributes)
        assert self._open.pop().tag == tag, f"{self.url} closes a <{tag}> that is not the innermost element"

    def _is_visible(self) -> bool:
        for tag, attributes in self._open:
            if tag in {"script", "style", "svg"} or attributes.get("class") == "exact":
                return False
            if "data-for" in attributes and self._answer not in attributes["data-for"].split():
                return False
        return True

    def _is_inside(self, *ids: str) -> bool:
        return any(element.attributes.get("id") in ids for element in self._open)

    def _write(self, text: str) -> None:
        region = next((each.attributes["id"] for each in self._open if "data-live" in each.attributes), FIXED)
        self.regions[region] = self.regions.get(region, "") + text

    def _read_element(self, tag: str, attributes: dict[str, str]) -> None:
        self._write(" ")
        if tag == "a":
            self._read_link(attributes)
        elif tag == "button":
            self._label = ""
            self.email = attributes.get("data-copy", self.email)
        elif attributes.get("type") in {"radio", "checkbox"}:
            self.choices.setdefault(attributes.get("name", ""), []).append(attributes.get("value", "on"))
        elif tag == "form":
            self.forms[attributes.get("id", "")] = attributes.get("action", self.url)
        elif "aria-invalid" in attributes and (tag == "textarea" or attributes.get("type") == "text"):
            self.empty_texts.append(attributes["name"])

    def _read_link(self, attributes: dict[str, str]) -> None:
        self.links.append(attributes["href"])
        is_suggested = "data-suggested" in attributes or "primary" in attributes.get("class", "")
        if is_suggested:
            self.suggestions.append(attributes["href"])
        if self._is_inside("actions", "correction") or (is_suggested and self._is_inside("state")):
            self.offers.append(attributes["href"])

    def _read_button(self, attributes: dict[str, str]) -> None:
        if "hidden" in attributes or attributes.get("type") == "button":
            return
        enclosing = next((each.attributes.get("id", "") for each in self._open if each.tag == "form"), "")
        button = Button(
            label=" ".join(self._label.split()),
            form_id=attributes.get("form", enclosing),
            url=attributes.get("formaction", ""),
            values={attributes["name"]: attributes.get("value", "")} if "name" in attributes else {},
        )
        self._buttons.append(button)
        if not self._main_button and button.form_id == "action-form" and "link" not in attributes.get("class", ""):
            self._main_button = button
