"""Reads an export's recipients as a user or a CRM does."""

import csv
import io
from typing import Any

from exports.models import ExportJob
from tests.support.console.pages import EXPORTS
from tests.support.downloads import read_body
from tests.support.factories import ApiTestClient
from tests.support.roles import RoleClient


def recipients_url(job: ExportJob) -> str:
    return f"{EXPORTS}{job.id}/recipients/"


def download_recipients(user: RoleClient, job: ExportJob) -> list[dict[str, str]]:
    body = read_body(user.get(recipients_url(job), {"format": "csv"}))
    assert body is not None, "The download was refused."
    return list(csv.DictReader(io.StringIO(body.decode(), newline="")))


def fetch_recipient_pages(crm: ApiTestClient, job: ExportJob) -> list[dict[str, Any]]:
    """Return each page of the REST list, following its links."""
    pages = [crm.get(f"{job.id}/recipients/").json()]
    while url := pages[-1]["next"]:
        pages.append(RoleClient().get(url, headers=crm.headers).json())
    return pages
