"""A command that scripts run often, or a background process, loads only what it needs."""

import subprocess
import sys
from pathlib import Path

import pytest

from config.cli import SCRIPTED_COMMANDS
from config.dev.stack import Stack
from exports.support.program import BASE_DIR
from tests.support.constants import ALIASES
from tests.support.installation import run_python
from tests.support.processes import worker_environment

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

PRINT_MODULES = """
import gc, sys
from config.cli import load_application
for command in sys.argv[1:]:
    load_application(command)
assert gc.isenabled()
print(*sys.modules)
"""
USERS_OF_THE_API = {"start_export", "list_exports", "cancel_export"}


@pytest.mark.parametrize(
    ("commands", "unneeded"),
    [
        (SCRIPTED_COMMANDS - USERS_OF_THE_API, {"rest_framework.serializers", "requests"}),
        (USERS_OF_THE_API, {"exports.api.urls"}),
    ],
)
def test_scripted_commands_load_none_of_the_console(stack: Stack, spool: Path, commands, unneeded) -> None:
    environment = worker_environment(stack.broker.url(), spool, "api")
    command = [sys.executable, "-c", PRINT_MODULES, *commands]
    done = subprocess.run(
        command, env=environment, cwd=BASE_DIR, capture_output=True, text=True, check=True, timeout=60
    )

    modules = set(done.stdout.split())
    assert {f"exports.management.commands.{name}" for name in commands} <= modules
    assert modules.isdisjoint({*unneeded, "paramiko", "botocore", "h11"})
    assert not [name for name in modules if name.startswith(("exports.admin.", "reconciliation.admin."))]


PRINT_WORKER_MODULES = """
import sys
import django
from config import celery
django.setup()
celery._load_tasks(sys.argv[1:])
celery.serve_counters()
print(*sys.modules)
"""


@pytest.mark.parametrize(("role", "queue"), [("api", "bulk"), ("api", "imports"), ("worker", "exports")])
def test_idle_worker_loads_neither_the_console_nor_the_code_of_imports(stack, spool, role, queue) -> None:
    done = run_python(worker_environment(stack.broker.url(), spool, role), "-c", PRINT_WORKER_MODULES, queue)

    modules = set(done.stdout.split())
    assert "exports.operations.prometheus" in modules, done.stderr
    assert modules.isdisjoint({"exports.admin.base.views", "exports.imports.runner", "xlsxwriter"})
