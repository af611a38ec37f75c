"""The parts of a banner."""

from dataclasses import dataclass
from typing import Final, NamedTuple

from exports.admin.base.buttons import Button
from exports.admin.exports.next_steps import StepLink


class Story(NamedTuple):
    """What happened and why, for any reader. Lists show only `summary`, or the file's name if there is none."""

    heading: str
    why: tuple[str, ...] = ()
    summary: str = ""

    @property
    def brief(self) -> str:
        return self.summary or self.heading


class TodoPart(NamedTuple):
    sentence: str
    detail: str
    buttons: tuple[Button, ...] = ()


class Todo(NamedTuple):
    """What to do. Any `parts` are numbered, and `sentence` then says what follows them."""

    sentence: str = ""
    buttons: tuple[Button, ...] = ()
    parts: tuple[TodoPart, ...] = ()


NOTHING_TO_DO: Final = Todo()


@dataclass(frozen=True, slots=True)
class Banner:
    """The context of components/banner.html. Its texts may be safe HTML."""

    tone: str
    heading: str
    why: tuple[str, ...]
    todo: Todo = NOTHING_TO_DO


class Offer(NamedTuple):
    question: str
    step: StepLink
