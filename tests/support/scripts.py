"""Runs the export commands as a script does: each in a process of its own."""

import io
import subprocess
import sys
from contextlib import contextmanager

from django.core.management import CommandError, call_command

from exports.support.program import BASE_DIR
from tests.support.factories import UserFactory
from tests.support.installation import run_python
from tests.support.processes import Process, worker_environment
from tests.support.roles import run_as


class Script:
    """Acts for the operator `nightly` of a partner's tenant."""

    def __init__(self, destination, stack, spool, role="Export operators"):
        self.destination = destination
        self.user = UserFactory.create(username="nightly", tenants=[destination.tenant], role=role)
        self.environment = worker_environment(stack.broker.url(), spool, "api")
        self._log = spool / "script.log"

    def arguments(self, command, *arguments):
        user = [] if command == "list_exports" else ["--user=nightly"]
        partner = [self.destination.name] if command == "start_export" else []
        return [command, *partner, f"--tenant={self.destination.tenant.slug}", *user, *map(str, arguments)]

    def run(self, command, *arguments) -> subprocess.CompletedProcess[str]:
        done = run_python(self.environment, "manage.py", *self.arguments(command, *arguments))
        assert "Traceback" not in done.stderr, done.stderr
        return done

    @contextmanager
    def waiting(self, *arguments):
        """Run `start_export --wait` in the background, and yield its process once the export exists."""
        self._log.unlink(missing_ok=True)
        command = [sys.executable, str(BASE_DIR / "manage.py"), *self.arguments("start_export", "--wait", *arguments)]
        process = Process(command, self.environment, self._log)
        try:
            process.wait_for("tarted export")
            yield process
        finally:
            process.kill()

    def call(self, command, *arguments) -> subprocess.CompletedProcess[str]:
        """Like `run()`, but quickly, in this process."""
        output, errors = io.StringIO(), io.StringIO()
        status = 0
        try:
            run_as("api", call_command, *self.arguments(command, *arguments), stdout=output, stderr=errors)
        except CommandError as error:
            status = error.returncode
            errors.write(str(error))
        except SystemExit as error:
            status = error.code
        return subprocess.CompletedProcess(command, status, output.getvalue(), errors.getvalue())
