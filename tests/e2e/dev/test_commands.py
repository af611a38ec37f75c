"""Tests that run `manage.py devstack` and `manage.py demo` in an empty environment."""

import contextlib
import hashlib
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import textwrap
from collections.abc import Callable
from pathlib import Path

import psycopg
import pytest
import requests

from config.dev.demo.history import DAYS
from config.dev.demo.partners import CATALOGUE, get_account_name
from config.dev.demo.run import Progress, prepare_directory, require_earlier_ports
from config.dev.demo.samples import SAMPLES, find_problem
from config.embedded.directory import StackDirectory, find_free_port, is_listening
from config.embedded.processes import DevstackError, wait_until
from config.local_installation import read_env_file
from exports.support.program import BASE_DIR
from tests.support.installation import TIMEOUT_SECONDS, manage, run_python, run_service, wait_for
from tests.support.plugins.servers import remove_abandoned_stacks
from tests.support.servers.stack_process import (
    STOP_SECONDS,
    RunningCommand,
    find_processes,
    get_database_url,
    run_stack,
)

pytestmark = pytest.mark.processes
SAVES = 10
CONTENT = b"a,b\n1,2\n"


def test_devstack_writes_usable_env_file_and_stops_on_sigint(directory: Path) -> None:
    run = RunningCommand("manage.py", "devstack", directory)
    run.read_until("ready")
    assert (directory / "env").stat().st_mode & 0o777 == 0o600
    assert (directory / "spool").stat().st_mode & 0o777 == 0o700
    for command in ("migrate", "provision_roles"):
        script = 'set -a; . "$0"; exec "$1" manage.py "$2" --check'
        words = ["/bin/sh", "-ec", script, str(directory / "env"), sys.executable, command]
        subprocess.run(words, cwd=BASE_DIR, env={"PATH": os.defpath}, check=True, timeout=STOP_SECONDS)
    assert run.stop(signal.SIGINT) == 0, run.output
    assert find_processes(directory) == []


@pytest.mark.soak
def test_management_commands_work_with_the_local_development_stack(directory: Path, tmp_path: Path) -> None:
    plan = {
        "contacts_per_tenant": 0,
        "tenants": {"acme": "Acme"},
        "people": [],
        "clients": [{"name": "crm", "tenant": "acme"}],
        "destinations": [],
    }
    (tmp_path / "plan.json").write_text(json.dumps(plan))
    (tmp_path / "crm.csv").write_text("id\n1\n")
    located = {"DEMO_DIR": str(directory)}
    port = find_free_port()

    with run_service([sys.executable, "manage.py", "devstack", str(directory)], {}, tmp_path / "stack.log") as stack:
        stack.wait_for("ready\n", TIMEOUT_SECONDS)
        manage(located, "seed_demo", tmp_path / "plan.json", tmp_path / "answer.json")
        assert "1 added" in manage(located, "import_contacts", tmp_path / "crm.csv", "--tenant", "acme")
        assert isinstance(json.loads(manage(located, "clean_up", "--once")), dict)

        command = [sys.executable, "manage.py", "runserver", "--noreload", f"127.0.0.1:{port}"]
        with run_service(command, read_env_file(directory / "env"), tmp_path / "web.log") as web:
            wait_for(web, lambda: is_listening(port))
            token = json.loads((tmp_path / "answer.json").read_text())["tokens"]["crm"]
            url = f"http://127.0.0.1:{port}/api/v1/exports/"
            response = requests.get(url, headers={"Authorization": f"Token {token}"}, timeout=TIMEOUT_SECONDS)
            assert response.json()["results"] == []


def test_interrupting_a_devstack_migration_leaves_no_processes(directory: Path) -> None:
    run = RunningCommand("manage.py", "devstack", directory)
    run.read_until("creating roles and tables")
    assert run.stop(signal.SIGINT) == 0, run.output
    assert not (directory / "env").exists()
    assert find_processes(directory) == []


@pytest.mark.soak
def test_demo_runs_with_the_changes_from_the_tutorial(directory: Path, tmp_path: Path) -> None:
    apply_first_change(tmp_path)
    with contextlib.ExitStack() as listening:
        with contextlib.suppress(OSError):  # The port is already in use.
            listening.enter_context(socket.create_server(("127.0.0.1", 8000)))
        run = RunningCommand("manage.py", "demo", directory, project=tmp_path)
        run.read_until("Serving until Ctrl-C.")
        assert run.stop(signal.SIGINT) == 0, run.output
    assert_every_outcome(run, directory)
    assert re.search(r"Console +http://127\.0\.0\.1:80(?!00)\d\d/admin/", run.output)
    (header,) = {path.read_text().partition("\n")[0] for path in (directory / "partner/oakfield").iterdir()}
    assert "birth_decade" in header


