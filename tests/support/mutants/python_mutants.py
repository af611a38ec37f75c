"""Runs tests in a new process, in which one module is replaced by a mutated copy."""

import importlib.util
import subprocess
import sys
from importlib.machinery import ModuleSpec
from pathlib import Path

import pytest


def assert_detected(module: str, source: str, directory: Path, *arguments: str) -> None:
    """Assert that pytest, run with `arguments`, has a failing test if `module` has the given source."""
    mutant = directory / "mutant.py"
    mutant.write_text(source, encoding="utf-8")
    every_case = ("-m", "not soak or soak_except")
    command = [sys.executable, "-m", __name__, module, str(mutant), "-qx", *every_case, *arguments]
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=300)
    assert done.returncode == pytest.ExitCode.TESTS_FAILED, f"No test detects the mutant:\n{done.stdout}"


class _MutantFinder:
    def __init__(self, module: str, path: str) -> None:
        self._module = module
        self._path = path

    def find_spec(self, name: str, *_: object, **__: object) -> ModuleSpec | None:
        return importlib.util.spec_from_file_location(name, self._path) if name == self._module else None


if __name__ == "__main__":
    sys.meta_path.insert(0, _MutantFinder(sys.argv[1], sys.argv[2]))
    sys.exit(pytest.main(sys.argv[3:]))
