"""Programs that the product is measured against, and measuring processes of our own."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from urllib.parse import urlsplit

from config.dev.postgres import find_postgres_programs
from config.dev.processes import PROJECT
from tests.bench.bench import Bench
from tests.support.sftp.servers import skip


def find_postgres_client(name: str) -> str:
    """Return psql or pgbench: of the server's own release where the wheel has it; skips the part without one."""
    places = (str(find_postgres_programs()), os.environ.get("PATH", os.defpath), "/usr/lib/postgresql/15/bin")
    return shutil.which(name, path=os.pathsep.join(places)) or skip(f"{name} is not installed")


def get_login(url: str) -> dict[str, str]:
    """Return the variables by which PostgreSQL's clients find a database."""
    parts = urlsplit(url)
    return {
        "PGHOST": parts.hostname or "",
        "PGPORT": str(parts.port),
        "PGUSER": parts.username or "",
        "PGPASSWORD": parts.password or "",
        "PGDATABASE": parts.path.lstrip("/"),
    }


def run(command: list[str], *, text: str | None = None, **variables: str) -> str:
    """Run to its end and return what it printed; `text` is its input."""
    environment = {"PATH": os.defpath, "LC_ALL": "C", **variables}
    done = subprocess.run(
        command, env=environment, input=text, capture_output=True, text=True, check=False, timeout=600
    )
    if done.returncode != 0:
        raise RuntimeError(f"{command[0]} ended with {done.returncode}: {done.stderr[-1000:]}")
    return done.stdout


@dataclass(frozen=True, slots=True)
class Child:
    """A measuring process, which answers a line with a line."""

    process: subprocess.Popen[str]

    def tell(self, words: str) -> None:
        """Send it a line."""
        assert self.process.stdin is not None
        self.process.stdin.write(f"{words}\n")
        self.process.stdin.flush()

    def hear(self) -> str:
        """Return its next line; its end, by a failure of its own, is an error."""
        assert self.process.stdout is not None
        line = self.process.stdout.readline()
        if not line:
            raise RuntimeError(f"a measuring process ended with {self.process.wait()}")
        return line.strip()

    def ask(self, words: str) -> str:
        """Send a line and return the answer."""
        self.tell(words)
        return self.hear()


@contextmanager
def run_child(bench: Bench, function: str, *arguments: str, **variables: str) -> Iterator[Child]:
    """Run a function of these benchmarks in a process of its own until the block ends."""
    process = subprocess.Popen(
        [sys.executable, "-m", "tests.bench.child", f"tests.bench.{function}", *arguments],
        cwd=PROJECT,
        env={"PATH": os.defpath, **bench.values, **variables},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
        start_new_session=True,
    )
    try:
        yield Child(process)
    finally:
        process.kill()
        process.communicate()
