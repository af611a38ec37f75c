"""What a Django developer types first either works, or fails in a few lines that name the next step."""

import os
import shlex
import sys
from pathlib import Path

import pytest
from psycopg.conninfo import conninfo_to_dict, make_conninfo

from config.embedded.directory import find_free_port, is_listening
from tests.support.installation import run_python, run_service, wait_for
from tests.support.processes import worker_environment

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.processes]

MAX_LINES = 5
OTHER_SECRET = "5f" * 32
NO_DATABASE = "No database is configured"
REFUSED = "Connection refused"
BOTH_REMEDIES = ("password authentication failed", "`manage.py setup`", "own MASTER_SECRET")
WITH_ONLY_BASE = "-c 'import sys; from config import cli; sys.modules.update(asyncssh=None); cli.main()'"
WITHOUT_MOTO = "-c 'import sys; from config import cli; sys.modules.update(moto=None); cli.main()'"
TIME_OUT = "import django.db; django.db.connection.cursor().execute('SET statement_timeout = 1; SELECT pg_sleep(9)')"


@pytest.fixture
def environments(admin_url: str, tmp_path: Path) -> dict[str, dict[str, str]]:
    nothing = {"RUN_DIR": str(tmp_path)}
    no_secret = {"DATABASE_URL": admin_url, "BROKER_URL": os.environ["BROKER_URL"], "PUBLIC_URL": "http://localhost"}
    # Before `setup`, the server gives the same answer, because it does not reveal which roles exist.
    other_secret = no_secret | {"MASTER_SECRET": OTHER_SECRET}
    return {
        "nothing": nothing,
        "no secret": no_secret,
        "other secret": other_secret,
        "outage": other_secret | {"DATABASE_URL": make_conninfo(admin_url, port=find_free_port())},
        "working": worker_environment(os.environ["BROKER_URL"], tmp_path) | {"EXPORT_ROLE": "api"},
    }


@pytest.mark.soak_except(
    "*phrases0", "*phrases5", "*phrases10", "*phrases12", "working-typed14-1-phrases14", "*phrases15"
)
@pytest.mark.parametrize(
    ("state", "typed", "status", "phrases"),
    [
        ("nothing", "manage.py test", 1, ["`make test`"]),
        ("nothing", "-S manage.py audit_exports", 4, [".venv/bin/activate", "`make install`"]),
        ("nothing", f"{WITH_ONLY_BASE} demo", 1, ["requirements/dev.txt"]),
        ("nothing", f"{WITHOUT_MOTO} demo", 1, ["requirements/dev.txt"]),
        ("nothing", "manage.py migrate", 3, [NO_DATABASE]),
        ("nothing", "manage.py showmigrations", 3, [NO_DATABASE]),
        ("nothing", "manage.py dbshell", 3, [NO_DATABASE]),
        ("nothing", "manage.py makemigrations --check --skip-checks", 0, ["No changes detected"]),
        ("other secret", "manage.py migrate", 1, BOTH_REMEDIES),
        ("other secret", "manage.py createsuperuser", 1, BOTH_REMEDIES),
        ("other secret", "manage.py audit_exports", 4, BOTH_REMEDIES),
        ("outage", "manage.py audit_exports", 4, [REFUSED]),
        ("outage", "manage.py remove_expired --once", 1, [REFUSED]),  # On 3, `serve` would stop everything.
        ("outage", "manage.py runserver", 1, [REFUSED]),
        ("working", f'manage.py shell --no-imports -c "{TIME_OUT}"', 1, ["(SQLSTATE 57014)\nCheck the database"]),
        ("no secret", "-m celery -A config worker", 3, ["requires MASTER_SECRET"]),
    ],
)
def test_command_ends_in_a_few_lines(
    environments: dict[str, dict[str, str]], state: str, typed: str, status: int, phrases: list[str]
) -> None:
    password = str(conninfo_to_dict(environments["no secret"]["DATABASE_URL"])["password"])

    result = run_python(environments[state], *shlex.split(typed))

    output = result.stdout + result.stderr
    assert result.returncode == status, output
    assert len(output.splitlines()) <= MAX_LINES, output
    assert [phrase for phrase in phrases if phrase not in output] == [], output
    assert ("manage.py setup" in output) is (state in {"other secret", "outage"})
    assert password not in output
    assert OTHER_SECRET not in output


def test_traceback_option_shows_everything_and_keeps_the_status(environments: dict[str, dict[str, str]]) -> None:
    result = run_python(environments["outage"], "manage.py", "audit_exports", "--traceback")

    assert result.returncode == 4
    assert "Traceback" in result.stderr


def test_command_prints_any_text_whatever_the_locale_is(environments):
    ascii_locale = {"LC_ALL": "C", "PYTHONUTF8": "0", "PYTHONCOERCECLOCALE": "0"}
    command = ("manage.py", "shell", "--no-imports", "-c", r"print('K\xf6ln', 'K\udcc3\udcb6ln')")  # a path's bytes

    result = run_python(environments["working"] | ascii_locale, *command)

    assert (result.returncode, result.stdout) == (0, "Köln Köln\n"), result.stderr


@pytest.mark.soak
def test_runserver_says_once_what_it_does_not_run(environments: dict[str, dict[str, str]], tmp_path: Path) -> None:
    port = find_free_port()
    command = [sys.executable, "manage.py", "runserver", str(port)]

    with run_service(command, environments["working"], tmp_path / "log") as server:
        wait_for(server, lambda: is_listening(port))

    for phrase in ("only the console and the API", "`manage.py serve`", "`manage.py demo --reload`"):
        assert server.read_output().count(phrase) == 1
