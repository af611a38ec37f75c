"""Runs the demo's sample exports, and judges each by what its partner received."""

import hashlib
import json
import time
import uuid
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from http.cookiejar import CookieJar
from pathlib import Path
from typing import Any, NamedTuple
from urllib import error, request
from urllib.parse import urlencode, urljoin

from config.dev.bucket_server import BucketAccount
from config.dev.demo.crashes import Crash, plan_crash
from config.dev.demo.partners import (
    AD_PLATFORM,
    ANALYTICS,
    EXPORT_NAMES,
    FORMER_PARTNER,
    MAILING_HOUSE,
    NEW_PARTNER,
    SILENT_PARTNER,
    WRONG_COLUMNS,
    get_account_name,
)
from config.dev.demo.plan import BUCKET
from config.embedded.processes import DevstackError
from config.embedded.service import Service

_FINAL_STATUSES = frozenset({"Canceled", "Rejected", "Stopped", "Failed", "Completed", "OutcomeUnknown"})
_SENT_STATUSES = frozenset({"Completed", "OutcomeUnknown"})
_EXPORT_TIMEOUT_SECONDS = 60
_REQUEST_TIMEOUT_SECONDS = 30

# Ignore the user's proxy settings, because a proxy cannot reach the demo on loopback.
_opener = request.build_opener(request.ProxyHandler({}))


@dataclass(frozen=True)
class Sample:
    """A sample export and the status that it is expected to reach."""

    title: str
    tenant: str
    destination: str
    status: str
    is_scheduled: bool = False
    is_crashed: bool = False


SAMPLES = (
    Sample("contacts to a mailing house, password authentication", "nordwind", MAILING_HOUSE, "Completed"),
    Sample("another tenant: encrypted delta, key authentication", "sonnenhof", AD_PLATFORM, "Completed"),
    Sample("to an S3 bucket", "sonnenhof", ANALYTICS, "Completed"),
    Sample("started by a schedule, every day at this time", "nordwind", MAILING_HOUSE, "Completed", is_scheduled=True),
    Sample("to a disabled partner", "nordwind", FORMER_PARTNER, "Rejected"),
    Sample("cancelled while it waits for a contract", "sonnenhof", NEW_PARTNER, "Canceled"),
    Sample("waits until a second person approves the contract", "sonnenhof", NEW_PARTNER, "Queued"),
    Sample("with a column that the contacts do not have", "sonnenhof", WRONG_COLUMNS, "Failed"),
    Sample("sent, but the partner has not confirmed it", "nordwind", SILENT_PARTNER, "OutcomeUnknown"),
    Sample(
        "the worker is killed while sending; recovery takes over",
        "nordwind",
        MAILING_HOUSE,
        "Completed",
        is_crashed=True,
    ),
)
DOWNLOAD_TITLE = "for a print shop without a server, downloaded by doris"


class Result(NamedTuple):
    status: str
    at_partner: str
    seconds: float
    is_as_intended: bool


@dataclass(frozen=True)
class Demo:
    """A running demo, as its API clients see it. `seeded` is the output of `manage.py seed_demo`."""

    service: Service
    address: str
    seeded: Mapping[str, Any]
    bucket: BucketAccount

    def call_api(self, tenant: str, path: str, body: dict[str, str] | None = None) -> dict[str, Any]:
        """Send a GET request, or a POST request if there is a body, to a path below /api/v1/exports/."""
        token = self.seeded["tokens"][f"crm-{tenant}"]
        headers = {"Authorization": f"Token {token}", "Content-Type": "application/json"}
        url = f"{self.address}/api/v1/exports/{path}"
        data = json.dumps(body).encode() if body else None
        try:
            with _opener.open(request.Request(url, data, headers), timeout=_REQUEST_TIMEOUT_SECONDS) as response:  # noqa: S310 - http on loopback
                return dict(json.load(response))
        except error.HTTPError as failure:
            raise DevstackError(f"{url} returned {failure.code}: {failure.read(500)!r}") from failure

    def create_export(self, tenant: str, partner: str, key: str, *, is_crashed: bool = False) -> str:
        """Create an export, and return its ID. It is derived from `key`, so an interrupted start repeats nothing."""
        partner_id = self.seeded["destinations"][partner]
        export_id = uuid.uuid5(uuid.UUID(partner_id), key)
        if is_crashed:
            plan_crash(self.service.directory.path, export_id, Crash.WHILE_SENDING)
        self.call_api(tenant, "", {"id": str(export_id), "destination_id": partner_id, "name": EXPORT_NAMES[partner]})
        return str(export_id)

    def wait_until(self, condition: Callable[[], bool], seconds: float = _EXPORT_TIMEOUT_SECONDS) -> None:
        """Keep the servers running until the condition is true or the time is up."""
        deadline = time.monotonic() + seconds
        while not condition() and time.monotonic() < deadline:
            self.service.supervise()


