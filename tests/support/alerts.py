"""Evaluates the rules in deploy/alerts.yml on real scrapes, with promtool."""

import json
import subprocess
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from prometheus_client import generate_latest
from prometheus_client.parser import text_string_to_metric_families

from exports import metrics
from exports.support.program import BASE_DIR
from tests.support.dependencies import require_program
from tests.support.roles import RoleClient

SCRAPES_PER_MINUTE = 4


def scrape_metrics() -> str:
    """Return the installation's gauges and this process's counters. The metrics token must be "scraper"."""
    response: Any = RoleClient().get("/metrics", headers={"Authorization": "Bearer scraper"})
    return str(response.content.decode()) + generate_latest(metrics.REGISTRY).decode()


def read_labels(text: str, name: str) -> set[tuple[str, ...]]:
    """Return the label values, ordered by label name, of each sample of a metric that is above zero."""
    samples = (each for family in text_string_to_metric_families(text) for each in family.samples)
    return {
        tuple(value for _, value in sorted(each.labels.items())) for each in samples if each.name == name and each.value
    }


def check_firing(directory: Path, scrapes: Iterable[tuple[str, int]], expected: set[str]) -> None:
    """Assert that exactly the `expected` Prometheus alerts fire after a series of scrapes.

    Each item of `scrapes` is a pair `(text, minutes)`. It means that the metrics endpoint returns `text` for
    that many minutes.
    """
    phases = [(_samples(text), minutes * SCRAPES_PER_MINUTE) for text, minutes in scrapes]
    interval = f"{60 // SCRAPES_PER_MINUTE}s"
    series = [
        {"series": name, "values": " ".join(_constant(samples.get(name), times) for samples, times in phases)}
        for name in sorted({name for samples, _ in phases for name in samples})
    ]
    query = {
        "expr": 'group by (alertname) (ALERTS{alertstate="firing"})',
        "eval_time": f"{sum(times for _, times in phases) * 60 // SCRAPES_PER_MINUTE}s",
        "exp_samples": [{"labels": f'{{alertname="{name}"}}', "value": 1} for name in sorted(expected)],
    }
    case = {"interval": interval, "input_series": series, "promql_expr_test": [query]}
    rules = {"rule_files": [str(BASE_DIR / "deploy/alerts.yml")], "evaluation_interval": interval, "tests": [case]}
    file = directory / "alerts-test.yml"
    file.write_text(json.dumps(rules))  # JSON is YAML
    result = subprocess.run(
        [require_program("promtool"), "test", "rules", file], capture_output=True, text=True, check=False, timeout=120
    )
    assert result.returncode == 0, result.stdout + result.stderr


def _samples(text: str) -> dict[str, float]:
    return {
        f"{each.name}{{{','.join(f'{name}={json.dumps(value)}' for name, value in each.labels.items())}}}": each.value
        for family in text_string_to_metric_families(text)
        for each in family.samples
        if each.name.startswith(("exports_", "up"))
    }


def _constant(value: float | None, times: int) -> str:
    """Return a time series in promtool's notation that repeats `value`.

    `times` is the number of samples. If `value` is None, the samples are marked as missing.
    """
    return f"_x{times}" if value is None else f"{value}+0x{times - 1}"
