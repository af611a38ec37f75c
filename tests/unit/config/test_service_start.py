"""A start that fails says whether the installation has exited, or has only run out of time."""

from unittest.mock import Mock

import pytest

from config.embedded import service
from config.embedded.processes import DevstackError
from tests.support.constants import CLOSED_PORT


@pytest.mark.parametrize(
    ("is_running", "message"), [(True, "did not start within 0 seconds"), (False, "did not start: Killed")]
)
def test_failed_start_names_a_timeout(monkeypatch: pytest.MonkeyPatch, message: str, *, is_running: bool) -> None:
    monkeypatch.setattr(service, "READY_TIMEOUT_SECONDS", 0)
    process = Mock(is_running=lambda: is_running, read_output=lambda: "", read_last_lines=lambda: "Killed")

    with pytest.raises(DevstackError, match=message):
        service._wait_until_ready(process, "127.0.0.1", CLOSED_PORT)
