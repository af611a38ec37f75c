"""Writes the sections of tests/protocol_drills/admin/banners.md, from what the views pass to their templates."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from html import unescape

from django.http import HttpRequest
from django.utils.html import strip_tags

from exports.admin.base.buttons import Button
from exports.admin.exports.banner.pages import (
    describe_cancellation,
    write_banner,
    write_cancel_banner,
    write_replace_banner,
)
from exports.admin.exports.banner.story import tell_story
from exports.admin.exports.banner.types import Banner, Todo
from exports.admin.exports.detail import arrange_other_steps
from exports.admin.exports.next_steps import NextSteps
from exports.admin.exports.situations import Situation
from exports.models import ExportJob, Tenant
from reconciliation.admin.correct import CorrectView, LateAnswerView
from reconciliation.admin.reconcile import ReconcileView
from tests.support.console.pages import sign_in_as

TEAM = {
    "olga": "Export operators",
    "dora": "Downloaders",
    "ruth": "Export replacement approvers",
    "rosa": "Reconciliation staff",
    "rudi": "Reconciliation staff",
    "alice": "Export administrators",
    "paul": "Privacy officers",
    "carla": "Contact managers",
    "aron": "Export auditors",
    "vera": "Export viewers",
}
BYSTANDER = "vera"
INTRODUCTION = """\
# Banners

This page shows what each member of a team reads on an export's page, and what they can click.
[Exports](../../../docs/reference/exports.md#what-an-export-offers) has the rules.
A test generates it from the console's code. Every time is shown as 03:00, and “…” repeats the export's own banner.

| Reader | Role |
| --- | --- |
""" + "".join(f"| {name} | {role} |\n" for name, role in TEAM.items())


def sign_in_team(tenant: Tenant) -> dict[str, HttpRequest]:
    """Return a request of each member of `TEAM`."""
    clients = {name: sign_in_as(group, tenant, username=name) for name, group in TEAM.items()}
    return {name: client.get("/admin/exports/hold/").wsgi_request for name, client in clients.items()}


@dataclass(frozen=True)
class TeamView:
    """What each member of `TEAM` is offered and told in one situation, by name."""

    situation: Situation
    steps: dict[str, NextSteps]
    banners: dict[str, Banner]


def show_to_team(situation: Situation, requests: Mapping[str, HttpRequest]) -> TeamView:
    steps = {name: NextSteps(request, situation) for name, request in requests.items()}
    return TeamView(situation, steps, {name: write_banner(own_steps) for name, own_steps in steps.items()})


def describe_situation(title: str, view: TeamView, *, is_listed: bool) -> str:
    """Return one section."""
    situation, steps, banners = view.situation, view.steps, view.banners
    (story,) = {_format_story(banner) for banner in banners.values()}

    readers = defaultdict(list)
    for name, banner in banners.items():
        readers[_format_row(steps[name], banner)].append(name)

    attention = ", and it is under *Needs attention*" if is_listed else ""
    introduction = f"Its badge is *{situation.badge.label}*{attention}."
    if summary := tell_story(situation).summary:
        introduction += f" A list says: {read_html(summary)}"
    lines = [f"### {title}", "", introduction, "", f"> {story}", ""]
    lines += ["| Reader | In the banner | Below it | Other buttons | In a list |", "| --- | --- | --- | --- | --- |"]
    for row, names in sorted(readers.items(), key=lambda item: BYSTANDER in item[1]):
        everyone = "The others" if len(readers) > 1 else "Everyone"
        lines.append(f"| {everyone if BYSTANDER in names else ', '.join(names)} | {row} |")
    for form in _describe_forms(steps, story):
        lines += ["", form]

    return use_example_names("\n".join(lines), situation.job) + "\n"


def use_example_names(text: str, job: ExportJob) -> str:
    return text.replace(job.destination.name, "Minster Print").replace(job.delivery_key[:8], "1f0c44d6")


def _format_row(steps: NextSteps, banner: Banner) -> str:
    others = arrange_other_steps(steps, banner)
    below = [_format_todo(others.mistake)] if others.mistake else []
    if others.correction:
        below.append(f"{others.correction.question} *{others.correction.step.label}*")
    buttons = [_format_buttons(others.buttons), *(f"*More → {label}*" for label, _url in others.more)]
    shortcut = f"*{steps.shortcut.label}*" if steps.shortcut else ""
    return " | ".join((_format_todo(banner.todo), "<br>".join(below), ", ".join(filter(None, buttons)), shortcut))


def _describe_forms(steps: Mapping[str, NextSteps], story: str) -> Iterator[str]:
    """Yield the banners of the forms, each for the role that the form is meant for."""
    forms: dict[str, Banner | None] = {}
    situation = steps["olga"].situation
    if situation.is_cancellable or situation.can_be_recalled or situation.history.cancellations:
        forms["On *Cancel*, olga"] = write_cancel_banner(steps["olga"])
    if steps["ruth"].is_offered("replace"):
        forms["On *Replace*, ruth"] = write_replace_banner(steps["ruth"], has_buttons=True)
    for page in (ReconcileView, CorrectView, LateAnswerView):
        if situation.replacement and steps["rosa"].is_offered(page.name):
            view = page()
            view.setup(steps["rosa"].request, pk=str(situation.job.id))
            forms[f"On *{page.label}*, rosa"] = view.get_banner()

    for where, banner in forms.items():
        if banner:
            yield f"{where} reads: {_format_story(banner).replace(story, '…')} {_format_todo(banner.todo)}".strip()

    if situation.history.cancellations:
        latest = max(situation.history.cancellations, key=lambda request: request.recorded_at)
        if notice := describe_cancellation(latest, steps["olga"]):
            yield read_html(f"Whoever cancelled it last is told: {notice.sentence} {' '.join(notice.notes)}")


def _format_story(banner: Banner) -> str:
    return read_html(f"**{banner.heading}** ({banner.tone}). {' '.join(banner.why)}")


def _format_todo(todo: Todo) -> str:
    parts = [
        f"{number}. {part.sentence} {part.detail} {_format_buttons(part.buttons)}"
        for number, part in enumerate(todo.parts, start=1)
    ]
    return "<br>".join(map(read_html, (*parts, f"{todo.sentence} {_format_buttons(todo.buttons)}")))


def _format_buttons(buttons: Iterable[Button]) -> str:
    return ", ".join(f"*{button.label}*" for button in buttons)


def read_html(html: str) -> str:
    text = re.sub(r"</?code>", "`", re.sub(r"(?s)<time\b.*?</time>", "03:00", html))
    return " ".join(unescape(strip_tags(text)).split())
