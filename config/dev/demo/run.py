"""`manage.py demo`: runs a local installation, which gets sample data and exports at its first start."""

import contextlib
import json
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any, Self

from botocore.exceptions import BotoCoreError, ClientError
from pydantic import BaseModel

from config.dev.bucket_server import BucketAccount, start_moto
from config.dev.demo.console import choose_address, start_reloading_console
from config.dev.demo.history import add_history
from config.dev.demo.partners import ANALYTICS, get_account_name
from config.dev.demo.plan import BUCKET, make_plan
from config.dev.demo.receivers import MAIL_FOLDER, MailServer, WebhookReceiver
from config.dev.demo.samples import (
    DOWNLOAD_TITLE,
    SAMPLES,
    Demo,
    Result,
    copy_bucket,
    run_download,
    run_sample,
    wait_for_schedule,
)
from config.dev.stack import DRAIN_SECONDS, Stack
from config.embedded.builds import announce_builds
from config.embedded.directory import LOOPBACK, StackDirectory, is_listening
from config.embedded.processes import DevstackError, Process, ShutdownRequestedError, wait_until, write_private
from config.embedded.service import Service, run_service
from config.processes import PROCESSES
from exports.support.program import format_command

SHORT_TIMINGS = {
    "EXPORT_LEASE_SECONDS": "8",
    "EXPORT_RENEW_SECONDS": "2",
    "EXPORT_RECOVER_EVERY_SECONDS": "2",
    "EXPORT_SWEEP_AFTER_SECONDS": "12",
    "EXPORT_SWEEP_EVERY_SECONDS": "2",
}
"""Short enough to watch a recovery, and long enough for a busy laptop to keep its leases."""

_PROGRESS_FILE = "demo-progress.json"
_DATA_FOLDERS = ("postgres", "broker", "partner", "spool")
_NOTIFICATION_TIMEOUT_SECONDS = 30


class Progress(BaseModel):
    """What earlier starts have done. Doing it again would repeat exports, and undo the user's changes."""

    is_disposable: bool = False
    """Whether the demo created all data in the directory, and has not yet told anyone how to sign in."""
    seeded: dict[str, Any] = {}
    results: dict[str, Result] = {}
    has_history: bool = False

    @classmethod
    def load(cls, directory: Path) -> Self:
        try:
            return cls.model_validate_json((directory / _PROGRESS_FILE).read_text())
        except FileNotFoundError:
            return cls()

    def save(self, directory: Path) -> None:
        write_private(directory / _PROGRESS_FILE, self.model_dump_json(indent=1))


def run_demo(directory: Path, report: Callable[[str], None], *, once: bool, reload: bool) -> bool:
    """Run the demo in `directory`, and return whether the sample exports and notifications were as expected.

    If `once` is false, the servers keep running afterward until the user stops them.
    If `reload` is true, the console follows changes to the source code.
    """
    host, port = choose_address()
    with contextlib.ExitStack() as cleanup:
        stack = Stack(directory, report=report)
        cleanup.callback(stack.stop)
        progress = Progress.load(directory)
        is_first_start = not progress.seeded
        prepare_directory(stack.directory, progress, report)

        stack.start()
        stack_environment = announce_builds([stack.postgres.build, stack.broker.build], report)
        mail_server = cleanup.enter_context(MailServer(folder=stack.directory.path / MAIL_FOLDER))
        receiver = cleanup.enter_context(WebhookReceiver(port=stack.directory.choose_port("webhook")))
        with ThreadPoolExecutor() as background:
            starting_bucket = background.submit(start_bucket, stack.directory)
            stack_environment |= stack.prepare() | {"MAIL_URL": mail_server.url}
        bucket = starting_bucket.result()
        cleanup.callback(keep_bucket_files, stack.directory, bucket)

        address = f"http://{LOOPBACK}:{port}"
        environment = {
            **stack_environment,
            **SHORT_TIMINGS,
            "DJANGO_SETTINGS_MODULE": "config.settings.demo",
            "WEB_BIND": f"{host}:{port}",
            "PUBLIC_URL": address,
        }
        names = list(PROCESSES)
        console = None
        if reload:
            names.remove("web")
            console = start_reloading_console(stack.directory, environment, host, port)
            report(f"The console reloads when you save a file. Its log is {console.log}")
        serving = run_service(stack.directory, environment, (LOOPBACK, port), DRAIN_SECONDS, report, names=names)

        plan = make_plan(stack, bucket, receiver.url)
        with ThreadPoolExecutor() as background:
            starting_service = background.submit(cleanup.enter_context, serving)
            if is_first_start:
                progress.seeded = seed(stack, stack_environment, plan)
            receiver.secret = progress.seeded["secrets"][receiver.url]
        service = starting_service.result()
        demo = Demo(service, address, progress.seeded, bucket)
        if is_first_start:
            wait_for_schedule(demo)
            progress.is_disposable = False
            progress.save(directory)
        report_access(demo, plan["people"], report)

        is_as_intended = run_samples(demo, progress, report)
        if is_first_start and not wait_for_notifications(mail_server, receiver, report):
            is_as_intended = False
        if not once:
            add_missing_history(demo, progress, environment["MIGRATION_DATABASE_URL"], report)
        report(f"\nInvariant audit: {stack.manage(environment, 'audit_exports').strip()}")

        if not once:
            report(f"\nSign in at {address}/admin/ as root, and start with “Try it”.\nServing until Ctrl-C.")
            serve_until_stopped(service, console)
    return is_as_intended


