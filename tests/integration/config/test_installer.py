"""The installer downloads from where pip would, whether it uses uv or pip."""

import hashlib
import os
import shutil
import subprocess
import sys
import sysconfig
import venv
import zipfile
from pathlib import Path

import pytest

from exports.support.program import BASE_DIR
from requirements.install import make_uv_environment, read_pip_options


@pytest.fixture
def pip_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    for name in list(os.environ):
        if name.startswith("PIP_"):
            monkeypatch.delenv(name)
    monkeypatch.setenv("PIP_CONFIG_FILE", str(tmp_path / "pip.conf"))
    return tmp_path / "pip.conf"


def test_pip_options_are_read_in_pips_order_of_precedence(pip_file: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    pip_file.write_text(
        "[global]\nquiet = 1\nindex-url = https://global.example\ncert = global.pem\n"
        "[install]\nindex-url = https://install.example\ncert = install.pem\n"
        "[wheel]\nindex-url = https://wheel.example\n"
    )
    monkeypatch.setenv("PIP_CERT", "variable.pem")

    options = read_pip_options()

    assert (options["index-url"], options["cert"]) == ("https://install.example", "variable.pem")


@pytest.mark.parametrize("option", ["no-index", "proxy", "client-cert", "keyring-provider"])
def test_uv_is_not_used_if_it_would_ignore_an_option(option: str) -> None:
    assert make_uv_environment({option: "value"}) is None


def publish_sample(index: Path, tag: str = "py3-none-any") -> str:
    """Create an index with one package, and return the hash of its wheel."""
    wheel = index / f"sample/sample-1-{tag}.whl"
    wheel.parent.mkdir(parents=True)
    wheel.with_name("index.html").write_text(f'<!DOCTYPE html><a href="{wheel.name}">{wheel.name}</a>')
    with zipfile.ZipFile(wheel, "w") as archive:
        archive.writestr("sample-1.dist-info/METADATA", "Metadata-Version: 2.1\nName: sample\nVersion: 1\n")
        archive.writestr("sample-1.dist-info/WHEEL", f"Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: {tag}\n")
        archive.writestr("sample-1.dist-info/RECORD", "")
    return hashlib.sha256(wheel.read_bytes()).hexdigest()


@pytest.mark.soak_except("uv", "another hash, with constraints")
@pytest.mark.parametrize(
    ("option", "is_tampered", "installers"),
    [
        pytest.param("", False, ["uv"], id="uv"),
        pytest.param("extra-index-url = {extra}", False, ["uv"], id="an extra index without a suitable wheel"),
        pytest.param("prefer-binary = yes", False, ["pip"], id="an option without a translation"),
        pytest.param("timeout = 7.5", False, ["pip"], id="a value that uv rejects"),
        pytest.param("", True, [], id="another hash"),
        pytest.param(f"constraint = {os.devnull}", True, [], id="another hash, with constraints"),
    ],
)
def test_packages_come_from_the_index_in_pips_configuration(
    pip_file: Path, tmp_path: Path, option: str, installers: list[str], *, is_tampered: bool
) -> None:
    checksum = publish_sample(tmp_path / "index")
    publish_sample(tmp_path / "extra", tag="py3-none-win32")
    option = option.format(extra=(tmp_path / "extra").as_uri())
    if is_tampered:
        checksum = checksum[::-1]
    pip_file.write_text(f"[global]\nindex-url = {(tmp_path / 'index').as_uri()}\nno-cache-dir = true\n{option}\n")
    script = shutil.copy(BASE_DIR / "requirements/install.py", tmp_path)
    (tmp_path / "sample.txt").write_text(f"sample==1 --hash=sha256:{checksum}\n")
    # An empty environment, which borrows pip and uv from this one.
    venv.create(tmp_path / "venv", symlinks=True)
    (tmp_path / "venv/bin/uv").symlink_to(Path(sys.executable).with_name("uv"))
    environment = os.environ | {"PYTHONPATH": sysconfig.get_path("purelib"), "UV_DEFAULT_INDEX": "http://127.0.0.1:1"}

    status = subprocess.call([tmp_path / "venv/bin/python", script, "sample"], env=environment, timeout=120)

    assert (status != 0) is is_tampered
    assert [file.read_text().strip() for file in tmp_path.glob("venv/lib/*/*/sample-*/INSTALLER")] == installers


@pytest.mark.parametrize(("ending", "is_redone"), [("kill -INT 0", True), ("exit 1", False)], ids=["Ctrl-C", "failure"])
def test_make_overwrites_packages_only_after_an_interruption(tmp_path: Path, ending: str, *, is_redone: bool) -> None:
    shutil.copy(BASE_DIR / "Makefile", tmp_path)
    shutil.copytree(BASE_DIR / "requirements", tmp_path / "requirements")
    python = tmp_path / "python"  # Stands in for the interpreter, which saves the downloads.
    python.write_text("""#!/bin/sh
        case "$*" in
            "-m venv .venv") mkdir -p .venv/bin && cp "$0" .venv/bin/python ;;
            *"install.py test build") eval "$INSTALL_TEST_PACKAGES" ;;
            "-c print(1)") echo 1 ;;
        esac""")
    python.chmod(0o755)

    def make_install(script: str) -> int:
        environment = {"PATH": os.environ["PATH"], "BASE_PYTHON": str(python), "INSTALL_TEST_PACKAGES": script}
        command = ["make", "-C", str(tmp_path), "install"]
        return subprocess.run(command, env=environment, start_new_session=True, check=False, timeout=60).returncode

    assert make_install(f"touch .venv/package; {ending}") != 0
    assert make_install('[ -z "${PIP_IGNORE_INSTALLED:-}" ] || touch .venv/redone') == 0

    assert (tmp_path / ".venv/redone").exists() is is_redone
    assert (tmp_path / ".venv/package").exists(), "A service may be running from this environment."
    assert (tmp_path / ".venv/.has-demo").exists()
    assert not (tmp_path / ".venv/.installing").exists()


def write_fake_python(path: Path, minor: int) -> None:
    """Write a command that reports this version of Python, and installs nothing."""
    path.write_text(f"""#!/bin/sh
        case "$1" in
            -c) "{sys.executable}" -c "import sys, venv, ensurepip; sys.version_info = (3, {minor}, 1); $2" ;;
            -m) mkdir -p .venv/bin && cp "$0" .venv/bin/python ;;
            --version) echo "Python 3.{minor}" ;;
        esac""")
    path.chmod(0o755)


def install_with(directory: Path, minor_versions: dict[str, int]) -> subprocess.CompletedProcess[str]:
    """Run install.sh with only these commands for Python on PATH."""
    shutil.copytree(BASE_DIR / "requirements", directory / "requirements")
    programs = directory / "bin"
    programs.mkdir()
    for name in ("sh", "dirname", "mkdir", "cp", "rm"):
        (programs / name).symlink_to(str(shutil.which(name)))
    for name, minor in minor_versions.items():
        write_fake_python(programs / name, minor)

    command = [programs / "sh", directory / "requirements/install.sh"]
    return subprocess.run(command, env={"PATH": str(programs)}, capture_output=True, text=True, check=False, timeout=60)


@pytest.mark.parametrize("minor_versions", [{"python3.15": 15}, {"python3": 15}, {"python3": 11, "python3.15": 15}])
def test_python_3_15_is_found_under_either_name(tmp_path: Path, minor_versions: dict[str, int]) -> None:
    result = install_with(tmp_path, minor_versions)

    assert result.returncode == 0
    assert "creating .venv with Python 3.15" in result.stdout


@pytest.mark.parametrize(("available", "status", "version"), [(15, 0, "3.15"), (14, 1, "3.14")])
def test_environment_of_an_older_python_is_replaced_if_a_newer_one_exists(tmp_path, available, status, version):
    (tmp_path / ".venv/bin").mkdir(parents=True)
    write_fake_python(tmp_path / ".venv/bin/python", 14)

    assert install_with(tmp_path, {"python3": available}).returncode == status
    assert version in subprocess.check_output([tmp_path / ".venv/bin/python", "--version"], text=True, timeout=60)


def test_older_python_is_refused_with_a_way_to_get_another(tmp_path: Path) -> None:
    result = install_with(tmp_path, {"python3": 14})

    assert result.returncode == 1
    assert "uv python install 3.15" in result.stderr
    assert not (tmp_path / ".venv").exists()
