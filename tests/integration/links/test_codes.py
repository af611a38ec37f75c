"""Who gets a file through a link: only an approved address that has entered its own, fresh code."""

import logging
from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

import pytest
from django.db import connections
from structlog.processors import JSONRenderer
from structlog.stdlib import ProcessorFormatter

from config.logs import SHARED_PROCESSORS
from exports.models import AuditEntry, Download, Hold, LinkCode
from exports.states import Status
from exports.transports.link.codes import MAX_CODES_PER_HOUR, MAX_GUESSES
from exports.transports.stored import storage
from tests.support.console.pages import EXPORTS, text_of
from tests.support.constants import ALIASES
from tests.support.downloads import SMALL_CHUNK_BYTES, expire, file_url, read_body
from tests.support.factories import ExportFactory, HoldFactory
from tests.support.links import CONTENT, PIA, SAM, pass_time
from tests.support.privacy import suppress
from tests.support.queries import reload
from tests.support.roles import RoleClient, role

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def is_built(shop, job):
    shop.work(job)
    return reload(job).status == Status.COMPLETED


def test_opening_a_link_changes_nothing(shop, job):
    response = shop.pia.browser.get(shop.pia.path, {"do": "send"})
    shop.pia.browser.head(shop.pia.path)

    assert (LinkCode.objects.count(), len(shop.pia.mails), is_built(shop, job)) == (0, 1, False)
    assert (response["Referrer-Policy"], list(response.cookies)) == ("no-referrer", [])
    assert "no-store" in response["Cache-Control"]
    assert b"/admin/" not in response.content


def test_forwarded_link_gets_nothing(shop, job):
    stranger = RoleClient()
    assert stranger.post(shop.pia.path, {"do": "send", "address": "eve@example.org"}).status_code == 302
    assert "Your code is" in shop.pia.mails[-1].get_content()
    assert not is_built(shop, job)

    shop.pia.come()
    assert is_built(shop, job)

    stranger.cookies["collection"] = str(LinkCode.objects.latest("id").id)
    assert read_body(stranger.post(shop.pia.path, {"do": "download"})) is None
    assert not Download.objects.exists()


def test_cookie_and_code_belong_to_one_link(shop, job):
    shop.sam.ask_for_code()
    code = shop.pia.ask_for_code()
    assert shop.sam.press("confirm", code=code).status_code == 400

    cookie = shop.pia.press("confirm", code=f"{code[:4]} {code[4:]}").cookies["collection"]
    assert is_built(shop, job)
    shop.sam.browser.cookies["collection"] = cookie.value

    assert shop.sam.download() is None
    assert (cookie["path"], cookie["httponly"]) == (shop.pia.path, True)
    assert shop.pia.browser.get("/admin/").status_code == 302


def test_code_allows_five_guesses(shop, job):
    code = shop.pia.ask_for_code()

    pages = [text_of(shop.pia.press("confirm", code="\0wrong")) for _ in range(MAX_GUESSES)]

    assert "latest email" in pages[-2]
    assert "Ask for a new one" in pages[-1]
    assert shop.pia.press("confirm", code=code).status_code == 400
    assert not is_built(shop, job)


@pytest.mark.usefixtures("job")
def test_simultaneous_guesses_are_all_counted(shop):
    shop.pia.ask_for_code()

    def guess(_number):
        try:
            return RoleClient().post(shop.pia.path, {"do": "confirm", "code": "wrong"}).status_code
        finally:
            connections.close_all()

    with ThreadPoolExecutor(8) as pool:
        assert set(pool.map(guess, range(16), timeout=60)) == {400}

    assert LinkCode.objects.get().guesses == MAX_GUESSES


@pytest.mark.usefixtures("job")
def test_code_works_once(shop):
    code = shop.pia.ask_for_code()
    shop.pia.press("confirm", code=code)

    assert RoleClient().post(shop.pia.path, {"do": "confirm", "code": code}).status_code == 400


@pytest.mark.parametrize(("minutes", "status"), [(14, 302), (16, 400)])
@pytest.mark.usefixtures("job")
def test_code_lasts_fifteen_minutes(shop, minutes, status):
    code = shop.pia.ask_for_code()
    pass_time(minutes=minutes)

    assert shop.pia.press("confirm", code=code).status_code == status


