"""The `contact-exports` command, or `manage.py` in a clone. Runs each command under the database role that it needs."""

import atexit
import gc
import io
import os
import sys
from traceback import print_exc
from types import TracebackType
from typing import NoReturn

from config.command_list import format_help
from exports.support.program import IS_CLONE, PROGRAM, advise_on_packages, locate_page

# Launchers do not need the memory.
lazy from config import startup
lazy from exports.support.server_errors import describe_server_error

EXIT_FAILED = 4 if sys.argv[1:2] == ["audit_exports"] else 1
"""The exit status after an error. For `audit_exports`, status 1 means that it has found a violation."""


def fail(message: str, status: int = EXIT_FAILED) -> NoReturn:
    """Exit with a message in place of the current exception's traceback, or below it with `--traceback`."""
    if "--traceback" in sys.argv:
        print_exc()
    sys.stderr.write(f"{message}\n")
    sys.exit(status)


try:
    import django
    import psycopg
    from django.conf import settings
    from django.core.exceptions import ImproperlyConfigured
    from django.core.management import call_command, execute_from_command_line, load_command_class
    from django.db import OperationalError, connection

    from config.env import read_environment
    from config.local_installation import use_local_installation
    from config.management.commands import version
    from config.processes import EXIT_MISCONFIGURED
except ModuleNotFoundError as error:
    remedy = "Install the application again, with its dependencies."
    if IS_CLONE:
        remedy = "Activate the virtual environment with `. .venv/bin/activate`. If there is none, run `make install`."
    fail(f"{error} in {sys.executable}.\n{remedy}")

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

LAUNCHERS = {"devstack", "demo", "run", "serve", "backup", "restore", "update_servers", "locate"}
"""Commands that do not load the application. Most only start other processes."""

SCRIPTED_COMMANDS = {
    "import_contacts",
    "import_list",
    "import_objections",
    "export_partner",
    "apply_partner",
    "set_next_number",
    "start_export",
    "cancel_export",
    "list_exports",
    "export_recipients",
}
"""Commands that scripts run often. They have the console's database role, but need none of its pages."""

CHECKED_COMMANDS = {
    "runserver",
    "setup_link",
    "createsuperuser",
    "changepassword",
    *(command for command, role in ROLE_OF_COMMAND.items() if role != "owner"),
}
"""The other commands that run the startup checks."""

OTHER_DATABASE_COMMANDS = {
    "migrate",
    "showmigrations",
    "sqlmigrate",
    "dbshell",
    "dumpdata",
    "loaddata",
    "flush",
    "inspectdb",
    "clearsessions",
    "reencrypt_credentials",
    "seed_demo",
}
"""Commands that need a database, but skip the startup checks, which refuse the table owner and an outdated schema."""


def load_application(command: str) -> None:
    """Prepare the application to run a management command.

    If no database is configured in the environment, load the settings saved by `make run` or `make demo`.
    Choose the settings module and the database role. Then run the command's startup checks, if any.
    """
    use_local_installation()
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "config.settings.base")
    os.environ.setdefault("EXPORT_ROLE", ROLE_OF_COMMAND.get(command, "api"))
    read_environment()  # Django would hide invalid settings behind "Unknown command".
    if {"-h", "--help"} & set(sys.argv):
        return

    if command in SCRIPTED_COMMANDS:
        gc.disable()  # Loading leaves little garbage, and looking for it takes a tenth of a small command's time.
        startup.omit_console()
        django.setup()
        load_command_class("exports", command)
        startup.freeze_gc(runs_imports=True)
        gc.enable()
        startup.check(command)
    elif command in CHECKED_COMMANDS:
        django.setup()
        startup.check("web" if command == "runserver" else command)
    elif command in OTHER_DATABASE_COMMANDS:
        startup.require_database(command)

    if command == "runserver" and "RUN_MAIN" not in os.environ:  # Django's reloader sets it for its child processes.
        connection.ensure_connection()  # Otherwise it would fail in a thread, and the command would hang.
        connection.close()
        sys.stderr.write(
            "runserver serves only the console and the API. Exports stay queued unless the other processes run too.\n"
            f"Start them all with `{PROGRAM} serve`, or use `{PROGRAM} demo --reload` for a console that reloads.\n"
        )


def explain_database_error(error: OperationalError | psycopg.OperationalError) -> str:
    """Return the server's reason, without passwords or contacts, and what to do."""
    reason = describe_server_error(error)["detail"]
    cause = error.__cause__ or error
    if isinstance(cause, psycopg.Error) and cause.pgconn:  # The connection or the login was refused.
        return (
            f"Cannot connect to the database: {reason}\n"
            f"If PostgreSQL is down, start it. If the database is new, run `{PROGRAM} setup` to create its roles.\n"
            "If an existing one refuses the password, use the installation's own MASTER_SECRET."
        )
    return f"Database error: {reason}\nCheck the database server and its address, and run the command again."


def report_uncaught(kind: type[BaseException], error: BaseException, traceback: TracebackType | None) -> None:
    """Report Ctrl-C in one line, with any notes that the interrupted code has added.

    Unlike an `except` clause, this hook lets Python exit by the signal, which also stops a calling shell script.
    """
    if isinstance(error, KeyboardInterrupt):
        sys.stderr.write(" ".join(["Interrupted.", *getattr(error, "__notes__", [])]) + "\n")
    else:
        sys.__excepthook__(kind, error, traceback)


def main() -> None:
    """Run the command. Invalid settings, missing packages, outages and Ctrl-C are reported without a traceback."""
    sys.excepthook = report_uncaught
    if isinstance(sys.stdout, io.TextIOWrapper):
        # A narrower locale, or a path that is not UTF-8, would fail the report of work that is done.
        sys.stdout.reconfigure(encoding="utf-8", errors="surrogateescape")
    atexit.register(gc.freeze)  # Skips the final garbage collection, which takes longer than most commands.
    command = sys.argv[1] if len(sys.argv) > 1 else "help"
    if command == "test":  # Django's runner would find no tests, and report success.
        sys.exit("The tests use pytest. In a clone, run `make test`, or `pytest` with requirements/dev.txt.")
    if sys.argv[1:] in ([], ["help"], ["--help"], ["-h"]):
        sys.stdout.write(format_help())
        return

    try:
        if command in {"version", "--version"}:  # Django would print its own.
            call_command(version.Command())
            return
        if command in LAUNCHERS:
            settings.configure(INSTALLED_APPS=["config"])
        else:
            load_application(command)
        execute_from_command_line([PROGRAM, *sys.argv[1:]])
    except ImproperlyConfigured as error:
        guide = locate_page("guides/install.md")
        fail(f"{error}\nSee {guide} for how to start and configure an installation.", EXIT_MISCONFIGURED)
    except ModuleNotFoundError as error:
        advice = f"If that is a dependency, {advise_on_packages()}."
        fail(f"{error} in {sys.executable}.\n{advice} `--traceback` shows what imports it.")
    except (OperationalError, psycopg.OperationalError) as error:
        fail(explain_database_error(error))  # Not with EXIT_MISCONFIGURED, on which `serve` stops every process.
    except Exception:  # noqa: BLE001 - as Python reports it, but with the command's own status
        print_exc()
        sys.exit(EXIT_FAILED)
