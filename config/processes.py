"""Defines the command, database role and secrets of each process.

`manage.py serve`, `make run`, `make demo` and the files in deploy/ all use these definitions.
"""

import fnmatch
import os
from collections.abc import Mapping
from dataclasses import dataclass

from django.core.exceptions import ImproperlyConfigured

from config.env import URL_VARIABLE, VARIABLES, read_environment, read_variable
from exports.conf import IMPORT_THREADS, RETENTION_EVERY_SECONDS
from exports.support.program import PYTHON

EXIT_MISCONFIGURED = 3
"""The exit status for an error that a restart cannot fix.

If a gunicorn worker exits with this status, gunicorn does not restart it.
"""
STARTUP_ERROR_PREFIX = "Cannot start "
"""The prefix of the error message that a process prints before exiting with `EXIT_MISCONFIGURED`."""


@dataclass(frozen=True)
class ProcessType:
    purpose: str
    arguments: str
    """A Python module and its arguments; `{bind}` stands for the web server's address."""
    roles: tuple[str, ...]
    """The database roles whose credentials the process receives. EXPORT_ROLE is set to the first role."""
    secrets: tuple[str, ...]
    """The secret environment variables that the process receives in addition to its database credentials."""
    every_seconds: float | None = None
    """If set, a process group starts the command with `--once` at this interval, which saves memory."""

    def get_arguments(self, bind: str) -> list[str]:
        return self.arguments.format(bind=bind).split()

    def get_command(self, bind: str) -> list[str]:
        return [*PYTHON, "-m", "config.launch", *self.get_arguments(bind)]


def _celery_worker(queue: str, threads: int, name: str = "") -> str:
    """Return the arguments of a Celery worker. By default, it is named after its queue."""
    if not name:
        name = queue
    unused = "--without-gossip --without-mingle --without-heartbeat"
    return f"celery -A config --quiet worker -Q {queue} -c {threads} -n {name}@%h {unused}"


AWS_VARIABLES = "AWS_*"
"""Stands for the variables from which botocore takes the installation's own identity, to assume a partner's role."""

_CONNECTION_SECRETS = ("BROKER_URL", "CREDENTIAL_KEYS", "EXPORT_OUTBOUND_PROXY")
_PARTNER_SECRETS = (*_CONNECTION_SECRETS, AWS_VARIABLES)

# A worker has more threads than its queue has jobs, so that no job waits for another.
PROCESSES = {
    "worker": ProcessType(
        "Builds and delivers files.",
        _celery_worker("exports", threads=4, name="worker"),
        roles=("worker",),
        secrets=(*_PARTNER_SECRETS, "PGP_SIGNING_KEY"),
    ),
    "maintenance": ProcessType(
        "Recovers exports, ends holds, and sends notifications, links and privacy notices.",
        _celery_worker("maintenance", threads=10),
        roles=("worker",),
        secrets=(*_PARTNER_SECRETS, "MAIL_URL", "PGP_SIGNING_KEY"),
    ),
    "dispatcher": ProcessType(
        "Publishes the outbox to the broker.",
        "config dispatch_outbox",
        roles=("dispatcher",),
        secrets=("BROKER_URL",),
    ),
    "partners": ProcessType(
        "Tests connections and polls partners for acknowledgments.",
        _celery_worker("acknowledgments", threads=32, name="partners"),
        roles=("acknowledger",),
        secrets=(*_PARTNER_SECRETS, "MAIL_URL"),
    ),
    "bulk": ProcessType(
        "Starts scheduled exports and runs bulk actions.",
        _celery_worker("bulk", threads=4),
        roles=("api", "reconciler"),
        secrets=("BROKER_URL",),
    ),
    "imports": ProcessType(
        "Runs imports and syncs, which can take minutes.",
        _celery_worker("imports", threads=IMPORT_THREADS),
        roles=("api",),
        secrets=_CONNECTION_SECRETS,
    ),
    "retention": ProcessType(
        "Deletes expired data once a day.",
        "config remove_expired",
        roles=("retention",),
        secrets=(),
        every_seconds=RETENTION_EVERY_SECONDS,
    ),
    "beat": ProcessType(
        "Queues recovery, the sweeper and the other background jobs at regular intervals.",
        "celery -A config --quiet beat",
        roles=(),
        secrets=("BROKER_URL",),
    ),
    "web": ProcessType(
        "Serves the console and the API.",
        "gunicorn config.asgi --bind {bind} --config python:config.gunicorn_settings",
        roles=("api", "reconciler"),
        secrets=(*_CONNECTION_SECRETS, "SECRET_KEY", "MAIL_URL", "OIDC_CLIENT_SECRET", "EXPORT_METRICS_TOKEN"),
    ),
}