@pytest.mark.soak
def test_restarted_demo_repeats_no_sample_and_keeps_changes(directory: Path) -> None:
    def query(statement: str) -> list[tuple[object, ...]]:
        with psycopg.connect(get_database_url(directory), dbname="exports") as connection:
            return connection.execute(statement).fetchall()

    interrupted = RunningCommand("manage.py", "demo", directory, "--once")
    interrupted.read_until(f"running an export: {SAMPLES[2].title}")
    query("UPDATE schedules SET cron_line = '0 6 * * 1' RETURNING id")
    query("DELETE FROM auth_user_groups RETURNING id")
    assert interrupted.stop(signal.SIGINT) == 130, interrupted.output

    for _ in range(2):
        run = RunningCommand("manage.py", "demo", directory, "--once")
        assert run.wait() == 0, run.output
        assert_every_outcome(run, directory)

    with run_stack(directory):
        assert query("SELECT count(*) FROM export_jobs") == [(len(SAMPLES) + 1,)]
        assert query("SELECT cron_line FROM schedules") == [("0 6 * * 1",)]
        assert query("SELECT id FROM auth_user_groups") == []


@pytest.mark.soak
def test_demo_is_whole_after_ctrl_c_at_each_stage_of_its_first_start(directory: Path) -> None:
    def has_row(statement: str) -> bool:
        with psycopg.connect(get_database_url(directory), dbname="exports") as connection:
            return connection.execute(statement).fetchone() is not None

    def interrupt(line: str, statement: str = "") -> None:
        run = RunningCommand("manage.py", "demo", directory)
        run.read_until(line)
        assert not statement or wait_until(lambda: has_row(statement), TIMEOUT_SECONDS)
        assert run.stop(signal.SIGINT) == 130, run.output

    interrupt("creating roles and tables")
    interrupt("creating two tenants, their contacts, partners and users", "SELECT FROM contact_imports")
    interrupt(f"running an export: {SAMPLES[2].title}")
    interrupt(f"running an export: {SAMPLES[-1].title}", "SELECT FROM export_jobs WHERE status = 'Delivering'")
    interrupt("adding three weeks of history")

    run = RunningCommand("manage.py", "demo", directory)
    run.read_until("Serving until Ctrl-C.")
    assert not has_row("SELECT FROM contact_imports WHERE status <> 'Completed'")
    assert run.stop(signal.SIGINT) == 0, run.output
    assert_every_outcome(run, directory)
    assert len(list((directory / "partner" / get_account_name(CATALOGUE)).glob("maple_*.csv"))) == DAYS


@pytest.mark.parametrize("is_from_demo", [True, False])
def test_unfinished_demo_discards_only_data_of_its_own(directory: Path, *, is_from_demo: bool) -> None:
    with contextlib.closing(StackDirectory(directory)) as opened:

        def start() -> None:
            prepare_directory(opened, Progress.load(directory), lambda _line: None)

        if is_from_demo:
            start()
        (directory / "postgres/data").mkdir(parents=True)
        (directory / "notes.txt").touch()
        start()
        start()

    assert (directory / "postgres").exists() is not is_from_demo
    assert (directory / "notes.txt").exists()


@pytest.mark.soak
def test_console_listens_on_web_bind_and_shows_edits_even_after_a_syntax_error(directory: Path, tmp_path: Path) -> None:
    project = tmp_path / "project"
    copy_project(project)
    bind = f"127.0.0.1:{find_free_port()}"
    command = [sys.executable, str(project / "manage.py"), "demo", str(directory), "--reload"]

    def fetch(path: str) -> str:
        try:
            return requests.get(f"http://{bind}{path}", timeout=TIMEOUT_SECONDS).text
        except requests.ConnectionError:  # The console is restarting.
            return ""

    def save_until(file: Path, text: str, condition: Callable[[], bool]) -> None:
        """Save repeatedly, because a reloader that has just started misses changes before its first scan."""
        for _ in range(SAVES):
            file.write_text(text)
            if wait_until(condition, TIMEOUT_SECONDS / SAVES):
                return
        pytest.fail(f"The console did not notice the change to {file}.")

    with run_service(command, {"WEB_BIND": bind}, tmp_path / "demo.log") as demo:
        demo.wait_for("Serving until Ctrl-C.", TIMEOUT_SECONDS)
        assert "NOT AS INTENDED" not in demo.read_output()

        save_until(project / "templates/account/login.html", "Edited", lambda: fetch("/admin/") == "Edited")
        styles = "/static/exports/css/base.css"
        save_until(project / f"exports{styles}", "p {}", lambda: fetch(styles) == "p {}")

        views = project / "exports/admin/exports/cancel.py"
        source = views.read_text()
        save_until(views, "def (", lambda: "SyntaxError" in (directory / "logs/console.log").read_text())
        save_until(views, source, lambda: fetch("/admin/") == "Edited")
    assert find_processes(directory) == []
    assert fetch("/admin/") == ""


