"""The marker `soak_except` leaves exactly the cases that it does not name to the soak."""

import subprocess
import sys

from exports.support.program import BASE_DIR

CASES = """
import pytest

@pytest.mark.soak_except({})
@pytest.mark.parametrize("server", ["moto", "minio"])
@pytest.mark.parametrize("fault", ["kill", "stop"])
def test(fault, server): pass
"""


def collect_for_ci(directory, patterns):
    (directory / "test_cases.py").write_text(CASES.format(patterns))
    options = ["--disable-plugin-autoload", "-p", "tests.support.plugins.soak_cases", "--co", "-q", "-m", "not soak"]
    # Without a root, pytest may scan the temporary directory, in which other programs delete files meanwhile.
    command = [sys.executable, "-m", "pytest", *options, f"--rootdir={directory}", directory]
    return subprocess.run(command, cwd=BASE_DIR, capture_output=True, text=True, check=False, timeout=60).stdout


def test_ci_runs_the_named_cases(tmp_path):
    lines = collect_for_ci(tmp_path, "'kill-moto', 'stop-*'").splitlines()

    cases = [line.partition("::")[2] for line in lines if "::" in line]
    assert cases == ["test[kill-moto]", "test[stop-moto]", "test[stop-minio]"]


def test_name_of_no_case_is_an_error(tmp_path):
    assert "has no case 'kill-s3'" in collect_for_ci(tmp_path, "'kill-s3'")
