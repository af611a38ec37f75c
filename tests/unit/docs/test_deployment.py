"""The files in deploy/ are valid and consistent with the code."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

from config.env import VARIABLES
from config.local_installation import read_env_file
from config.process_group import EXIT_TIMEOUT_SECONDS
from exports import metrics
from exports.conf import ExportSettings
from exports.operations.prometheus import GAUGES
from exports.support.program import BASE_DIR
from tests.support.constants import IMAGE_POSTGRES_MAJOR

DEPLOY = BASE_DIR / "deploy"
COMPOSE = yaml.safe_load((DEPLOY / "compose.yml").read_text())
RULES = [rule for group in yaml.safe_load((DEPLOY / "alerts.yml").read_text())["groups"] for rule in group["rules"]]
APP = COMPOSE["services"]["app"]


def test_compose_file_has_the_expected_container_settings() -> None:
    assert {service["restart"] for service in COMPOSE["services"].values()} == {"unless-stopped"}
    assert APP["env_file"] == ".env"
    assert APP["environment"].keys() <= VARIABLES.keys()
    assert APP["read_only"]
    assert APP["cap_drop"] == ["ALL"]


def test_image_compose_file_and_image_test_use_one_postgres_version() -> None:
    dockerfile = (DEPLOY / "Dockerfile").read_text()

    assert f"\nFROM postgres:{IMAGE_POSTGRES_MAJOR}-" in dockerfile
    assert f"/usr/lib/postgresql/{IMAGE_POSTGRES_MAJOR}/bin" in dockerfile
    assert COMPOSE["services"]["postgres"]["image"].startswith(f"postgres:{IMAGE_POSTGRES_MAJOR}-")


def test_rerunning_the_start_script_preserves_generated_secrets_and_user_settings(tmp_path: Path) -> None:
    script = shutil.copy(DEPLOY / "start.sh", tmp_path)
    (tmp_path / "docker").write_text("#!/bin/sh\n")
    (tmp_path / "docker").chmod(0o755)
    file = tmp_path / ".env"

    def start(*arguments: str) -> int:
        return subprocess.call([script, *arguments], env={"PATH": f"{tmp_path}:{os.defpath}"}, timeout=60)

    assert start() == 2
    assert start("https://exports.example.org") == 0
    assert file.stat().st_mode & 0o777 == 0o600
    generated = read_env_file(file)
    assert len({generated[name] for name in ("MASTER_SECRET", "POSTGRES_PASSWORD", "REDIS_PASSWORD")}) == 3

    file.write_text(file.read_text() + "OIDC_NAME=Acme")
    assert [start(), start("https://exports.example.org"), start("https://other.example.org")] == [0, 0, 2]
    assert read_env_file(file) == generated | {"OIDC_NAME": "Acme"}


@pytest.mark.parametrize(
    ("docker", "advice"),
    [('[ "$1" != volume ] || echo contact-exports_postgres', "lacks its secrets"), ('[ "$2" != run ]', "/files")],
    ids=["lost settings", "invalid settings"],
)
def test_start_script_leaves_the_installation_alone_if_it_could_not_start(
    tmp_path: Path, docker: str, advice: str
) -> None:
    (tmp_path / "docker").write_text(f'#!/bin/sh\necho "$@" >>calls\n{docker}\n')
    (tmp_path / "docker").chmod(0o755)
    command = [shutil.copy(DEPLOY / "start.sh", tmp_path), "https://exports.example.org"]
    environment = {"PATH": f"{tmp_path}:{os.defpath}"}

    result = subprocess.run(command, env=environment, capture_output=True, text=True, check=False, timeout=60)

    assert advice in result.stderr
    assert "compose up" not in (tmp_path / "calls").read_text()


def test_deployment_gives_workers_enough_time_to_drain() -> None:
    timeouts = [re.findall(r"TimeoutStopSec=(\d+)", unit.read_text())[0] for unit in DEPLOY.glob("*.service")]
    timeouts.append(APP["stop_grace_period"].removesuffix("s"))
    assert min(map(int, timeouts)) > ExportSettings().drain_seconds + EXIT_TIMEOUT_SECONDS


def test_alerts_use_only_existing_metrics() -> None:
    families = list(metrics.REGISTRY.collect())
    known = {f"exports_{name}" for name in (*GAUGES, "database_up", "broker_up", "component_down", "stalled_seconds")}
    known |= {sample.name for family in families for sample in family.samples}
    known |= {name for family in families for name in (family.name, f"{family.name}_total")}
    assert {name for rule in RULES for name in re.findall(r"exports_\w+", rule["expr"])} <= known


def test_each_alert_links_to_its_runbook_section() -> None:
    sections = re.findall(r"^### (\w+)$", (BASE_DIR / "docs/runbook.md").read_text(), re.MULTILINE)
    assert sections == [rule["alert"] for rule in RULES]
    links = [rule["annotations"]["runbook"] for rule in RULES]
    assert links == [f"docs/runbook.md#{section.lower()}" for section in sections]