@pytest.mark.soak_except("127.0.0.1-Cannot listen on")
@pytest.mark.parametrize(("host", "message"), [("127.0.0.1", "Cannot listen on"), ("192.0.2.1", "with one of")])
def test_demo_refuses_an_unusable_web_bind_before_it_starts(tmp_path: Path, host: str, message: str) -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        result = run_python({"WEB_BIND": f"{host}:{taken.getsockname()[1]}"}, "manage.py", "demo", tmp_path / "demo")

    assert result.returncode == 1
    assert message in result.stderr
    assert not (tmp_path / "demo").exists()


def test_demo_refuses_to_move_a_partner_whose_port_is_taken(directory: Path) -> None:
    with contextlib.closing(StackDirectory(directory)) as opened:
        port = opened.choose_port("partner")
        require_earlier_ports(opened)
        with socket.create_server(("127.0.0.1", port)), pytest.raises(DevstackError, match=f"uses port {port}"):
            require_earlier_ports(opened)


def assert_every_outcome(run: RunningCommand, directory: Path) -> None:
    assert run.output.count(" as intended") == len(SAMPLES) + 1, "the samples and a download"
    assert "violations: 0" in run.output
    assert find_processes(directory) == []


def copy_project(project: Path) -> None:
    for name in ("config", "exports", "reconciliation", "templates"):
        shutil.copytree(BASE_DIR / name, project / name)
    shutil.copy(BASE_DIR / "manage.py", project)


def apply_first_change(project: Path) -> None:
    """Apply the steps in docs/first-change.md to a copy of the source code."""
    copy_project(project)
    page = (BASE_DIR / "docs/first-change.md").read_text()
    for change in re.findall(r"^ +```diff\n(.*?)^ +```$", page, re.DOTALL | re.MULTILINE):
        subprocess.run(
            [shutil.which("git") or "git", "apply"], cwd=project, input=textwrap.dedent(change), text=True, check=True
        )


@pytest.mark.parametrize(
    ("names", "content", "is_as_intended"),
    [
        pytest.param(["contacts-k1.csv", "contacts-k2.csv"], CONTENT, True, id="the file, beside another one"),
        pytest.param([], CONTENT, False, id="no file"),
        pytest.param(["contacts-k1.csv"], b"a,b\n1,3\n", False, id="other bytes"),
        pytest.param(["contacts-k1.csv", ".contacts-k1.csv.part"], CONTENT, False, id="a part left behind"),
    ],
)
def test_demo_verifies_the_delivered_file(
    tmp_path: Path, names: list[str], content: bytes, *, is_as_intended: bool
) -> None:
    for name in names:
        (tmp_path / name).write_bytes(content)
    row = {
        "status": "Completed",
        "failure_reason": None,
        "delivery_key": "k1",
        "expected_file_name": "contacts-k1.csv",
        "expected_file_sha256": hashlib.sha256(CONTENT).hexdigest(),
    }
    assert (find_problem(SAMPLES[0], row, tmp_path) is None) is is_as_intended
    rejected = next(sample for sample in SAMPLES if sample.status == "Rejected")
    assert find_problem(rejected, row, tmp_path), "it should have been rejected"


@pytest.mark.soak
def test_pytest_stops_servers_left_over_from_a_killed_run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    test = tmp_path / "test_kill.py"
    test.write_text("import os\n\ndef test_kill():\n    os.kill(os.getpid(), 9)\n")
    options = ["-c", str(BASE_DIR / "pyproject.toml"), "-p", "no:cacheprovider"]
    environment = {"PATH": os.defpath, "TMPDIR": str(tmp_path), "PYTHONDONTWRITEBYTECODE": "1"}
    command = [sys.executable, "-m", "pytest", *options, str(test)]
    subprocess.run(command, cwd=BASE_DIR, env=environment, stdout=subprocess.DEVNULL, check=False, timeout=180)
    assert find_processes(tmp_path)
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    remove_abandoned_stacks()
    assert find_processes(tmp_path) == []
    assert list(tmp_path.glob("contact-exports-tests-*")) == []


def test_tutorial_changes_can_be_applied_to_the_current_code(tmp_path: Path) -> None:
    apply_first_change(tmp_path)
    assert "birth_decade" in (tmp_path / "config/dev/demo/plan.py").read_text()