SECRETS = frozenset({"DATABASE_URL", "ADMIN_DATABASE_URL", "MASTER_SECRET", *URL_VARIABLE.values()}).union(
    *(process.secrets for process in PROCESSES.values())
)

# An allowlist, because platforms copy the administrator's password into variables such as PGPASSWORD.
_SYSTEM_VARIABLES = frozenset(
    {"PATH", "HOME", "TMPDIR", "TZ", "LANG", "LD_LIBRARY_PATH", "DJANGO_SETTINGS_MODULE"}
    | {"HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "REQUESTS_CA_BUNDLE", "GUNICORN_CMD_ARGS", "WEB_CONCURRENCY"}
)
_SYSTEM_PREFIXES = ("LC_", "PYTHON", "SSL_CERT_", "PGSSL")


def resolve_variables() -> dict[str, str]:
    """Return the validated environment variables, including derived credentials.

    If `<NAME>_FILE` is set, the value of `<NAME>` is read from that file.
    """
    environment, export_settings = read_environment()
    variables = dict(os.environ)
    for name in VARIABLES:
        variables[name] = read_variable(name)
    for role, name in URL_VARIABLE.items():
        variables[name] = environment.get_role_url(role)
    variables["SECRET_KEY"] = environment.get_secret_key()
    variables["CREDENTIAL_KEYS"] = ",".join(export_settings.credential_keys)
    return variables


def select_settings(name: str, variables: Mapping[str, str]) -> dict[str, str]:
    """Return the settings for one process: all non-secret settings, plus the secrets that the process needs.

    Raises:
        ImproperlyConfigured: `variables` lacks the credentials of the process's database role.
    """
    process = PROCESSES[name]
    urls = [URL_VARIABLE[role] for role in process.roles]
    if urls and not variables.get(urls[0]):
        raise ImproperlyConfigured(f"The {name} process needs DATABASE_URL and MASTER_SECRET, or {urls[0]}.")

    allowed = VARIABLES.keys() - SECRETS
    allowed.update(urls, process.secrets)
    if AWS_VARIABLES in process.secrets:
        allowed.update(fnmatch.filter(variables, AWS_VARIABLES))

    selected = {key: value for key, value in variables.items() if value and key in allowed}
    if process.roles:
        selected["EXPORT_ROLE"] = process.roles[0]
    else:
        selected["EXPORT_ROLE"] = "worker"  # Under the default role, beat would load the console.
    return selected


def select_system_variables(variables: Mapping[str, str]) -> dict[str, str]:
    return {name: value for name, value in variables.items() if _is_system_variable(name)}


def is_passed_on(name: str) -> bool:
    """Return whether a variable reaches a process although it is not one of the application's settings."""
    return _is_system_variable(name) or fnmatch.fnmatch(name, AWS_VARIABLES)


def _is_system_variable(name: str) -> bool:
    return name.upper() in _SYSTEM_VARIABLES or name.startswith(_SYSTEM_PREFIXES)


def build_environment(name: str, variables: Mapping[str, str]) -> dict[str, str]:
    """Return all environment variables for the process called `name`.

    `variables` is the result of `resolve_variables()`.
    """
    environment = select_settings(name, variables)
    if first_port := int(environment.get("EXPORT_METRICS_PORT", 0)):
        # The processes share a machine, so each needs a port of its own.
        environment["EXPORT_METRICS_PORT"] = str(first_port + list(PROCESSES).index(name))
    return environment | select_system_variables(variables)
