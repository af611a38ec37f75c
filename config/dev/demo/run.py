"""`manage.py demo`: starts a local deployment, runs sample exports and prints their results."""

import contextlib
import hashlib
import json
import secrets
import time
import uuid
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from http.cookiejar import CookieJar
from pathlib import Path
from typing import Any
from urllib import error, request
from urllib.parse import urlencode, urljoin

from pysequoia import Tsk

from config.dev.bucket_server import BucketAccount, start_moto
from config.dev.demo.history import add_history
from config.dev.demo.partners import (
    AD_PLATFORM,
    ANALYTICS,
    CATALOGUE,
    FORMER_PARTNER,
    LOYALTY_COLUMNS,
    MAILING_HOUSE,
    MISSING_FIELD,
    NEW_PARTNER,
    NEWSLETTER,
    PRINT_SHOP,
    SILENT_PARTNER,
    SLOW_PARTNER,
    WRONG_COLUMNS,
)
from config.dev.demo.receivers import MailServer, WebhookReceiver
from config.dev.stack import Stack
from config.embedded.directory import CONSOLE_PORTS, LOOPBACK, is_ready, listen_on_free_port
from config.embedded.processes import DevstackError, ShutdownRequestedError, sleep_or_stop, wait_until, write_private
from config.processes import PROCESSES, build_environment

BUCKET = "seeblick-inbox"
RETURNED_MAIL = "Returned mail"
TENANTS = {"nordwind": "Nordwind", "sonnenhof": "Sonnenhof"}
USERS = {
    "vera": "Export viewers",
    "omar": "Export operators",
    "doris": "Downloaders",
    "ruth": "Export replacement approvers",
    "rosa": "Reconciliation staff",
    "dora": "Privacy officers",
    "conrad": "Contact managers",
    "anna": "Export administrators",
    "root": None,
}
"""Maps each demo username to its group. The user `root` is a superuser and has no group."""

HISTORY_PARTNERS = {MAILING_HOUSE: "nordwind", CATALOGUE: "nordwind", NEWSLETTER: "sonnenhof"}
"""The demo partners that get a history of sample exports, each mapped to its tenant's slug."""

PGP_KEY = Path(__file__).with_name("adline-key.asc")
"""The fictitious ad platform's PGP key pair."""

_FINAL_STATUSES = frozenset({"Canceled", "Rejected", "Stopped", "Failed", "Completed", "OutcomeUnknown"})
_SENT_STATUSES = frozenset({"Completed", "OutcomeUnknown"})
_EXPORT_TIMEOUT_SECONDS = 60
_CONSOLE_TIMEOUT_SECONDS = 60
_REQUEST_TIMEOUT_SECONDS = 30
_NOTIFICATION_TIMEOUT_SECONDS = 30
_POLL_SECONDS = 0.2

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
)


def run_demo(directory: Path, report: Callable[[str], None], *, once: bool) -> bool:
    """Run the demo in `directory`, and return whether the sample exports and notifications were as expected.

    If `once` is false, the servers keep running afterward until the user stops them.
    """
    with Stack(directory, report=report) as stack, MailServer() as mail_server, WebhookReceiver() as receiver:
        environment = stack.prepare() | {"MAIL_URL": mail_server.url}
        bucket = start_moto(stack.directory)
        bucket.connect().create_bucket(Bucket=BUCKET)
        plan = make_plan(stack, bucket) | {
            "subscriptions": [{"tenant": "nordwind", "to": to} for to in ("omar", receiver.url)]
        }
        seeded = seed(stack, environment, plan)
        receiver.secret = seeded["secrets"][receiver.url]
        address = start_processes(stack, environment | {"DJANGO_SETTINGS_MODULE": "config.settings.demo"})
        people = [(each["username"], each["password"], each["group"] or "superuser") for each in plan["people"]]
        report(f"\nConsole   {address}/admin/\nPartner   {stack.directory.path / 'partner'}")
        report(f"Bucket    {bucket.endpoint}/{BUCKET}")
        report("\n" + format_table(("user", "password", "role"), *people) + "\n")

        def create_export(partner: str) -> str:
            body = {"destination_id": seeded["destinations"][partner]}
            return str(call_api(address, seeded["tokens"][f"crm-{HISTORY_PARTNERS[partner]}"], "", body)["id"])

        results = [run_sample(stack, sample, address, seeded, bucket) for sample in SAMPLES]
        passwords = {name: password for name, password, _role in people}
        results.append(run_download(stack, address, passwords["doris"], seeded["tokens"]["crm-nordwind"]))
        report("\n" + format_table(("export", "status", "at the partner", "seconds", ""), *results))
        notifications_arrived = wait_for_notifications(mail_server, receiver, report)
        if not once:
            report("\nadding three weeks of history")
            add_history(environment["MIGRATION_DATABASE_URL"], list(HISTORY_PARTNERS), create_export)
        report(f"\nInvariant audit: {stack.manage(environment, 'audit_exports').strip()}")
        if not once:
            report(f"\nSign in at {address}/admin/ as root, and start with “Try it”.\nServing until Ctrl-C.")
            with contextlib.suppress(ShutdownRequestedError):
                stack.serve()
    return notifications_arrived and all(result[-1] == "as intended" for result in results)


