"""Downloads the reports as their page does."""

import csv
import io
import re

from tests.support.console.pages import fields_of

REPORTS = "/admin/reports/"


def press(client, page, label, **typed):
    """Submit the page's period with one of its buttons."""
    html = page.content.decode()
    own_action = re.search(rf'formaction="([^"]+)">{label}<', html)
    action = own_action or re.search(rf'(?s)id="period".*?action="([^"]+)".*?>{label}<', html)
    return client.get(action[1], fields_of(page, "period") | typed)


def read_rows(response):
    assert response.streaming, response.status_code
    return list(csv.DictReader(io.StringIO(response.getvalue().decode(), newline="")))
