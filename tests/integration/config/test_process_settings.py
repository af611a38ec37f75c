"""Each process under `serve` receives every setting that its code reads, and no other secret.

Other tests set a value inside their own process, so they cannot notice that it never arrives in an installation.
"""

import fnmatch
import json
import re
import sys
from pathlib import Path

import pytest
from django.conf import settings

from config.env import URL_VARIABLE, VARIABLES
from config.processes import PROCESSES, SECRETS, build_environment
from exports.support.credentials import new_key
from tests.support.installation import run_service, wait_for
from tests.support.reachability import find_reachable, read_definitions

READ_THROUGH = {
    "AWS_SECRET_ACCESS_KEY": ["exports.transports.s3.credentials.assume_role"],
    "CREDENTIAL_KEYS": ["credential_keys"],
    "EXPORT_METRICS_TOKEN": ["metrics_token"],
    "EXPORT_OUTBOUND_PROXY": ["outbound_proxy"],
    "MAIL_URL": ["HAS_MAIL_SERVER", "django.core.mail.*"],
    "OIDC_CLIENT_SECRET": ["allauth.socialaccount.*"],
    "PGP_SIGNING_KEY": ["signing_key"],
    "SECRET_KEY": ["SECRET_KEY", "django.core.signing*"],
}
"""The attributes and functions through which code reads each secret."""

ENTRY_POINTS = {
    "worker": ["exports.tasks.*"],
    "maintenance": ["exports.tasks.sweep", "reconciliation.tasks.recover"],
    "dispatcher": ["exports.management.commands.dispatch_outbox.*"],
    "partners": ["reconciliation.tasks.poll_*"],
    "bulk": ["reconciliation.bulk_reconciliation.*"],
    "imports": [],
    "retention": ["exports.management.commands.remove_expired.*"],
    "beat": ["config.celery.BoundedScheduler.*"],
    "web": ["*.admin.*", "exports.api.*", "exports.middleware.*", "config.urls.*"],
}
"""Where each process enters the application, besides the background jobs of its queue."""

WITHHELD = {
    # A sync signs with an access key, never with a role.
    "imports": {"AWS_SECRET_ACCESS_KEY"},
    # The console never connects to a bucket, and ignores what a policy says about the signing key.
    "web": {"AWS_SECRET_ACCESS_KEY", "PGP_SIGNING_KEY"},
}
"""The secrets whose readers a process seems to reach, although it does not need them."""

RECORDING_SETTINGS = """
import json, os, pathlib, signal, threading
file = pathlib.Path(__file__).with_name(str(os.getpid()))
file.write_text(json.dumps(dict(os.environ)))
file.rename(file.with_suffix(".json"))
signal.signal(signal.SIGTERM, signal.SIG_DFL)
threading.Event().wait(300)
"""
"""A settings module that records its process's environment, and then waits instead of starting the application."""


def find_needed_secrets(name: str) -> set[str]:
    process = PROCESSES[name]
    queues = re.findall(r"-Q (\w+)", process.arguments)
    jobs = [job.function for job in settings.BACKGROUND_JOBS if job.queue in queues and job.function]
    used: set[str] = set()
    # A model's methods can be called on a related object, without naming its class.
    for path in find_reachable([*ENTRY_POINTS[name], *jobs, "exports.models.[A-Z]*"]):
        definition = read_definitions()[path]
        used |= definition.attributes | definition.references

    needed = {URL_VARIABLE[role] for role in process.roles}
    if name != "retention":  # The only process that neither sends nor receives messages.
        needed.add("BROKER_URL")
    for secret, patterns in READ_THROUGH.items():
        if any(fnmatch.filter(used, pattern) for pattern in patterns):
            needed.add(secret)
    return needed - WITHHELD.get(name, set())


@pytest.mark.parametrize("name", PROCESSES)
def test_process_is_given_the_secrets_that_its_code_reads_and_all_other_settings(name: str) -> None:
    variables = dict.fromkeys([*VARIABLES, *READ_THROUGH, "PGPASSWORD", "POSTGRES_PASSWORD"], "1")

    given = build_environment(name, variables).keys()

    assert given == (VARIABLES.keys() - SECRETS) | find_needed_secrets(name)


def test_every_setting_that_is_named_like_a_secret_is_treated_as_one() -> None:
    suspects = {name for name in VARIABLES if re.search(r"SECRET|PASSWORD|TOKEN|_KEY|_URL", name)}

    assert suspects - SECRETS == {"PUBLIC_URL", "OIDC_URL", "BACKUP_PGP_KEY", "DATABASE_UNHASHED_PASSWORDS"}


@pytest.mark.soak
@pytest.mark.processes
def test_settings_arrive_in_each_process_under_serve_even_without_time_zone_files(tmp_path: Path) -> None:
    (tmp_path / "recording.py").write_text(RECORDING_SETTINGS)
    secrets = dict.fromkeys(READ_THROUGH, "secret") | {
        "BROKER_URL": "redis://127.0.0.1:1/0",
        "CREDENTIAL_KEYS": new_key(),
        "DATABASE_URL": "postgresql://admin:secret@127.0.0.1:1/exports",
        "EXPORT_OUTBOUND_PROXY": "http://127.0.0.1:1",
        "MAIL_URL": "smtp://127.0.0.1:1",
        "MASTER_SECRET": "m" * 32,
        "PGPASSWORD": "secret",
    }
    shared = {"DJANGO_SETTINGS_MODULE": "recording", "PYTHONPATH": str(tmp_path), "PYTHONTZPATH": ""}
    shared |= {"EXPORT_SYNC_ALLOWED_NETWORKS": "10.0.0.0/8", "WEB_BIND": "127.0.0.1:0"}
    # Each process gets the next port, which tells them apart.
    variables = secrets | shared | {"EXPORT_METRICS_PORT": "1"}

    with run_service([sys.executable, "manage.py", "serve"], variables, tmp_path / "log") as service:
        wait_for(service, lambda: len(list(tmp_path.glob("*.json"))) == len(PROCESSES))

    environments = [json.loads(file.read_text()) for file in tmp_path.glob("*.json")]
    environments.sort(key=lambda environment: int(environment["EXPORT_METRICS_PORT"]))
    for name, environment in zip(PROCESSES, environments, strict=True):
        assert environment.keys() & {*SECRETS, *secrets} == find_needed_secrets(name), name
        assert environment.items() >= shared.items()
