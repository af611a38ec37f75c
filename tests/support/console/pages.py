"""Helpers that read console pages and submit their forms without JavaScript."""

import re
from html import escape, unescape
from html.parser import HTMLParser
from typing import Any
from urllib.parse import urldefrag

from django.contrib.auth.models import Group, Permission

from exports.actions import bulk_action
from exports.models import Tenant
from tests.support.factories import UserFactory
from tests.support.roles import RoleClient, run_as

EXPORTS = "/admin/exports/exportjob/"
EVERYONE = {"audience": "everyone"}
"""Form data for an export or a schedule that sends all whom the contract selects."""
SOME = {"audience": "some"}
REPLACEMENT_ANSWERS = {
    "reason": "the partner lost it",
    "may_still_upload": "no",
    "was_tried": "yes",
    "deduplicates": "yes",
}
"""Form data for replacing an export when there is no risk of a duplicate delivery."""


def signed_in(user: Any) -> RoleClient:
    """Return a test client that is signed in as `user`."""
    web_client = RoleClient()
    web_client.force_login(user)
    return web_client


def sign_in_as(group: str, *tenants: Any, **values: Any) -> RoleClient:
    """Create a user with a role in the given tenants, and return a signed-in test client."""
    return signed_in(UserFactory.create(tenants=tenants, role=group, **values))


def sign_in_with_all_roles(tenant: Tenant, *permissions: str) -> RoleClient:
    user = UserFactory.create(tenants=[tenant])
    user.groups.set(Group.objects.all())
    user.user_permissions.set(Permission.objects.filter(codename__in=permissions))
    return signed_in(user)


def expire_reauthentication(web_client: RoleClient) -> None:
    """Make the console ask this user for the password before the next sensitive change."""
    session = web_client.session
    del session["account_authentication_methods"]
    session.save()


def text_of(response: Any) -> str:
    """Return a response's visible text with normalized whitespace."""
    page = re.sub(r"<(script|style|svg)\b.*?</\1>", " ", response.content.decode(), flags=re.DOTALL)
    page = re.sub(r'<span class="exact">.*?</span>', "", page)
    return (
        " ".join(unescape(re.sub(r"<[^>]+>", " ", page)).split())
        .replace(" .", ".")
        .replace(" ,", ",")
        .replace(" :", ":")
    )


def markup_of(response: Any) -> str:
    """Return a response's HTML on one line and without spaces around tags, however its template is wrapped."""
    return " ".join(response.content.decode().split()).replace("> ", ">").replace(" <", "<")


def find_link(page: Any, label: str) -> str:
    """Return the URL, without its fragment, of the only link whose text is `label`."""
    (url,) = re.findall(rf'href="([^"]+)"[^>]*>\s*{re.escape(escape(label))}\s*</a>', page.text)
    return urldefrag(unescape(str(url))).url


def read_token(page: Any) -> str:
    return str(page.content.decode().split('<pre class="raw id" tabindex="0">')[1].split("<")[0])


def list_export_ids(web_client: RoleClient, path: str = EXPORTS, **query: Any) -> list[str]:
    """Return the IDs of the exports that a page links to, in order, except as another export's next step."""
    response = web_client.get(path, query)
    assert response.status_code == 200, response.status_code
    return re.findall(
        r'(?<!data-suggested )href="/admin/exports/exportjob/([0-9a-f-]{36})/change/"', response.content.decode()
    )


