"""Builds the wheel and the sdist, and installs the wheel without a package index."""

import subprocess
import sys
import sysconfig
import venv
from pathlib import Path

from exports.support.program import BASE_DIR

TIMEOUT_SECONDS = 120


def build(target: str, directory: Path, source: Path = BASE_DIR) -> Path:
    """Build the `wheel` or the `sdist` into an empty directory, and return it."""
    command = [sys.executable, "-m", "hatchling", "build", "--target", target, "--directory", directory]
    subprocess.run(command, cwd=source, check=True, timeout=TIMEOUT_SECONDS)
    (file,) = directory.iterdir()
    return file


class Installed:
    """A new virtual environment with the wheel. It borrows the dependencies of the tests, but cannot see the clone."""

    def __init__(self, wheel: Path, directory: Path) -> None:
        venv.create(directory, symlinks=True)
        self.python = directory / "bin/python"
        self.script = directory / "bin/contact-exports"
        (self.site_packages,) = directory.glob("lib/*/site-packages")
        (self.site_packages / "dependencies.pth").write_text(sysconfig.get_path("purelib"))
        install = ["install", "--no-index", "--no-deps", "--no-compile", "--ignore-installed", wheel]
        subprocess.run([self.python, "-m", "pip", *install], cwd=directory, check=True, timeout=TIMEOUT_SECONDS)

    def run(self, directory: Path, *arguments: str, **environment: str) -> subprocess.CompletedProcess[str]:
        """Run `contact-exports` in a working directory, with only the given environment variables."""
        command = [self.python, self.script, *arguments]
        return subprocess.run(
            command,
            cwd=directory,
            env=environment,
            capture_output=True,
            text=True,
            check=False,
            timeout=TIMEOUT_SECONDS,
        )

    def list_files(self) -> set[Path]:
        return {path for path in self.site_packages.rglob("*") if "__pycache__" not in path.parts}


def write_decoys(directory: Path) -> None:
    """Fill a working directory with modules that would break any process that imported them."""
    for name in (
        "config/__init__",
        "exports/__init__",
        "reconciliation",
        "celery",
        "csv",
        "multiprocessing",
        "allauth",
    ):
        file = directory / f"{name}.py"
        file.parent.mkdir(exist_ok=True)
        file.write_text("raise SystemExit(f'{__file__} was imported')")