def wait_for_schedule(demo: Demo) -> None:
    """Wait until the seeded schedule has created its sample export. By a later start, that run could be missed."""
    (sample,) = (sample for sample in SAMPLES if sample.is_scheduled)
    export_id = demo.seeded["scheduled"][sample.destination]
    demo.wait_until(lambda: any(export["id"] == export_id for export in demo.call_api(sample.tenant, "")["results"]))


def run_sample(demo: Demo, sample: Sample) -> Result:
    """Run one sample export until it reaches its expected or a final status."""
    started_at = time.monotonic()
    call = partial(demo.call_api, sample.tenant)
    if sample.is_scheduled:
        export_id = demo.seeded["scheduled"][sample.destination]
    else:
        export_id = demo.create_export(sample.tenant, sample.destination, sample.title, is_crashed=sample.is_crashed)
    if sample.status == "Canceled":
        request_id = uuid.uuid5(uuid.UUID(export_id), "cancel")
        call(f"{export_id}/cancellation-requests/", {"request_id": str(request_id), "reason": "wrong list"})
    demo.wait_until(lambda: call(f"{export_id}/")["status"] in {*_FINAL_STATUSES, sample.status})
    seconds = time.monotonic() - started_at

    row = call(f"{export_id}/")
    folder = demo.service.directory.path / "partner" / get_account_name(sample.destination)
    if sample.destination == ANALYTICS:
        copy_bucket(demo.bucket, folder)
    if problem := find_problem(sample, row, folder):
        return Result(row["status"], problem, seconds, is_as_intended=False)
    if sample.is_crashed:
        kinds = [event["kind"] for event in call(f"{export_id}/events/")["results"]]
        if "ResolvedByRecovery" not in kinds:
            return Result(row["status"], "delivered without recovery", seconds, is_as_intended=False)

    at_partner = "nothing"
    if row["status"] in _SENT_STATUSES:
        at_partner = f"{row['expected_file_bytes']:,} bytes as recorded"
    return Result(row["status"], at_partner, seconds, is_as_intended=True)


def copy_bucket(bucket: BucketAccount, directory: Path) -> None:
    """Download the bucket's objects, as its partner would."""
    directory.mkdir(exist_ok=True)
    client = bucket.connect()
    for entry in client.list_objects_v2(Bucket=BUCKET).get("Contents", ()):
        content = client.get_object(Bucket=BUCKET, Key=entry["Key"])["Body"].read()
        (directory / Path(entry["Key"]).name).write_bytes(content)


def run_download(demo: Demo, password: str) -> Result:
    """Start a download in the console, and fetch its file as a browser would."""
    started_at = time.monotonic()
    cookies = CookieJar()
    browser = request.build_opener(request.ProxyHandler({}), request.HTTPCookieProcessor(cookies))

    def post(path: str, **form: str) -> tuple[str, bytes]:
        form["csrfmiddlewaretoken"] = next(str(cookie.value) for cookie in cookies if "csrf" in cookie.name)
        with browser.open(urljoin(demo.address, path), urlencode(form).encode(), _REQUEST_TIMEOUT_SECONDS) as response:
            return response.url, response.read()

    with browser.open(f"{demo.address}/admin/", timeout=_REQUEST_TIMEOUT_SECONDS) as sign_in_page:
        post(sign_in_page.url, login="doris", password=password)
    export_page, _ = post("/admin/demo/download/")
    if not export_page.endswith("/change/"):
        return Result("", "no file was stored", time.monotonic() - started_at, is_as_intended=False)
    page, content = post(urljoin(export_page, "../file/"))
    if "reauthenticate" in page:
        download_page, _ = post(page, password=password)
        _, content = post(download_page)
    export_id = export_page.split("/")[-3]
    row = demo.call_api("nordwind", f"{export_id}/")
    is_as_recorded = hashlib.sha256(content).hexdigest() == row["expected_file_sha256"]
    return Result(row["status"], f"{len(content):,} bytes downloaded", time.monotonic() - started_at, is_as_recorded)


def find_problem(sample: Sample, row: Mapping[str, Any], directory: Path) -> str | None:
    """Verify a sample export's status and delivered files. Return a description of any mismatch, or None."""
    if row["status"] != sample.status:
        return f"should be {sample.status}; {row['failure_reason'] or 'no failure recorded'}"

    # A part of a name is enough, so that leftover temporary files are found too.
    file_name = row["expected_file_name"]
    found = []
    for file in directory.iterdir():
        has_name = bool(file_name) and file_name in file.name
        if has_name or row["delivery_key"] in file.name:
            found.append(file.name)

    if sample.status not in _SENT_STATUSES:
        if found:
            return f"should have left nothing, found {found}"
        return None
    if found != [file_name]:
        return f"should have left {[file_name]}, found {found}"
    content = (directory / file_name).read_bytes()
    if hashlib.sha256(content).hexdigest() != row["expected_file_sha256"]:
        return "the file's content is not what was recorded"
    return None
