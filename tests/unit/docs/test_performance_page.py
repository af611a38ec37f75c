"""The benchmark's report becomes the figures and the chart of docs/performance.md."""

import re
import shutil
from pathlib import Path

import pytest

from tests.bench import results
from tests.bench.bench import Sizes
from tests.bench.page import REPORT, publish
from tests.bench.results import Figure, PartResult, write_results
from tests.support.docs.pages import DOCS

SIZES = Sizes(finished_jobs=10, contacts=2_000, small_contacts=100, megabytes=16)


@pytest.fixture
def docs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    machine = {"system": "Linux", "python": "3.11", "cores": 2, "memory_gb": 8}
    monkeypatch.setattr(results, "describe_machine", lambda: machine)  # It times the disk.
    (tmp_path / "pictures").mkdir()
    shutil.copy(DOCS / "performance.md", tmp_path)
    return tmp_path


def write_report(file: Path, speed: float) -> Path:
    figures = [
        Figure("16 MiB with gzip and PGP", speed, "of gzip | gpg", at_least=1),
        Figure("memory growth", 3, "MiB", at_most=20),
    ]
    write_results(file, [PartResult("packing", figures=figures), PartResult("bucket", skipped="no MinIO")], SIZES)
    return file


def test_page_shows_the_report_and_keeps_no_earlier_figure(docs: Path) -> None:
    publish(write_report(docs / "report.json", 0.5), docs)

    page = (docs / "performance.md").read_text()
    assert r"| Compressing and encrypting | 16 MiB with gzip and PGP | 0.5 of gzip \| gpg | at least 1 |" in page
    assert "memory growth" not in page
    assert "| CPU time of the first import | not measured |" in page
    assert "delta, upload, bucket, console." in page
    assert re.findall(r">([\d.]+)<", (docs / "pictures/comparisons.svg").read_text()) == ["0.50"]


def test_page_shows_the_stored_report(docs: Path) -> None:
    publish(REPORT, docs)

    assert (docs / "performance.md").read_text() == (DOCS / "performance.md").read_text()


def test_page_names_the_release_that_was_measured(docs: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(results, "__version__", "8.0.0")

    publish(write_report(docs / "report.json", 0.5), docs)

    assert "with version 8.0.0, 2,000 contacts and uploads of 16 MiB" in (docs / "performance.md").read_text()
