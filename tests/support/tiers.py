"""Which tests `make test` runs. Their folder decides, and `testpaths` in pyproject.toml names the folders."""

import tomllib
from functools import cache
from pathlib import Path

import pytest


def is_in_make_test(node: pytest.Item | pytest.Collector) -> bool:
    return any(node.path.is_relative_to(folder) for folder in read_folders(node.config.rootpath))


@cache
def read_folders(project: Path) -> list[Path]:
    """Return the absolute paths of the folders. pytest's own option cannot tell, as `make test-all` overrides it."""
    options = tomllib.loads((project / "pyproject.toml").read_text(encoding="utf-8"))["tool"]["pytest"]["ini_options"]
    return [project / folder for folder in options["testpaths"]]
