"""No input in any form of the console causes a server error."""

import re
import socket
import traceback
from collections.abc import Collection, Iterator
from contextlib import ExitStack, contextmanager
from itertools import product
from typing import Any, NoReturn

import pytest
from django.core.cache import cache
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import transaction
from django.urls import resolve, reverse

from exports.actions import team
from exports.models import Tenant
from tests.support.console.any_form import AnyForm, read_forms
from tests.support.console.crawler import list_pages, resolve_url
from tests.support.console.page_data import PageData
from tests.support.console.pages import EXPORTS, signed_in
from tests.support.constants import ALIASES
from tests.support.factories import ContactFactory, DestinationFactory, ImportFactory, UserFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

RUBBISH = {
    "signs": "a b %s %(x)d %23 {0} {x} \\ '\"<b> ü\u202e😀",
    "null": "a\0b",
    "lines": 'a\r\n"b\rc',
    "empty": "",
    "digit": "²",
    "negative": "-1",
    "large": "9" * 20,
    "huge": "9" * 5_000,
    "first-day": "0001-01-01",
    "last-day": "9999-12-31",
    "url": "https://[a b.invalid:99999/%",
}
Data = dict[str, list[str]]


@pytest.fixture(autouse=True)
def no_hosts(monkeypatch: pytest.MonkeyPatch) -> None:
    """Find no host, not even a numeric one. The application connects only to addresses that it has looked up."""

    def fail(*_: Any, **__: Any) -> NoReturn:
        raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")

    monkeypatch.setattr(socket, "getaddrinfo", fail)


@contextmanager
def rolled_back() -> Iterator[None]:
    """Undo what the web process writes, so that a form that takes rubbish does not end what the next is about."""
    with ExitStack() as stack:
        for alias in ("api", "reconciliation"):
            block = transaction.atomic(using=alias)
            block._from_testcase = True  # As in Django's TestCase, which admits durable blocks in this way.
            stack.enter_context(block)
            stack.callback(transaction.set_rollback, rollback=True, using=alias)
        yield


class Visitor:
    """Submits rubbish to the forms of some pages, and to those that only appear in the responses."""

    def __init__(self, web_client: RoleClient, rubbish: Collection[str], *, one_by_one: bool) -> None:
        self.web_client = web_client
        self.rubbish = rubbish
        self.one_by_one = one_by_one
        self.errors: list[str] = []
        self.seen: set[tuple[str, str]] = set()
        """The name of each page, with each input that has had its turn."""

    def visit(self, response: Any) -> None:
        for form in read_forms(response):
            page = resolve(form.url.partition("?")[0]).view_name
            keys = {name: (page, re.sub(r"\d+", "0", name)) for name in form.types}
            new = list({key: name for name, key in keys.items() if key not in self.seen}.values())
            self.seen.update(keys.values())
            if new:
                self._spoil(form, new)

    def _spoil(self, form: AnyForm, names: list[str]) -> None:
        data, response = self._fill_in(form)
        if self.one_by_one:
            groups = [[name] for name in names]
        else:
            # A bad hidden input or choice ends many requests before the typed inputs are looked at.
            visible = [name for name in names if form.types[name] != "hidden"]
            groups = [visible, [name for name in visible if name not in form.choices]]
        buttons = {name: value for name, value in form.buttons if name not in {"edit", "goto"}}
        presses = [{}, *({name: [value]} for name, value in buttons.items())]
        for group, press, rubbish in product(dict.fromkeys(map(tuple, groups)), presses, self.rubbish):
            if group:
                spoiled = {name: [rubbish] for name in group}
                self._submit(form, data | press | spoiled, f"{rubbish!r:.20} in {', '.join(group)}")

        if not response.redirect_chain:  # It may have led to a record that is rolled back.
            self.visit(response)
        for name, value in form.buttons:
            if value.endswith("-add"):
                self.visit(self._submit(form, data | {name: [value]}, value))

    def _fill_in(self, form: AnyForm) -> tuple[Data, Any]:
        """Answer the inputs that the form misses, so that rubbish reaches the rules about several inputs."""
        data = dict(form.values)
        while True:
            response = self._submit(form, data, "no rubbish")
            invalid = {name for shown in read_forms(response) for name in shown.invalid}
            missing = [name for name in form.types if name in invalid and not any(data.get(name, ()))]
            if not missing:
                return data, response
            data |= {name: [form.guess(name)] for name in missing}

    def _submit(self, form: AnyForm, data: Data, label: str) -> Any:
        cache.clear()  # It has the rate limits.
        files = {
            name: SimpleUploadedFile("rubbish.csv", data[name][0].encode())
            for name, kind in form.types.items()
            if kind == "file"
        }
        session = self.web_client.cookies.copy()
        with rolled_back():
            if form.method == "get":
                response = self.web_client.get(form.url.partition("?")[0], data, follow=True)
            else:
                response = self.web_client.post(form.url, data | files, follow=True)
        self.web_client.cookies = session
        if response.status_code >= 500:
            _, error, trace = response.exc_info
            *_, frame = (each for each in traceback.extract_tb(trace) if "site-packages" not in each.filename)
            self.errors.append(f"{form.url} ({label:.100}): {error!r:.200} at {frame.filename}:{frame.lineno}")
        return response


def list_urls(owner: RoleClient, tenant: Tenant) -> Iterator[str]:
    yield from (resolve_url(owner, page) for page in list_pages(tenant) if not page.name.startswith("list "))
    for target in ("contacts", "objections"):
        yield reverse("admin:import_mapping", args=[ImportFactory.create(tenant=tenant, target=target, size=1).id])
    approved = DestinationFactory.create(tenant=tenant, approved=True)
    yield from (f"{url}?destination={approved.id}" for url in (f"{EXPORTS}start/", "/admin/exports/schedule/add/"))


def find_errors(rubbish: Collection[str], *, one_by_one: bool) -> list[str]:
    records = PageData()
    records.grow(1, adds_tenants=False)
    user = UserFactory.create(is_superuser=True, tenants=[records.tenant])
    UserFactory.create(tenants=[records.tenant])  # The pages about a colleague show the newest user.
    owner = Visitor(signed_in(user), rubbish, one_by_one=one_by_one)
    for url in list_urls(owner.web_client, records.tenant):
        owner.visit(owner.web_client.get(url, follow=True))
    person = {"external_id": ContactFactory.create(tenant=records.tenant, external_id="ann").external_id}
    owner.visit(owner.web_client.post(reverse("admin:privacy_search"), person))

    invitation = team.invite(user, "eve@example.invalid", team.Access([], [records.tenant]))
    invitation_url = reverse("accept_invitation", args=[team.make_invitation_token(invitation, is_emailed=True)])
    stranger = Visitor(RoleClient(), rubbish, one_by_one=one_by_one)
    for url in (reverse("account_login"), reverse("account_reset_password"), invitation_url):
        stranger.visit(stranger.web_client.get(url))
    return owner.errors + stranger.errors


def test_rubbish_in_all_inputs_causes_no_server_error() -> None:
    errors = find_errors([RUBBISH["signs"]], one_by_one=False)
    assert not errors, "\n".join(errors)


@pytest.mark.soak
@pytest.mark.timeout(900)
@pytest.mark.parametrize("rubbish", RUBBISH.values(), ids=RUBBISH)
def test_rubbish_in_one_input_causes_no_server_error(rubbish: str) -> None:
    errors = find_errors([rubbish], one_by_one=True)
    assert not errors, "\n".join(errors)