def prepare_directory(directory: StackDirectory, progress: Progress, report: Callable[[str], None]) -> None:
    """Check that an earlier demo can continue, or discard the data of an interrupted first start.

    Seeding takes many transactions. Resuming it would keep, for example, an empty list or a failed import.
    Data that was there before the demo, such as a devstack's, is never discarded.
    """
    if progress.seeded:
        require_earlier_ports(directory)
    elif progress.is_disposable:
        report("the first start did not finish, so this one begins again")
        for name in _DATA_FOLDERS:
            directory.remove_folder(name)
    elif not any((directory.path / name).exists() for name in _DATA_FOLDERS):
        progress.is_disposable = True
        progress.save(directory.path)


def serve_until_stopped(service: Service, console: Process | None) -> None:
    with contextlib.suppress(ShutdownRequestedError):
        while True:
            service.supervise()
            if console and not console.is_running():
                raise DevstackError(f"The console exited: {console.read_last_lines()}")


def start_bucket(directory: StackDirectory) -> BucketAccount:
    account = start_moto(directory)
    account.connect().create_bucket(Bucket=BUCKET)
    return account


def keep_bucket_files(directory: StackDirectory, bucket: BucketAccount) -> None:
    """Copy the bucket's objects, which are only in memory, to the partner's folder before the demo stops."""
    with contextlib.suppress(BotoCoreError, ClientError):  # The server was killed, and took its objects with it.
        copy_bucket(bucket, directory.path / "partner" / get_account_name(ANALYTICS))


def require_earlier_ports(directory: StackDirectory) -> None:
    """Refuse to move a server whose address is in the stored contracts or subscriptions."""
    for server in ("partner", "bucket", "webhook"):
        port = directory.get_earlier_port(server)
        if port is not None and is_listening(port):
            raise DevstackError(
                f"Another program uses port {port}, where this demo expects its {server} server. "
                f"Stop that program, or start a new demo with: {format_command('demo', 'another-directory')}"
            )


def seed(stack: Stack, environment: Mapping[str, str], plan: Mapping[str, Any]) -> dict[str, Any]:
    stack.report("creating two tenants, their contacts, partners and users")
    plan_file = stack.directory.path / "demo-plan.json"
    result_file = stack.directory.path / "demo-result.json"
    write_private(plan_file, json.dumps(plan, indent=1))
    stack.manage(environment, "seed_demo", str(plan_file), str(result_file))
    return dict(json.loads(result_file.read_text()))


def report_access(demo: Demo, people: Sequence[Mapping[str, Any]], report: Callable[[str], None]) -> None:
    report(f"\nConsole   {demo.address}/admin/")
    report(f"Partner   {demo.service.directory.path / 'partner'}")
    report(f"Bucket    {demo.bucket.endpoint}/{BUCKET}")
    report(f"Log       {demo.service.process.log}")
    rows = [(person["username"], person["password"], person["group"] or "superuser") for person in people]
    report("\n" + format_table(("user", "password", "role"), *rows) + "\n")


def run_samples(demo: Demo, progress: Progress, report: Callable[[str], None]) -> bool:
    """Run the samples that have not run yet, print all results, and return whether all are as intended."""
    directory = demo.service.directory
    runs = {DOWNLOAD_TITLE: partial(run_download, demo, directory.get_password("person doris"))}
    for sample in SAMPLES:
        runs[sample.title] = partial(run_sample, demo, sample)

    if progress.results:
        report(f"{len(progress.results)} of the results below are from an earlier start. Samples run only once.")
    for title, run in runs.items():
        if title not in progress.results:
            report(f"running an export: {title}")
            progress.results[title] = run()
            progress.save(directory.path)

    rows = []
    for title, result in progress.results.items():
        verdict = "as intended" if result.is_as_intended else "NOT AS INTENDED"
        rows.append((title, result.status, result.at_partner, f"{result.seconds:.1f}", verdict))
    report("\n" + format_table(("export", "status", "at the partner", "seconds", ""), *rows))
    return all(result.is_as_intended for result in progress.results.values())


def add_missing_history(demo: Demo, progress: Progress, owner_url: str, report: Callable[[str], None]) -> None:
    if not progress.has_history:
        report("\nadding three weeks of history")
        add_history(demo, owner_url)
        progress.has_history = True
        progress.save(demo.service.directory.path)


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


def format_table(*rows: Sequence[str]) -> str:
    """Align the rows in columns, and underline the first."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    lines = []
    for row in rows:
        cells = [cell.ljust(width) for cell, width in zip(row, widths, strict=True)]
        lines.append("  ".join(cells).rstrip())
    lines.insert(1, "  ".join("-" * width for width in widths))
    return "\n".join(lines)