@pytest.mark.usefixtures("job")
def test_link_gets_five_codes_an_hour_and_only_the_latest_works(shop):
    codes = [shop.pia.ask_for_code() for _ in range(MAX_CODES_PER_HOUR)]

    assert shop.pia.press("send").status_code == 429
    assert shop.pia.press("confirm", code=codes[0]).status_code == 400
    assert shop.sam.ask_for_code()
    pass_time(minutes=61)
    shop.pia.come()


def test_removed_address_loses_its_link_and_a_new_one_gets_one(shop, job, mail_server):
    shop.pia.come()
    shop.change_contract(addresses=f"{SAM}, kim@print.example")

    assert not is_built(shop, job)
    assert shop.pia.browser.get(shop.pia.path).status_code == 404
    shop.change_contract(addresses=f"{SAM}, lee@print.example")
    shop.work(job)
    recipients = [mail["To"] for mail in mail_server.mails if "has a file" in mail["Subject"]]
    assert recipients == [PIA, SAM, "kim@print.example", "lee@print.example"]


def test_address_that_is_removed_after_the_build_cannot_download(shop, job):
    shop.pia.come()
    assert is_built(shop, job)

    shop.change_contract(addresses=SAM)

    assert shop.pia.download() is None


def test_two_recipients_share_one_build(shop, job):
    codes = {each: each.ask_for_code() for each in (shop.pia, shop.sam)}
    shop.pia.press("confirm", code=codes[shop.pia])
    assert is_built(shop, job)
    assert shop.sam.download() is None

    shop.sam.press("confirm", code=codes[shop.sam])

    assert [shop.sam.download(), shop.pia.download(), shop.pia.download()] == [CONTENT] * 3
    assert [each.downloaded_by for each in Download.objects.all()] == [f"collector:{each}" for each in (SAM, PIA, PIA)]
    assert reload(job).attempt_count == 1


def test_colleague_is_told_that_the_hour_has_begun(shop, job):
    assert "This link works until" in shop.sam.read_page()

    shop.pia.come()
    shop.work(job)

    page = shop.sam.read_page()
    assert ("it is deleted in 59" in page, "This link works until" in page) == (True, False)


def test_broken_transfer_is_recorded_and_can_be_repeated(shop, job, monkeypatch):
    monkeypatch.setattr(storage, "CHUNK_BYTES", SMALL_CHUNK_BYTES // 4)
    shop.pia.come()
    shop.work(job)

    response = shop.pia.press("download")
    assert Download.objects.count() == 1
    with role("api"):
        assert CONTENT.startswith(next(response.streaming_content))

    assert shop.pia.download() == CONTENT


@pytest.mark.parametrize(
    ("obstacle", "words"),
    [
        (lambda shop, _job: suppress(shop.tenant, external_id="ann"), "not available"),
        (lambda shop, _job: HoldFactory.create(destination=shop.destination), "Try again later"),
        (lambda _shop, job: expire(job), "has expired"),
    ],
    ids=["objection", "pause", "expiry"],
)
def test_stored_file_has_the_checks_of_a_download(shop, job, obstacle, words):
    shop.pia.come()
    shop.work(job)

    obstacle(shop, job)

    assert shop.pia.download() is None
    assert words in shop.pia.read_page()


def test_user_who_started_the_export_cannot_download_it(shop):
    user = shop.sign_in_as("Downloaders", username="dora")
    job = ExportFactory.create(destination=shop.destination, created_by="user:dora")
    shop.work(job)
    shop.pia.come()
    shop.work(job)

    assert user.post(file_url(job)).status_code == 403
    assert "Download the file" not in text_of(user.get(f"{EXPORTS}{job.id}/change/"))


def test_unknown_link_says_so(shop):
    response = shop.pia.browser.get(f"/collect/{uuid4()}/")

    assert (response.status_code, "This link is not valid" in text_of(response)) == (404, True)


def test_links_and_codes_are_neither_logged_nor_stored_elsewhere(shop, job, caplog):
    caplog.set_level(logging.DEBUG)
    code = shop.pia.ask_for_code()
    shop.pia.press("confirm", code="wrong")
    shop.pia.press("confirm", code=code)
    shop.work(job)
    shop.pia.download()

    formatter = ProcessorFormatter(foreign_pre_chain=SHARED_PROCESSORS, processors=[JSONRenderer(default=str)])
    log = "".join(map(formatter.format, caplog.records))
    stored = str([list(model.objects.values()) for model in (AuditEntry, Hold, LinkCode)])
    assert "/collect/<uuid:key>/" in log
    for secret in (code, shop.pia.path.split("/")[2]):
        assert secret not in log + stored
