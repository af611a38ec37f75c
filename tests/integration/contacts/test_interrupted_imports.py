"""What an import command leaves behind when a signal ends it."""

import signal
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import timedelta
from pathlib import Path
from unittest.mock import patch

import pytest
from django.core.management import CommandError
from django.db import connections, transaction
from django.utils import timezone

from config.dev.stack import Stack
from exports.models import ContactImport, Tenant
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, read_values, run_imports
from tests.support.factories import ExportFactory, Recipient, TenantFactory
from tests.support.installation import run_service, wait_for
from tests.support.processes import Process, worker_environment
from tests.support.safety_checks import run
from tests.support.waiting import blocked_by, lock_contacts
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

NEW_EMAIL = "moved@example.org"
CONTENT = f"id,email\n000000,{NEW_EMAIL}\n"

SignalImport = Callable[[Tenant, signal.Signals], Process]


@pytest.fixture
def signal_import(stack: Stack, spool: Path, tmp_path: Path) -> SignalImport:
    """Return a function that runs the real command on CONTENT, and signals it in the middle of a statement."""

    def send(tenant: Tenant, number: signal.Signals) -> Process:
        file = tmp_path / "contacts.csv"
        file.write_text(CONTENT)
        command = [sys.executable, "manage.py", "import_contacts", str(file), "--tenant", tenant.slug]
        environment = worker_environment(stack.broker.url(), spool, "api")
        with lock_contacts() as holder, run_service(command, environment, tmp_path / "log") as process:
            wait_for(process, lambda: blocked_by(holder.info.backend_pid))
            process.send(number)
            assert process.wait() == -number, process.read_output()
        return process

    return send


def abandon_import(tenant: Tenant, *arguments: str) -> None:
    """Leave an import of CONTENT running, as a killed command does."""
    with patch("exports.imports.runner.run_import", side_effect=SystemExit), suppress(SystemExit):
        import_text(tenant, CONTENT, *arguments)


def expire_leases() -> None:
    assert ContactImport.objects.filter(status="Running").update(lease_expires_at=timezone.now())


def recover() -> ContactImport:
    """Let recovery find the one import that was left running, and return it."""
    record = ContactImport.objects.get(status="Running")
    expire_leases()
    run_imports()
    record.refresh_from_db()
    assert record.status == "Failed"
    return record


@pytest.mark.processes
def test_ctrl_c_cancels_the_import_and_says_so_in_one_line(recipient: Recipient, signal_import: SignalImport) -> None:
    process = signal_import(recipient.tenant, signal.SIGINT)

    assert process.read_output() == "Interrupted. The import was cancelled, and nothing was changed.\n"
    assert ContactImport.objects.latest("created_at").status == "Canceled"
    assert NEW_EMAIL not in read_values(recipient.tenant, "email").values()


def test_ctrl_c_after_the_commit_does_not_claim_that_nothing_changed(tenant: Tenant) -> None:
    def interrupt() -> None:
        raise KeyboardInterrupt

    with (
        patch("exports.imports.runner.expect_next_change", lambda _record: transaction.on_commit(interrupt)),
        pytest.raises(KeyboardInterrupt) as raised,
    ):
        import_text(tenant, CONTENT)

    assert read_values(tenant, "email") == {"000000": NEW_EMAIL}
    assert not hasattr(raised.value, "__notes__")


@pytest.mark.processes
def test_killed_import_that_was_repeated_at_once_holds_no_export(
    recipient: Recipient, local_worker: LocalWorker, signal_import: SignalImport
) -> None:
    signal_import(recipient.tenant, signal.SIGTERM)
    import_text(recipient.tenant, CONTENT)

    assert not recover().needs_decision

    job = ExportFactory.create(destination=recipient.destination)
    assert run(local_worker, job) == []
    assert NEW_EMAIL in recipient.file_path(job).read_text()


def test_another_file_keeps_the_hold(recipient: Recipient, local_worker: LocalWorker) -> None:
    abandon_import(recipient.tenant)
    import_text(recipient.tenant, "id,email\n000001,other@example.org\n")

    recover()

    findings = run(local_worker, ExportFactory.create(destination=recipient.destination))
    assert [check for check, _, _ in findings] == ["import_failed"]
    assert recipient.list_files() == []


@pytest.mark.soak_except("-1-True")
@pytest.mark.parametrize(("hours_newer", "is_held"), [(-1, True), (0, False), (1, False)])
def test_full_import_ends_the_hold_unless_its_data_is_older(tenant: Tenant, hours_newer: int, *, is_held: bool) -> None:
    read_at = timezone.now() - timedelta(hours=2)
    abandon_import(tenant, "--full", f"--as-of={read_at.isoformat()}")
    import_text(
        tenant, CONTENT, "--full", "--confirm", f"--as-of={(read_at + timedelta(hours=hours_newer)).isoformat()}"
    )

    assert recover().holds_exports is is_held


def test_failed_repetition_keeps_the_hold(tenant: Tenant) -> None:
    abandon_import(tenant, "--full")
    with pytest.raises(CommandError, match="Nothing was changed"):
        import_text(tenant, CONTENT, "--full", "--id-column=missing")

    assert recover().holds_exports


def test_same_file_keeps_the_hold_if_it_came_earlier_or_for_another_tenant(tenant: Tenant) -> None:
    import_text(tenant, CONTENT)
    abandon_import(tenant)
    import_text(TenantFactory.create(), CONTENT)

    assert recover().holds_exports


def test_recovery_just_before_the_repetition_commits_leaves_no_hold(tenant: Tenant) -> None:
    def recover_in_another_session(_record: ContactImport) -> None:
        with ThreadPoolExecutor(1) as thread:
            thread.submit(run_imports).result(timeout=20)
            thread.submit(connections.close_all)

    abandon_import(tenant)
    expire_leases()
    with patch("exports.imports.runner.expect_next_change", recover_in_another_session):
        import_text(tenant, CONTENT)
    run_imports()

    imports = ContactImport.objects.order_by("created_at")
    assert list(imports.values_list("status", "holds_exports")) == [("Failed", False), ("Completed", False)]
