"""The imports that shorten a start work without an installation."""

from config.dev.demo import warm_up
from tests.support.installation import run_python


def test_warm_up_of_the_demo_needs_no_installation() -> None:
    """The demo ignores its errors, and would only start more slowly."""
    result = run_python(warm_up.ENVIRONMENT, "-c", warm_up.IMPORTS)
    assert result.returncode == 0, result.stderr


def test_preload_module_reads_no_settings_and_starts_no_threads() -> None:
    """Import the module in a plain subprocess, because a fork server would hide import errors.

    The subprocess has no Django settings, so reading a setting raises an exception.
    """
    result = run_python({}, "-c", "import config.preload, threading; print(threading.active_count())")
    assert result.stdout == "1\n", result.stderr