class _FormParser(HTMLParser):
    """Collects the initial values and choices of the form with the given ID."""

    def __init__(self, form_id: str) -> None:
        super().__init__()
        self.form_id = form_id
        self.inside = False
        self.textarea = ""
        self.values: dict[str, Any] = {}
        self.ticked: dict[str, list[str]] = {}
        self.options: dict[str, list[str]] = {}
        self.select = ""

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = dict(attrs)
        if tag == "form":
            self.inside = attributes.get("id") == self.form_id
        if self.inside:
            getattr(self, f"_{tag}", lambda _: None)(attributes)

    def _input(self, attributes: dict[str, str | None]) -> None:
        name = str(attributes.get("name"))
        kind = attributes.get("type")
        if kind in {"radio", "checkbox"}:
            self.options.setdefault(name, []).append(str(attributes.get("value")))
        if kind not in {"radio", "checkbox"} or "checked" in attributes:
            value = str(attributes.get("value") or ("on" if kind == "checkbox" else ""))
            if kind in {"checkbox", "hidden"}:
                self.ticked.setdefault(name, []).append(value)
            ticked = self.ticked.get(name, [])
            self.values[name] = ticked if len(ticked) > 1 else value

    def _textarea(self, attributes: dict[str, str | None]) -> None:
        self.textarea = str(attributes.get("name"))
        self.values[self.textarea] = ""

    def _select(self, attributes: dict[str, str | None]) -> None:
        self.select = str(attributes.get("name"))

    def _option(self, attributes: dict[str, str | None]) -> None:
        if not self.select:
            return  # an option of a datalist
        self.options.setdefault(self.select, []).append(str(attributes.get("value")))
        if "selected" in attributes or self.select not in self.values:
            self.values[self.select] = str(attributes.get("value") or "")

    def handle_endtag(self, tag: str) -> None:
        self.inside = self.inside and tag != "form"
        self.select = "" if tag == "select" else self.select
        self.textarea = "" if tag == "textarea" else self.textarea

    def handle_data(self, data: str) -> None:
        if self.inside and self.textarea:
            self.values[self.textarea] = (self.values[self.textarea] + data).strip()


def _parse_form(response: Any, form_id: str) -> _FormParser:
    fields = _FormParser(form_id)
    fields.feed(response.content.decode())
    return fields


def fields_of(response: Any, form_id: str = "action-form") -> dict[str, str]:
    """Return the data that a page's form would submit if the user changed nothing."""
    values = _parse_form(response, form_id).values
    values.pop("csrfmiddlewaretoken", None)
    return values


def get_choices(response: Any, name: str, form_id: str = "action-form") -> list[str]:
    """Return the values of a select box, radio group or checkbox group."""
    return _parse_form(response, form_id).options.get(name, [])


def enter_condition(field: str, operator: str, value: str = "") -> dict[str, str]:
    """Return the inputs that narrow an export or a schedule by one condition."""
    row = {"filters-0-field": field, "filters-0-operator": operator, "filters-0-value": value}
    return SOME | {"filters-TOTAL_FORMS": "1"} | row


def submit_form(web_client: RoleClient, path: str, **values: object) -> Any:
    """Open a page and submit its form with the given values. Redirects are not followed."""
    opened = web_client.get(path)
    assert opened.status_code == 200, opened.status_code
    return web_client.post(path, {**fields_of(opened), **values})


def search_and_submit(officer: RoleClient, details: dict[str, Any], **choices: object) -> Any:
    """Find a person, and submit the results' form as the page rendered it, apart from `choices`."""
    path = "/admin/privacy-requests/search/"
    return officer.post(path, {**fields_of(officer.post(path, details), "confirmation"), **choices})


def submit_and_confirm(web_client: RoleClient, path: str, **values: object) -> Any:
    """Submit a form and then its confirmation page."""
    review_page = submit_form(web_client, path, **values)
    assert review_page.status_code == 200, review_page.status_code
    assert "Check your answers" in text_of(review_page), text_of(review_page)
    return web_client.post(path, {**fields_of(review_page), "confirmed": "yes"})


def start_export(web_client: RoleClient, **values: object) -> Any:
    """Submit "New export" for everyone, and agree if it asks about another export for the same people."""
    path = f"{EXPORTS}start/"
    response = submit_form(web_client, path, confirmed="yes", **EVERYONE | values)
    if response.status_code == 409:
        response = web_client.post(path, fields_of(response) | {"send_again": "on"})
    assert response.status_code == 302, text_of(response)
    return response


def run_bulk_actions() -> None:
    """Process all confirmed bulk actions, as the bulk worker does."""
    while run_as("api", bulk_action.run_batch):
        pass


def find_suggested(response: Any) -> dict[str, str]:
    """Return the URL of each step that a page suggests, by its label. A button has no URL."""
    steps = re.findall(r'data-suggested(?:\s+href="([^"]*)")?[^>]*>([^<]*)<', response.content.decode())
    return {unescape(label).strip(): unescape(url) for url, label in steps}
