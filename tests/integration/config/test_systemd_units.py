"""The systemd units in deploy/ and in the installation guide are valid."""

import os
import re
import subprocess
from pathlib import Path

from exports.support.program import BASE_DIR
from tests.support.dependencies import require_program
from tests.support.docs.pages import get_example
from tests.support.installation import write_command

UNIT = BASE_DIR / "deploy/contact-exports.service"


def test_systemd_unit_file_is_valid(tmp_path: Path) -> None:
    assert re.findall(r"bin/contact-exports (\w+)", UNIT.read_text()) == ["setup", "serve"]
    copy = tmp_path / UNIT.name
    copy.write_text(UNIT.read_text().replace("/opt/contact-exports/bin/contact-exports", "/bin/true"))
    command = [require_program("systemd-analyze"), "verify", str(copy)]
    result = subprocess.run(command, capture_output=True, text=True, check=False, timeout=60)
    assert result.returncode == 0
    assert UNIT.name not in result.stderr


def test_documented_commands_install_a_valid_user_unit(tmp_path: Path) -> None:
    analyze = require_program("systemd-analyze")
    for name in ("sudo", "systemctl"):
        (tmp_path / name).symlink_to(require_program("true"))
    write_command(tmp_path)
    environment = {"PATH": f"{tmp_path}:{os.defpath}", "HOME": str(tmp_path), "XDG_RUNTIME_DIR": str(tmp_path)}
    script = get_example("guides/install.md", "enable-linger", "sh")
    subprocess.run(["/bin/sh", "-ec", script], cwd=tmp_path, env=environment, check=True, timeout=60)

    (unit,) = tmp_path.glob(".config/systemd/user/*.service")
    assert f"WorkingDirectory={tmp_path}\nExecStart={tmp_path}/contact-exports run\n" in unit.read_text()
    command = [analyze, "--user", "verify", str(unit)]
    result = subprocess.run(command, env=environment, capture_output=True, text=True, check=False, timeout=60)
    assert result.returncode == 0, result.stderr
    assert unit.name not in result.stderr
