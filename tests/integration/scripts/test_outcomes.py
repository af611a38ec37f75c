"""`start_export --wait` tells a script what has become of its mailing."""

import json
import os
import pty
import signal
import subprocess
import sys
import termios
from datetime import timedelta

import pytest
from django.contrib.auth.models import Group
from django.db.models import F

from exports.models import Download, ExportJob, StoredFile
from exports.states import Authorization, Status
from exports.support.program import BASE_DIR
from tests.support import decisions, transitions
from tests.support.constants import ALIASES
from tests.support.docs.pages import get_example
from tests.support.factories import ExportFactory, HoldFactory
from tests.support.installation import write_command
from tests.support.letter_shop import LetterShop
from tests.support.links import LinkShop
from tests.support.queries import reload
from tests.support.scripts import Script
from tests.support.waiting import wait_until

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)
LOOK = ("--id=run", "--timeout=0")


def start(script) -> ExportJob:
    assert script.call("start_export", "--id=run").returncode == 0
    return ExportJob.objects.get()


def fail(job):
    transitions.claim(job, job.destination)
    return transitions.fail(reload(job))


def make_unknown(job):
    transitions.claim(job, job.destination)
    assert transitions.authorize(reload(job), job.destination) is Authorization.AUTHORIZED
    job = reload(job)
    return transitions.finish(job, Status.OUTCOME_UNKNOWN, evidence=[transitions.about_to_publish(job)])


@pytest.mark.parametrize(
    ("end", "status", "said"),
    [
        (transitions.cancel, 4, "was not sent. It was cancelled."),
        (lambda job: transitions.reject(job, "No way."), 4, "was not sent. No way."),
        (fail, 4, "Nothing was sent."),
        (make_unknown, 6, "Do not send it again under another --id."),
    ],
    ids=["cancelled", "rejected", "failed", "unknown"],
)
def test_exit_status_tells_the_outcomes_apart(script, end, status, said):
    with script.waiting("--id=run") as process:
        end(ExportJob.objects.get())

        assert process.wait() == status
    assert said in process.read_output()


def test_timeout_ends_only_the_waiting(script, shop):
    HoldFactory.create(destination=shop.destination, reason="Their server moves.")

    done = script.run("start_export", "--id=run", "--wait", "--timeout=1")

    job = ExportJob.objects.get()
    assert (done.returncode, done.stdout, job.status) == (5, f"{job.id}\n", Status.QUEUED)
    assert "Their server moves.\nOnly the waiting has ended" in done.stderr


def test_ctrl_c_ends_only_the_waiting(script, shop):
    with script.waiting("--id=run") as process:
        process.send(signal.SIGINT)
        assert process.wait() == -signal.SIGINT
    shop.worker.run(ExportJob.objects.get())

    assert "Interrupted. Only the waiting has ended" in process.read_output()
    assert len(shop.read_files()) == 1


def test_waiting_outlasts_a_lost_connection(script, shop, superuser_connection):
    script.environment["PGAPPNAME"] = "script"
    with script.waiting("--id=run") as process:
        terminate = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'script'"
        wait_until(lambda: superuser_connection.execute(terminate).fetchall())
        shop.worker.run(ExportJob.objects.get())

        assert process.wait() == 0, process.read_output()


def test_terminal_shows_progress(script):
    reader, terminal = pty.openpty()
    termios.tcsetwinsize(terminal, (24, 100))
    command = [sys.executable, "manage.py", *script.arguments("start_export", "--id=run", "--timeout=1")]

    subprocess.run(command, cwd=BASE_DIR, env=script.environment, stderr=terminal, timeout=60, check=False)

    assert "[00:00] It waits for a worker." in os.read(reader, 10_000).decode()
    os.close(reader)
    os.close(terminal)


def test_wait_follows_replacements(script, shop):
    original = fail(start(script))
    transitions.cancel(ExportFactory.create(original=original))
    assert script.call("start_export", *LOOK).returncode == 4

    replacement = ExportFactory.create(original=original)
    assert script.call("start_export", *LOOK).returncode == 5

    shop.worker.run(replacement)
    done = script.call("start_export", *LOOK, "--json")
    assert (done.returncode, json.loads(done.stdout)) == (0, shop.crm.get(f"{replacement.id}/").json())
    assert len(shop.read_files()) == 1


def test_failed_replacement_does_not_settle_an_unknown_original(script):
    original = make_unknown(start(script))
    ExportFactory.create(original=original, failed=True)

    done = script.call("start_export", *LOOK)

    assert (done.returncode, done.stdout) == (6, f"{original.id}\n")


def test_failure_on_a_persons_word_is_no_proof(script):
    job = make_unknown(start(script))
    decisions.reconcile(job, Status.FAILED)

    assert (reload(job).status, script.call("start_export", *LOOK).returncode) == (Status.FAILED, 6)


