"""Helpers for tests that drive a complete installation from outside, as an operator would."""

import json
import os
import signal
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import requests
import urllib3

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.support.program import BASE_DIR
from tests.support.constants import PASSWORD
from tests.support.processes import Process
from tests.support.servers.stack_process import SAME_SERVERS, find_processes

TIMEOUT_SECONDS = 180
CONTACT_COUNT = 25


def run_python(environment: Mapping[str, str], *arguments: str | Path) -> subprocess.CompletedProcess[str]:
    """Run Python in the project directory, without inheriting any environment variables."""
    return subprocess.run(
        [sys.executable, *arguments],
        cwd=BASE_DIR,
        env=environment,
        capture_output=True,
        text=True,
        timeout=TIMEOUT_SECONDS,
        check=False,
    )


def manage(environment: Mapping[str, str], *arguments: str | Path) -> str:
    """Run a management command that must succeed, and return its standard output."""
    result = run_python(environment, "manage.py", *arguments)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def write_command(directory: Path) -> None:
    """Put a `contact-exports` that runs this clone into a directory, for the manual's examples."""
    command = directory / "contact-exports"
    command.write_text(f'#!/bin/sh\nexec "{sys.executable}" "{BASE_DIR}/manage.py" "$@"\n')
    command.chmod(0o755)


@contextmanager
def run_service(command: list[str], environment: Mapping[str, str], log: Path) -> Iterator[Process]:
    """Start a command in the background, and stop it with SIGTERM when the context exits."""
    process = Process(command, {"PATH": os.environ["PATH"], **SAME_SERVERS, **environment}, log)
    try:
        yield process
    finally:
        process.send(signal.SIGTERM)
        process.wait(TIMEOUT_SECONDS)


@contextmanager
def make_run(directory: Path, port: int, log: Path) -> Iterator[Process]:
    # --old-file keeps make from reinstalling packages while other tests use them.
    command = ["make", "--old-file=.venv/.has-demo", "run", f"RUN_DIR={directory}"]
    environment = {
        "WEB_BIND": f"127.0.0.1:{port}",
        "EXPORT_ALLOWED_NETWORKS": "127.0.0.0/8",
        "EXPORT_SYNC_ALLOWED_NETWORKS": "127.0.0.0/8",
    }
    environment["XDG_STATE_HOME"] = str(log.parent / "state")
    with run_service(command, environment, log) as service:
        service.wait_for("Serving until Ctrl-C.", TIMEOUT_SECONDS)
        yield service
    assert find_processes(directory) == []


def wait_for(service: Process, condition: Callable[[], object]) -> None:
    """Poll until the condition is true. If the service exits or the wait times out, fail with the service's output."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        assert service.is_running, service.read_output()
        assert time.monotonic() < deadline, service.read_output()
        time.sleep(0.5)


def seed_partner(
    environment: Mapping[str, str],
    partner: PartnerAccount,
    directory: Path,
    people: Sequence[Mapping[str, Any]] = (),
    name: str = "partner",
) -> dict[str, Any]:
    """Create a tenant with contacts, an approved partner and an API client. Return the output of `seed_demo`."""
    destination = {key: getattr(partner, key) for key in ("host", "port", "host_key", "password", "private_key")}
    destination |= {"tenant": "acme", "name": name, "user": partner.username, "method": "password"}
    plan = {
        "contacts_per_tenant": CONTACT_COUNT,
        "tenants": {"acme": "Acme"},
        "people": people,
        "clients": [{"name": "crm", "tenant": "acme"}],
        "destinations": [destination | {"is_enabled": True, "is_agreed": True, "columns": ["external_id"]}],
    }
    (directory / "plan.json").write_text(json.dumps(plan))
    manage(environment, "seed_demo", directory / "plan.json", directory / "seeded.json")
    return dict(json.loads((directory / "seeded.json").read_text()))


def deliver_export(service: Process, port: int, seeded: Mapping[str, Any], partner: PartnerAccount) -> None:
    """Create an export through the API, and check the file that the partner receives.

    The request has the headers that a reverse proxy for https://exports.example.org would add.
    """
    headers = {
        "Authorization": f"Token {seeded['tokens']['crm']}",
        "Host": "exports.example.org",
        "X-Forwarded-Proto": "https",
    }
    url = f"http://127.0.0.1:{port}/api/v1/exports/"
    with urllib3.PoolManager(headers=headers, timeout=TIMEOUT_SECONDS) as client:
        response = client.request("POST", url, json={"destination_id": seeded["destinations"]["partner"]})
        assert response.status == 201, response.data
        url += f"{response.json()['id']}/"
        wait_for(service, lambda: client.request("GET", url).json()["status"] == "Completed")
    # The connection test of the seeded contract may be running now.
    (file,) = [path for path in partner.directory.iterdir() if "connection-test-" not in path.name]
    assert len(set(file.read_text().splitlines())) == 1 + CONTACT_COUNT


class Client:
    """An API client and a console user, who keep their address and credentials across restores."""

    def __init__(self, port: int, seeded: dict[str, Any]) -> None:
        self._address = f"http://localhost:{port}"
        self._seeded = seeded
        self._session = requests.Session()
        self._session.headers["Connection"] = "close"

    def get(self, path: str) -> requests.Response:
        return self._session.get(self._address + path, timeout=TIMEOUT_SECONDS)

    def post(self, path: str, form: dict[str, str]) -> requests.Response:
        headers = {"X-CSRFToken": str(self._session.cookies["csrftoken"])}
        url = self._address + path
        return self._session.post(url, form, headers=headers, allow_redirects=False, timeout=TIMEOUT_SECONDS)

    def sign_in(self) -> None:
        self.get("/admin/account/login/")
        assert self.post("/admin/account/login/", {"login": "ann", "password": PASSWORD}).status_code == 302

    def call(self, path: str, body: dict[str, str] | None = None) -> Any:
        headers = {"Authorization": f"Token {self._seeded['tokens']['crm']}"}
        method, url = "GET" if body is None else "POST", f"{self._address}/api/v1/exports/{path}"
        response = requests.request(method, url, json=body, headers=headers, timeout=TIMEOUT_SECONDS)
        assert response.ok, response.text
        return response.json()

    def create(self, **fields: str) -> str:
        return str(self.call("", {"destination_id": self._seeded["destinations"]["partner"], **fields})["id"])

    def wait_for_file(self, service: Process, export: str) -> str:
        wait_for(service, lambda: self.call(f"{export}/")["status"] == "Completed")
        return str(self.call(f"{export}/")["expected_file_name"])


def count_publications(stack: Stack, partner: PartnerAccount) -> Counter[str]:
    events = [json.loads(line) for line in stack.partner.journal.read_text().splitlines()]
    paths = [Path(event["path"]) for event in events if event["operation"] in ("renamed", "replaced")]
    return Counter(path.name for path in paths if path.parent == partner.directory and path.suffix == ".csv")
