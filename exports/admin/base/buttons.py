"""The buttons that a view chooses for its page. Render a list of them with components/buttons.html."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import Enum
from typing import ClassVar


class Style(Enum):
    """A button's emphasis, with the CSS classes that give it to an `<a>` and to a `<button>`."""

    PRIMARY = "button primary", ""
    SECONDARY = "button", "secondary"
    DANGEROUS = "button dangerous", "dangerous"
    LINK = "", "link"

    def __init__(self, link_class: str, button_class: str) -> None:
        self.link_class = link_class
        self.button_class = button_class


@dataclass(frozen=True, slots=True)
class LinkButton:
    template_name: ClassVar = "components/buttons/link.html"

    label: str
    url: str
    style: Style = Style.SECONDARY
    is_suggested: bool = False


@dataclass(frozen=True, slots=True)
class SubmitButton:
    """Submits the form around it, or the one with the ID `form_id`. `url` replaces that form's address."""

    template_name: ClassVar = "components/buttons/submit.html"

    label: str
    style: Style = Style.SECONDARY
    name: str = ""
    value: str = ""
    url: str = ""
    form_id: str = ""


@dataclass(frozen=True, slots=True)
class FormButton:
    """Posts `data` to `url` in a form of its own, so it must not be inside another form."""

    template_name: ClassVar = "components/buttons/form.html"

    label: str
    url: str
    data: Mapping[str, str] = field(default_factory=dict)
    form_id: str = ""
    style: ClassVar = Style.SECONDARY


@dataclass(frozen=True, slots=True)
class CopyButton:
    """Copies `text` to the clipboard, as the page's suggested step."""

    template_name: ClassVar = "components/buttons/copy.html"

    label: str
    text: str
    style: Style = Style.PRIMARY


Button = LinkButton | SubmitButton | FormButton | CopyButton
