"""A command that scripts run often loads only what it needs."""

import subprocess
import sys
from pathlib import Path

import pytest

from config.cli import SCRIPTED_COMMANDS
from config.dev.stack import Stack
from exports.support.program import BASE_DIR
from tests.support.constants import ALIASES
from tests.support.processes import worker_environment

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

PRINT_MODULES = """
import gc, sys
from config.cli import SCRIPTED_COMMANDS, load_application
for command in SCRIPTED_COMMANDS:
    load_application(command)
assert gc.isenabled()
print(*sys.modules)
"""


def test_scripted_commands_load_neither_the_console_nor_the_api(stack: Stack, spool: Path) -> None:
    environment = worker_environment(stack.broker.url(), spool, "api")
    command = [sys.executable, "-c", PRINT_MODULES]
    done = subprocess.run(
        command, env=environment, cwd=BASE_DIR, capture_output=True, text=True, check=True, timeout=60
    )

    modules = set(done.stdout.split())
    assert {f"exports.management.commands.{name}" for name in SCRIPTED_COMMANDS} <= modules
    assert modules.isdisjoint({"exports.admin.base.views", "rest_framework.serializers", "paramiko", "botocore"})
