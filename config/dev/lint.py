"""Runs all static checks for `make lint`, and prints the output of those that fail. No server is needed."""

import os
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from config.dev.stack import make_environment
from exports.support.program import BASE_DIR

TEMPLATE_DIRECTORIES = ("templates", "config/dev/demo/templates")
CHECKS = (
    ("-m", "mypy"),  # first, because it takes as long as all others together
    ("-m", "ruff", "format", "--check", "."),
    ("-m", "ruff", "check", "."),
    ("-m", "djlint", "--lint", *TEMPLATE_DIRECTORIES),
    ("-m", "config.dev.template_rules", *TEMPLATE_DIRECTORIES),
    ("-c", "from importlinter.cli import lint_imports_command as main; main()"),
    ("manage.py", "makemigrations", "--check", "--dry-run", "--skip-checks"),
    ("-m", "config.dev.system_checks"),
)


def run_check(check: tuple[str, ...]) -> bool:
    started_at = time.monotonic()
    environment = os.environ | make_environment("config.settings.base", ALLOWED_HOSTS="exports.example")
    done = subprocess.run(
        [sys.executable, *check], cwd=BASE_DIR, env=environment, capture_output=True, text=True, check=False
    )
    result = "ok" if done.returncode == 0 else f"FAILED\n{done.stdout}{done.stderr}"
    print(f"{' '.join(check[1:])}: {result} ({time.monotonic() - started_at:.1f} s)", flush=True)  # noqa: T201 - the command's output
    return done.returncode == 0


def main() -> None:
    """Run the static checks, two at a time. Exit with status 1 if any check fails."""
    with ThreadPoolExecutor(2) as pool:
        results = list(pool.map(run_check, CHECKS))
    if not all(results):
        sys.exit(1)


if __name__ == "__main__":
    main()
