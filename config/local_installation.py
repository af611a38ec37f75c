"""Finds the local installation created by `make run` or `make demo`.

Management commands can then run without configuration.
"""

import os
import re
import shlex
import sys
from collections.abc import Mapping
from pathlib import Path

from django.core.exceptions import ImproperlyConfigured

from config.env import BASE_DIR

DIRECTORIES = {"RUN_DIR": "run-data", "DEMO_DIR": "demo-data"}
"""The default data directories, keyed by environment variable.

`RUN_DIR` takes precedence over `DEMO_DIR` if both are set.
"""
SETTINGS_FILE = "settings.env"
"""The name of the file in which `make run` stores its settings.

A directory that contains this file holds real data. That data must never be deleted or mixed with
sample data.
"""

# shlex would also take a `#` inside a word for a comment, which a shell does not.
_QUOTED_OR_COMMENT = re.compile(
    r"""(?P<quoted>'[^']*'|"(?:\\.|[^"\\])*"|\\.)|^[ \t]*#[^\n]*""", re.MULTILINE | re.DOTALL
)


def parse_env_file(text: str) -> dict[str, str]:
    """Parse `NAME=value` lines with shell quoting, or raise ValueError. Lines that start with `#` are comments."""
    return dict(word.split("=", 1) for word in shlex.split(_QUOTED_OR_COMMENT.sub(r"\g<quoted>", text)))


def read_env_file(path: Path) -> dict[str, str]:
    try:
        return parse_env_file(path.read_text(encoding="utf-8"))
    except ValueError:
        raise ImproperlyConfigured(f"{path} must contain NAME=value lines. Quote values that contain spaces.") from None


def format_env_file(variables: Mapping[str, str]) -> str:
    """Return `NAME=value` lines that a POSIX shell can source."""
    return "".join(f"{name}={shlex.quote(value)}\n" for name, value in sorted(variables.items()))


def load_defaults(variables: Mapping[str, str]) -> None:
    """Set default values for environment variables.

    A variable keeps its current value if it is already set, either directly or as `<NAME>_FILE`.
    """
    for name, value in variables.items():
        setting = name.removesuffix("_FILE")
        if not os.environ.get(setting) and not os.environ.get(f"{setting}_FILE"):
            os.environ[name] = value


def _names_database(variables: Mapping[str, str]) -> bool:
    return any(value and name.removesuffix("_FILE").endswith("DATABASE_URL") for name, value in variables.items())


def find_embedded_installation() -> Path | None:
    """Return the directory of `make run`, which need not exist, or None if the database is external.

    If the directory's own settings name the external database, they are loaded.
    """
    if _names_database(os.environ):
        return None
    directory = Path(os.environ.get("RUN_DIR") or BASE_DIR / DIRECTORIES["RUN_DIR"])
    file = directory / SETTINGS_FILE
    if file.exists() and _names_database(settings := read_env_file(file)):
        load_defaults(settings)
        return None
    return directory


def use_local_installation() -> None:
    """Load the settings of a local installation, unless the environment already configures a database.

    There can be two local installations: the main one (created by `make run`) and the demo. If both exist,
    the main one is used, even when it is not running. This way, a user does not accidentally import real
    data into the demo.
    """
    if _names_database(os.environ):
        return
    chosen = [Path(os.environ[name]) for name in DIRECTORIES if os.environ.get(name)]
    for directory in chosen or [BASE_DIR / name for name in DIRECTORIES.values()]:
        if (directory / "env").exists():
            load_defaults(read_env_file(directory / "env"))
            state = "" if any(directory.glob("processes/*.json")) else ", which is not running"
            sys.stderr.write(f"Using the installation in {directory}{state}.\n")
        if directory.exists():
            return