def wait_for_notifications(mail_server: MailServer, receiver: WebhookReceiver, report: Callable[[str], None]) -> bool:
    """Wait for the notifications about the first tenant's sample exports, and print them.

    Return whether at least one email and all expected types of webhook event arrived.
    """
    wanted = {f"export.{sample.status}" for sample in SAMPLES if sample.tenant == "nordwind"}

    def have_arrived() -> bool:
        return bool(mail_server.mails) and wanted <= {event["type"] for event in receiver.events}

    arrived = wait_until(have_arrived, _NOTIFICATION_TIMEOUT_SECONDS)
    report("")
    for mail in mail_server.mails:
        report(f"Mail      to {mail['To']}: {mail['Subject']}")
    for event in receiver.events:
        report(f"Webhook   {event['type']}, signature verified")
    return arrived


def make_plan(stack: Stack, bucket: BucketAccount) -> dict[str, Any]:
    def make_destination(tenant: str, name: str, stat_delay_seconds: float = 0, **more: Any) -> dict[str, Any]:
        account = stack.partner.add_account(name.split(maxsplit=1)[0].lower(), stat_delay_seconds)
        return {
            "tenant": tenant,
            "name": name,
            "host": account.host,
            "port": account.port,
            "host_key": account.host_key,
            "user": account.username,
            "password": account.password,
            "private_key": account.private_key,
            "method": "password",
            "is_enabled": True,
            "is_agreed": True,
            "columns": [],
            **more,
        }

    def make_password() -> str:
        return "-".join(secrets.token_hex(3) for _ in range(4))  # Short enough to type.

    get_password = stack.directory.get_password
    return {
        "contacts_per_tenant": 3_000,
        "tenants": TENANTS,
        "people": [
            {"username": name, "password": get_password(f"person {name}", make_password), "group": group}
            for name, group in USERS.items()
        ],
        "lists": [{"tenant": "nordwind", "name": RETURNED_MAIL, "kind": "name_postal"}],
        "schedules": [sample.destination for sample in SAMPLES if sample.is_scheduled],
        "clients": [{"name": f"crm-{tenant}", "tenant": tenant} for tenant in TENANTS],
        "destinations": [
            make_destination("nordwind", MAILING_HOUSE, contract=make_postal_terms("contacts-{key}.csv", "DE")),
            make_destination("nordwind", CATALOGUE, contract=make_postal_terms("druckhaus_{nnnn}.csv", "AT", "CH")),
            {
                "tenant": "nordwind",
                "name": PRINT_SHOP,
                "kind": "download",
                "is_enabled": True,
                "is_agreed": True,
                "columns": [],
                "contract": make_postal_terms("letters.csv", "DE") | {"console_cancellation_seconds": 0},
            },
            {
                "tenant": "sonnenhof",
                "name": ANALYTICS,
                "kind": "s3",
                "credential": {"access_key_id": bucket.access_key_id, "secret_access_key": bucket.secret_access_key},
                "is_enabled": True,
                "is_agreed": True,
                "columns": ["external_id", "postal_code", "country"],
                "contract": {"endpoint": bucket.endpoint, "bucket": BUCKET, "prefix": "sonnenhof"},
            },
            make_destination("sonnenhof", NEWSLETTER, contract=make_newsletter_terms()),
            make_destination("nordwind", SLOW_PARTNER, stat_delay_seconds=20),
            make_destination("sonnenhof", AD_PLATFORM, method="key", contract=make_ad_platform_terms()),
            make_destination("nordwind", FORMER_PARTNER, is_enabled=False),
            make_destination("sonnenhof", NEW_PARTNER, is_agreed=False),
            make_destination("sonnenhof", WRONG_COLUMNS, columns=[*LOYALTY_COLUMNS, MISSING_FIELD]),
            make_destination(
                "nordwind",
                SILENT_PARTNER,
                contract=make_postal_terms("hafenbote_{yyyy}{mm}{dd}_{nnn}.csv", "DE")
                | {
                    "contact": "data@hafenbote.example",
                    "existence_check": "not_allowed",
                    "may_read": False,
                    "acknowledgment_name": "received/{name}",
                },
            ),
        ],
    }


