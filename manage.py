#!/usr/bin/env python
"""Django's command-line utility. Runs each command under the database role that it needs."""

import atexit
import gc
import os
import sys
from types import TracebackType

import django
from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.core.management import call_command, execute_from_command_line

from config.env import read_environment
from config.local_installation import use_local_installation
from config.management.commands import version
from config.processes import EXIT_MISCONFIGURED

ROLE_OF_COMMAND = {
    "setup": "owner",
    "provision_roles": "owner",
    "migrate": "owner",
    "makemigrations": "owner",
    "showmigrations": "owner",
    "sqlmigrate": "owner",
    "reencrypt_credentials": "owner",
    "sweep": "worker",
    "recover": "worker",
    "clean_up": "worker",
    "dispatch_outbox": "dispatcher",
    "poll_partners": "acknowledger",
    "audit_exports": "auditor",
    "remove_expired": "retention",
}
"""Maps each management command to the database role that it uses. The default role is `api`."""

LAUNCHERS = {"devstack", "demo", "run", "serve", "backup", "restore"}
"""Commands that only start other processes, and therefore do not load the application."""

CHECKED_COMMANDS = {
    "runserver",
    "import_contacts",
    "import_list",
    "import_objections",
    "export_partner",
    "apply_partner",
    "setup_link",
    "createsuperuser",
    "changepassword",
    *(command for command, role in ROLE_OF_COMMAND.items() if role != "owner"),
}


def load_application(command: str) -> None:
    """Prepare the application to run a management command.

    If no database is configured in the environment, load the settings saved by `make run` or `make demo`.
    Choose the settings module and the database role. Then run the command's startup checks, if any.
    """
    from config import startup  # noqa: PLC0415 - launchers do not need the memory

    use_local_installation()
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "config.settings.base")
    os.environ.setdefault("EXPORT_ROLE", ROLE_OF_COMMAND.get(command, "api"))
    read_environment()  # Django would hide invalid settings behind "Unknown command".
    if command in CHECKED_COMMANDS and not {"-h", "--help"} & set(sys.argv):
        django.setup()
        startup.check("web" if command == "runserver" else command)


def report_uncaught(kind: type[BaseException], error: BaseException, traceback: TracebackType | None) -> None:
    """Report Ctrl-C in one line, with any notes that the interrupted code has added.

    Unlike an `except` clause, this hook lets Python exit by the signal, which also stops a calling shell script.
    """
    if isinstance(error, KeyboardInterrupt):
        sys.stderr.write(" ".join(["Interrupted.", *getattr(error, "__notes__", [])]) + "\n")
    else:
        sys.__excepthook__(kind, error, traceback)


def main() -> None:
    """Run the command. Configuration errors and Ctrl-C are reported without a traceback."""
    sys.excepthook = report_uncaught
    atexit.register(gc.freeze)  # Skips the final garbage collection, which takes longer than most commands.
    command = sys.argv[1] if len(sys.argv) > 1 else "help"
    try:
        if command in {"version", "--version"}:  # Django would print its own.
            call_command(version.Command())
            return
        if command in LAUNCHERS:
            settings.configure(INSTALLED_APPS=["config"])
        else:
            load_application(command)
        execute_from_command_line(sys.argv)
    except ImproperlyConfigured as error:
        sys.stderr.write(f"{error}\nSee docs/guides/install.md for how to start and configure an installation.\n")
        sys.exit(EXIT_MISCONFIGURED)


if __name__ == "__main__":
    main()
