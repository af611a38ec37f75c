"""Reads an export's page, and the form in which the partner's answer is entered, as a clerk sees them."""

import re
from html import unescape
from typing import Any, NamedTuple

from django.utils.html import strip_tags

from exports.admin.exports.urls import export_url
from exports.models import ExportJob
from tests.support.console.pages import fields_of, submit_form
from tests.support.roles import RoleClient


def _read(html: str) -> str:
    return " ".join(unescape(strip_tags(html)).split())


def read_banner(response: Any) -> str:
    """Return the banner's heading, explanation and advice, joined by " | ".

    Each time becomes 03:00, without the date that a time has if midnight lies between it and now.
    """
    banner = response.text.partition('class="notice banner')[2].partition("</section>")[0]
    parts = re.findall(r"<(?:h2|p|li)\b[^>]*>(.*?)</(?:h2|p|li)>", banner, flags=re.DOTALL)
    return re.sub(r"\b(\d\d? \w{3} \d{4} )?\d\d:\d\d\b", "03:00", " | ".join(map(_read, parts)))


def fetch_page(web_client: RoleClient, job: ExportJob) -> str:
    response = web_client.get(export_url(job.id))
    assert response.status_code == 200
    return response.text


def fetch_banner(web_client: RoleClient, job: ExportJob) -> str:
    return read_banner(web_client.get(export_url(job.id)))


def fetch_timeline(web_client: RoleClient, job: ExportJob) -> list[str]:
    """Return the titles of its entries, oldest first."""
    timeline = fetch_page(web_client, job).split('id="timeline"')[1]
    return [_read(title) for title in reversed(re.findall(r"(?s)<div>\s*<p>(.*?)</p>", timeline))]


class ShownChoice(NamedTuple):
    button: str
    consequence: str
    warnings: str


def read_choice(response: Any, answer: str) -> ShownChoice:
    """Return what the page shows once `answer` is selected. "none" stands for no selection."""

    def find(pattern: str) -> str:
        match = re.search(pattern, response.text, flags=re.DOTALL)
        return _read(match[1]) if match else ""

    return ShownChoice(
        button=find(rf'<span data-for="{answer}">(.*?)</span>'),
        consequence=find(rf'id="consequence-{answer}">(.*?)</span>'),
        warnings=find(rf'<p class="notice amber" data-for="{answer}">(.*?)</p>'),
    )


def give_answer(web_client: RoleClient, path: str, **values: object) -> Any:
    """Fill in the form, wait for the page's script to update it, and press its main button."""
    previewed = submit_form(web_client, path, **values, preview="yes")
    return web_client.post(path, fields_of(previewed))