def make_postal_terms(file_name: str, *countries: str) -> dict[str, Any]:
    """Return the terms for one letter to each consenting household in `countries`, unless mail came back."""
    return {
        "file_name": file_name,
        "columns": [
            "external_id",
            "given_name",
            "family_name",
            "street",
            "postal_code",
            "city",
            "country",
        ],
        "filters": [
            {"field": "country", "operator": "one_of", "values": countries},
            {"field": "postal_consent", "operator": "is", "values": ["yes"]},
            {"field": ":name_postal", "operator": "not_on_list", "values": [RETURNED_MAIL]},
        ],
        "one_row_per": {"field": "postal-household"},
    }


def make_newsletter_terms() -> dict[str, Any]:
    return {
        "file_name": "mailwerk_{nnnn}.csv",
        "columns": ["email", "given_name"],
        "filters": [{"field": "email_consent", "operator": "is", "values": ["yes"]}],
    }


def make_ad_platform_terms() -> dict[str, Any]:
    return {
        "columns": [
            {"field": "external_id", "header": "ID"},
            {"field": "email", "header": "EMAIL_SHA256", "format": "sha256"},
            {"field": "phone", "header": "PHONE", "format": "e164"},
            {"value": "added/changed/removed", "header": "STATUS", "format": "change"},
        ],
        "only_changes": True,
        "key_column": "ID",
        "file_name": "adline_{yyyy}{mm}{dd}_{nn}.csv.pgp",
        "pgp_keys": str(Tsk.from_file(str(PGP_KEY)).extract_certificate()),
    }


def seed(stack: Stack, environment: Mapping[str, str], plan: Mapping[str, Any]) -> dict[str, Any]:
    stack.report("creating two tenants, their contacts, partners and users")
    plan_file = stack.directory.path / "demo-plan.json"
    result_file = stack.directory.path / "demo-result.json"
    write_private(plan_file, json.dumps(plan, indent=1))
    stack.manage(environment, "seed_demo", str(plan_file), str(result_file))
    return dict(json.loads(result_file.read_text()))


def start_processes(stack: Stack, environment: Mapping[str, str]) -> str:
    stack.report("starting console, workers, beat and dispatcher")
    with listen_on_free_port(CONSOLE_PORTS) as listener:
        port = listener.getsockname()[1]
        address = f"http://{LOOPBACK}:{port}"
        for name, process in PROCESSES.items():
            stack.processes.start(
                name,
                process.get_command(bind=f"fd://{listener.fileno()}"),
                build_environment(name, {**environment, "PUBLIC_URL": address}),
                pass_fds=[listener.fileno()] if name == "web" else [],
            )
    if not wait_until(lambda: is_ready(LOOPBACK, port), _CONSOLE_TIMEOUT_SECONDS):
        raise DevstackError(f"The demo did not become ready. See the logs in {stack.directory.path / 'logs'}.")
    return address


def run_sample(
    stack: Stack, sample: Sample, address: str, seeded: Mapping[str, Any], bucket: BucketAccount
) -> Sequence[str]:
    """Run one sample export until it reaches its expected or a final status, and return a row for the results table.

    The export is started through the API or by a schedule.
    """
    stack.report(f"running an export: {sample.title}")
    started_at = time.monotonic()
    call = partial(call_api, address, seeded["tokens"][f"crm-{sample.tenant}"])
    if sample.is_scheduled:
        scheduled = seeded["scheduled"][sample.destination]
        wait_until(lambda: scheduled in [each["id"] for each in call("")["results"]], _EXPORT_TIMEOUT_SECONDS)
        row = call(f"{scheduled}/")
    else:
        row = call("", {"destination_id": seeded["destinations"][sample.destination]})
    if sample.status == "Canceled":
        call(f"{row['id']}/cancellation-requests/", {"request_id": str(uuid.uuid4()), "reason": "wrong list"})
    while (
        row["status"] not in {*_FINAL_STATUSES, sample.status}
        and time.monotonic() < started_at + _EXPORT_TIMEOUT_SECONDS
    ):
        stack.processes.raise_if_exited()
        sleep_or_stop(_POLL_SECONDS)
        row = call(f"{row['id']}/")
    directory = stack.directory.path / "partner" / sample.destination.split()[0].lower()
    if sample.destination == ANALYTICS:
        copy_bucket(bucket, directory)
    problem = find_problem(sample, row, directory)
    left = f"{row['expected_file_bytes']:,} bytes as recorded" if row["status"] in _SENT_STATUSES else "nothing"
    verdict = "NOT AS INTENDED" if problem else "as intended"
    return sample.title, row["status"], problem or left, f"{time.monotonic() - started_at:.1f}", verdict


