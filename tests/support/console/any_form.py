"""Reads every form of a page, and fills it in without knowing what it is about."""

from dataclasses import dataclass, field
from html.parser import HTMLParser
from typing import Any
from urllib.parse import urljoin

_PLAUSIBLE = {"email": "ann@example.invalid", "number": "1", "time": "06:30", "url": "https://hooks.invalid/"}


@dataclass
class AnyForm:
    """A form as its page rendered it.

    Attributes:
        values: What it submits if the user changes nothing.
        types: The type of each input, or else its tag.
        choices: The first choice of each input that has any.
        buttons: The name and value of each button that has a name.
    """

    method: str
    url: str
    values: dict[str, list[str]] = field(default_factory=dict)
    types: dict[str, str] = field(default_factory=dict)
    choices: dict[str, str] = field(default_factory=dict)
    buttons: list[tuple[str, str]] = field(default_factory=list)
    invalid: set[str] = field(default_factory=set)

    def guess(self, name: str) -> str:
        """Return a value that an input is likely to accept."""
        return self.choices.get(name) or _PLAUSIBLE.get(self.types[name], "x")


class _Reader(HTMLParser):
    def __init__(self, url: str) -> None:
        super().__init__()
        self.url = url
        self.forms: list[AnyForm] = []
        self._form: AnyForm | None = None
        self._select = ""
        self._textarea = ""

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = {name: value or "" for name, value in attrs}
        name, value = given.get("name", ""), given.get("value", "")
        if tag == "form":
            self._form = AnyForm(given.get("method", "get"), urljoin(self.url, given.get("action", "")))
            self.forms.append(self._form)
            if "data-preview" in given:
                self._form.buttons.append(("preview", "yes"))
        form = self._form
        if form is None or name == "csrfmiddlewaretoken":
            return

        if tag == "option" and self._select:
            if value:
                form.choices.setdefault(self._select, value)
            if "selected" in given or self._select not in form.values:
                form.values[self._select] = [value]
        elif tag == "button" and name:
            form.buttons.append((name, value))
        elif tag in {"input", "select", "textarea"} and name:
            self._add_input(form, tag, given)

    def _add_input(self, form: AnyForm, tag: str, given: dict[str, str]) -> None:
        name, value = given["name"], given.get("value", "")
        form.types[name] = given.get("type", tag)
        if "aria-invalid" in given:
            form.invalid.add(name)

        if tag == "select":
            self._select = name
        elif form.types[name] in {"radio", "checkbox"}:
            form.choices.setdefault(name, value or "on")
            if "checked" in given:
                form.values.setdefault(name, []).append(value or "on")
        else:
            self._textarea = name if tag == "textarea" else ""
            form.values.setdefault(name, []).append(value)

    def handle_data(self, data: str) -> None:
        if self._form and self._textarea:
            self._form.values[self._textarea] = [data.strip()]

    def handle_endtag(self, tag: str) -> None:
        if tag == "form":
            self._form = None
        elif tag in {"select", "textarea"}:
            self._select = self._textarea = ""


def read_forms(response: Any) -> list[AnyForm]:
    """Return the forms of a response that have any input."""
    reader = _Reader(response.wsgi_request.get_full_path())
    if "html" in response.get("Content-Type", ""):
        reader.feed(response.text)
    return [form for form in reader.forms if form.types]
