"""Tests for how the development stack starts and stops processes.

A process runs only after its PID has been saved. The stack never stops a process that it did not start.
"""

import json
import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import psutil
import pytest

from config.embedded import processes
from config.embedded.processes import DevstackError, Processes, wait_until


@pytest.fixture
def sleeper() -> Iterator[subprocess.Popen[bytes]]:
    process = subprocess.Popen(["/bin/sleep", "600"], start_new_session=True)
    yield process
    process.kill()
    process.wait()


@pytest.mark.parametrize(("seconds_later", "stopped"), [(0, True), (5, False)])
def test_unrelated_process_with_a_reused_pid_keeps_running(
    tmp_path: Path, sleeper: subprocess.Popen[bytes], seconds_later: int, *, stopped: bool
) -> None:
    started = processes._get_start_time(psutil.Process(sleeper.pid)) - seconds_later
    record = {"pid": sleeper.pid, "started": started, "signal": signal.SIGTERM, "inode": tmp_path.stat().st_ino}
    (tmp_path / "processes").mkdir()
    (tmp_path / "processes/broker.json").write_text(json.dumps(record))
    Processes(tmp_path).stop_all()
    assert (sleeper.poll() is not None) is stopped
    assert list((tmp_path / "processes").iterdir()) == []


def test_record_emptied_by_a_power_failure_is_discarded(tmp_path: Path) -> None:
    (tmp_path / "processes").mkdir()
    (tmp_path / "processes/backup.json").touch()
    Processes(tmp_path).stop_all()
    assert list((tmp_path / "processes").iterdir()) == []


def test_copy_of_a_directory_does_not_stop_the_processes_of_the_original(tmp_path: Path) -> None:
    (tmp_path / "original").mkdir()
    process = Processes(tmp_path / "original").start("worker", ["/bin/sleep", "600"])
    Processes(shutil.copytree(tmp_path / "original", tmp_path / "copy")).stop_all()
    assert process.is_running()
    Processes((tmp_path / "original").rename(tmp_path / "moved")).stop_all()
    assert not process.is_running()


def test_large_log_is_rotated_while_its_process_keeps_writing(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(processes, "MAX_LOG_BYTES", 10)
    os.mkfifo(tmp_path / "lines")
    running = Processes(tmp_path)
    process = running.start("serve", ["/bin/cat", tmp_path / "lines"])
    with (tmp_path / "lines").open("w", buffering=1) as lines:
        for line in [*(f"long line {number}\n" for number in range(1, 8)), "short\n"]:
            lines.write(line)
            assert wait_until(lambda: process.log.stat().st_size > 0, seconds=60)
            running.rotate_logs()
    running.stop_all()
    old_logs = {f"serve.log.{age}": f"long line {8 - age}\n" for age in range(1, 6)}
    assert {log.name: log.read_text() for log in process.log.parent.iterdir()} == {"serve.log": "short\n", **old_logs}


def test_process_does_not_run_if_its_pid_cannot_be_saved(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def fill_disk(_file: Path, _text: str) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(processes, "write_private", fill_disk)
    mark = tmp_path / "it ran"
    running = Processes(tmp_path)
    with pytest.raises(OSError, match="No space left"):
        running.start("mark", ["/bin/touch", mark])
    running.stop_all()
    assert not mark.exists()


def test_child_process_does_not_run_if_devstack_dies_while_starting_it(tmp_path: Path) -> None:
    mark = tmp_path / "it ran"
    gate = subprocess.Popen([*processes._GATE, "/bin/touch", mark], stdin=subprocess.PIPE)
    gate.communicate(timeout=10)
    assert gate.returncode != 0
    assert not mark.exists()


def test_devstack_stops_workers_before_servers(tmp_path: Path) -> None:
    code = "import signal,sys,time\nsignal.signal(15, lambda *_: sys.exit(print(time.monotonic())))\n"
    code += "print('up', flush=True)\nwhile True: signal.pause()"
    running = Processes(tmp_path)
    started = [running.start(name, [sys.executable, "-c", code]) for name in ("broker", "worker")]
    assert wait_until(lambda: all("up" in each.read_output() for each in started), seconds=60)
    running.stop_all()
    broker, worker = (float(each.read_output().split()[1]) for each in started)
    assert worker < broker


def test_failed_command_raises_error_with_its_output(tmp_path: Path) -> None:
    with pytest.raises(DevstackError, match=r"(?s)^trial failed: .*trial.log.*no such thing"):
        Processes(tmp_path).run("trial", ["/bin/sh", "-c", "echo no such thing; exit 3"])


def test_stop_signal_may_interrupt_the_handler_of_an_earlier_one() -> None:
    script = """
import signal, sys
from config.embedded.processes import handle_stop_signals, sleep_or_stop

def interrupt_each_line(*_):
    signal.raise_signal(signal.SIGTERM)
    return interrupt_each_line

handle_stop_signals()
sys.settrace(interrupt_each_line)
signal.getsignal(signal.SIGINT)(signal.SIGINT, None)
sys.settrace(None)
sleep_or_stop(60)
"""
    result = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, timeout=20, check=False)

    assert "ShutdownRequestedError" in result.stderr