def copy_bucket(bucket: BucketAccount, directory: Path) -> None:
    """Download the bucket's objects, as its partner would."""
    directory.mkdir(exist_ok=True)
    client = bucket.connect()
    for each in client.list_objects_v2(Bucket=BUCKET).get("Contents", ()):
        content = client.get_object(Bucket=BUCKET, Key=each["Key"])["Body"].read()
        (directory / Path(each["Key"]).name).write_bytes(content)


def run_download(stack: Stack, address: str, password: str, token: str) -> Sequence[str]:
    """Start a download in the console and fetch its file as a browser would. Return a row for the results table."""
    title = "for a print shop without a server, downloaded by doris"
    stack.report(f"running an export: {title}")
    started_at = time.monotonic()
    cookies = CookieJar()
    browser = request.build_opener(request.ProxyHandler({}), request.HTTPCookieProcessor(cookies))

    def post(path: str, **form: str) -> tuple[str, bytes]:
        form["csrfmiddlewaretoken"] = next(str(each.value) for each in cookies if "csrf" in each.name)
        with browser.open(urljoin(address, path), urlencode(form).encode(), _REQUEST_TIMEOUT_SECONDS) as response:
            return response.url, response.read()

    with browser.open(f"{address}/admin/", timeout=_REQUEST_TIMEOUT_SECONDS) as sign_in_page:
        post(sign_in_page.url, login="doris", password=password)
    export_page, _ = post("/admin/demo/download/")
    if not export_page.endswith("/change/"):
        return title, "", "no file was stored", "", "NOT AS INTENDED"
    page, content = post(urljoin(export_page, "../file/"))
    if "reauthenticate" in page:
        _, content = post(page, password=password)
    row = call_api(address, token, f"{export_page.split('/')[-3]}/")
    verdict = "as intended" if hashlib.sha256(content).hexdigest() == row["expected_file_sha256"] else "NOT AS INTENDED"
    return title, row["status"], f"{len(content):,} bytes downloaded", f"{time.monotonic() - started_at:.1f}", verdict


def call_api(address: str, token: str, path: str, body: dict[str, str] | None = None) -> dict[str, Any]:
    """Send a GET request, or a POST request if there is a body, to a path below /api/v1/exports/."""
    headers = {"Authorization": f"Token {token}", "Content-Type": "application/json"}
    url = f"{address}/api/v1/exports/{path}"
    data = json.dumps(body).encode() if body else None
    try:
        with _opener.open(request.Request(url, data, headers), timeout=_REQUEST_TIMEOUT_SECONDS) as response:  # noqa: S310 - http on loopback
            return dict(json.load(response))
    except error.HTTPError as failure:
        raise DevstackError(f"{url} returned {failure.code}: {failure.read(500)!r}") from failure


def find_problem(sample: Sample, row: Mapping[str, Any], directory: Path) -> str | None:
    """Verify a sample export's status and delivered files. Return a description of any mismatch, or None."""
    if row["status"] != sample.status:
        return f"should be {sample.status}; {row['failure_reason'] or 'no failure recorded'}"
    names = (row["delivery_key"], row["expected_file_name"] or row["delivery_key"])
    found = [file for file in directory.iterdir() if any(name in file.name for name in names)]
    expected = [row["expected_file_name"]] if sample.status in _SENT_STATUSES else []
    if [file.name for file in found] != expected:
        return f"should have left {expected or 'nothing'}, found {[file.name for file in found]}"
    if any(hashlib.sha256(file.read_bytes()).hexdigest() != row["expected_file_sha256"] for file in found):
        return "the file's content is not what was recorded"
    return None


def format_table(*rows: Sequence[str]) -> str:
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    header, *lines = ("  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)
    return "\n".join([header, "  ".join("-" * width for width in widths), *lines])