@pytest.fixture
def link(settings, mail_server, local_worker, stack, spool):
    shop = LinkShop(settings, mail_server, local_worker)
    script = Script(shop.destination, stack, spool)
    job = start(script)
    shop.work(job)
    assert script.call("start_export", *LOOK).returncode == 5
    shop.pia.come()
    shop.work(job)
    assert reload(job).status == Status.COMPLETED
    return shop, script


def test_link_is_delivered_once_it_is_downloaded(link):
    shop, script = link
    assert script.call("start_export", *LOOK).returncode == 5

    assert shop.pia.download()
    assert script.call("start_export", *LOOK).returncode == 0

    Download.objects.update(is_presumed=True)
    assert script.call("start_export", *LOOK).returncode == 6


def test_link_that_expires_unfetched_was_not_sent(link):
    _shop, script = link
    StoredFile.objects.update(expires_at=F("expires_at") - timedelta(hours=2))

    done = script.call("start_export", *LOOK)

    assert done.returncode == 4
    assert "Its file was never downloaded." in done.stderr


def test_cancelling_a_link_before_its_download_is_in_time(link):
    shop, script = link

    assert script.call("cancel_export", ExportJob.objects.get().id).returncode == 0
    assert shop.pia.download() is None


def test_guides_cron_job_sends_one_file_a_week(partner, local_worker, stack, spool, tmp_path):
    shop = LetterShop(partner, local_worker, {"ann": {"city": "Berlin"}, "bob": {"city": "Bonn"}})
    script = Script(shop.destination, stack, spool)
    guide = "guides/export-from-a-script.md"
    text = get_example(guide, "#!/bin/sh", "sh").replace("Print shop", "Letter shop").replace("acme", shop.tenant.slug)
    (tmp_path / "weekly-export.sh").write_text(text)
    (tmp_path / "berlin.json").write_text(get_example(guide, "Berlin", "json"))
    write_command(tmp_path)
    environment = script.environment | {"PATH": f"{tmp_path}:/usr/bin:/bin"}

    for _ in range(2):
        with subprocess.Popen(
            ["/bin/sh", tmp_path / "weekly-export.sh"], env=environment, stdout=subprocess.PIPE
        ) as cron:
            wait_until(ExportJob.objects.exists, 60)
            local_worker.run(ExportJob.objects.get())
            assert (cron.communicate(timeout=60)[0], cron.returncode) == (b"", 0)

    assert shop.read_files() == {"contacts-1.csv": b"external_id,email\nann,\n"}
    assert (tmp_path / "export-id").read_text() == f"{ExportJob.objects.get().id}\n"


def test_commands_follow_an_export_that_was_run_again(script, shop):
    terms = ("start_export", "--id=run", "--name=Spring", "--timeout=0")
    script.call(*terms)
    cancelled = ExportJob.objects.get()
    transitions.cancel(cancelled)
    shop.export(name="Another mailing")
    assert script.call(*terms).returncode == 4
    assert "It was cancelled." in script.call(*terms[:-1]).stderr

    again = shop.start_export(name="Spring")
    assert (script.call(*terms).returncode, script.call("cancel_export", cancelled.id).returncode) == (5, 5)

    shop.worker.run(again)
    done = script.call(*terms)
    assert (done.returncode, done.stdout) == (0, f"{again.id}\n")
    assert script.call("cancel_export", cancelled.id).returncode == 6
    assert f"Export {again.id} has the same selection" in script.call("start_export", "--check").stdout


def test_failure_on_a_persons_word_is_no_proof_after_running_again(script, shop):
    cancelled = start(script)
    transitions.cancel(cancelled)
    decisions.reconcile(make_unknown(shop.start_export()), Status.FAILED)

    assert script.call("start_export", *LOOK).returncode == 6
    assert script.call("cancel_export", cancelled.id).returncode == 6


def test_cancelling_a_replacement_names_an_export_that_ran_before_it(script, shop):
    original = fail(start(script))
    shop.export()
    replacement = ExportFactory.create(original=original)
    script.user.groups.set([Group.objects.get(name="Reconciliation staff")])

    assert script.call("cancel_export", replacement.id).returncode == 6


def test_export_that_is_stopping_in_time_was_not_sent(script):
    job = start(script)
    transitions.claim(job, job.destination)

    assert (script.call("cancel_export", job.id).returncode, script.call("start_export", *LOOK).returncode) == (0, 4)


def test_link_that_was_sent_again_can_still_be_cancelled(link):
    shop, script = link
    cancelled = ExportJob.objects.get()
    script.call("cancel_export", cancelled.id)
    again = ExportJob.objects.get(id=script.call("start_export", "--id=again").stdout.strip())
    shop.work(again)
    shop.pia.come()
    shop.work(again)
    assert reload(again).status == Status.COMPLETED

    assert script.call("cancel_export", cancelled.id).returncode == 5
    assert script.call("cancel_export", again.id).returncode == 0
