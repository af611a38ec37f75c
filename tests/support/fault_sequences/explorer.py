"""Enumerates sequences of faults, with the application connected to the stand-ins in memory."""

import threading
from collections.abc import Iterator
from random import Random
from types import SimpleNamespace
from typing import Any

import pytest

from exports.database import lost_response
from exports.support.stop_signal import StopSignal
from exports.transports.remote import acknowledgments, file_checks, retries
from exports.transports.s3 import delivery as s3_delivery
from exports.transports.s3 import transport as s3_transport
from exports.transports.s3.bucket import Bucket
from exports.transports.sftp import (
    connections,
    delivery_connection,
    final_names,
    new_files,
    publishing,
    temporary_files,
)
from exports.transports.sftp import delivery as sftp_delivery
from exports.transports.sftp import transport as sftp_transport
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.terms import SftpTerms
from exports.worker import attempt, writes
from tests.support.fault_sequences.delivery import Delivery
from tests.support.fault_sequences.scenarios import build_scenario
from tests.support.fault_sequences.script import Clock, Faults, count_faults
from tests.support.scale import SEED


class Explorer:
    _delivery: Delivery

    def __init__(self, scenario_name: str, monkeypatch: pytest.MonkeyPatch) -> None:
        self._scenario = build_scenario(scenario_name)
        self._clock = Clock()
        self._model = SimpleNamespace(objects=None)
        self._replace_time(monkeypatch)
        self._replace_database(monkeypatch)
        self._replace_servers(monkeypatch)

    def run(self, faults: Faults) -> Delivery:
        self._delivery = Delivery(self._scenario, faults, self._clock)
        self._model.objects = self._delivery.database
        self._delivery.run()
        return self._delivery

    def explore(self, max_faults: int, share_of_longer: float = 0.0) -> Iterator[Delivery]:
        """Run every sequence of up to `max_faults` faults, and a random share of those with one more."""
        random = Random(SEED)  # noqa: S311 - a reproducible sample
        pending: list[Faults] = [{}]
        while pending:
            faults = pending.pop()
            delivery = self.run(faults)
            yield delivery

            length = count_faults(faults)
            for longer in delivery.script.list_extensions():
                is_sampled = length == max_faults and random.random() < share_of_longer
                if length < max_faults or is_sampled or count_faults(longer) == length:
                    pending.append(longer)

    def _replace_time(self, monkeypatch: pytest.MonkeyPatch) -> None:
        clock = self._clock

        class Event(threading.Event):
            def wait(self, timeout: float | None = None) -> bool:
                clock.sleep(timeout or 0)
                return self.is_set()

        sftp = (delivery_connection, final_names, new_files, publishing, temporary_files)
        for module in (*sftp, s3_delivery, retries, writes, lost_response):
            monkeypatch.setattr(module, "time", clock)
        for module in (delivery_connection, s3_delivery):
            monkeypatch.setattr(module, "threading", SimpleNamespace(Event=Event))
        monkeypatch.setattr(StopSignal, "wait", lambda _self, seconds: clock.sleep(seconds))
        # Fewer repetitions of the same step, each of which would be another place for a fault.
        monkeypatch.setattr(lost_response, "PAUSE_SECONDS", lost_response.REREAD_TIMEOUT_SECONDS)
        monkeypatch.setattr(s3_delivery, "CHECK_INTERVAL_SECONDS", s3_delivery.MAX_SETTLE_SECONDS)
        monkeypatch.setattr(delivery_connection, "GRACE_SECONDS", 4)

    def _replace_database(self, monkeypatch: pytest.MonkeyPatch) -> None:
        monkeypatch.setattr(writes, "ExportJob", self._model)
        monkeypatch.setattr(writes, "ExportAttemptEvent", self._model)
        monkeypatch.setattr(file_checks, "ExportAttemptEvent", self._model)
        monkeypatch.setattr(acknowledgments, "ExportAttemptEvent", self._model)
        monkeypatch.setattr(acknowledgments, "_find_other_candidates", lambda _awaited: [])
        monkeypatch.setattr(file_checks, "load_case", lambda _job: self._delivery.case)
        monkeypatch.setattr(file_checks, "find_standing_cancellations", lambda _job: SimpleNamespace(exists=bool))
        monkeypatch.setattr(lost_response, "end_session", lambda *_: self._delivery.database.end_session())
        monkeypatch.setattr(sftp_delivery, "begin_fencing", lambda _attempt: [])
        monkeypatch.setattr(s3_delivery, "fence", lambda *_: 0.0)
        for module in (lost_response, attempt):
            monkeypatch.setattr(module.logger, "disabled", True)

    def _replace_servers(self, monkeypatch: pytest.MonkeyPatch) -> None:
        def open_session(terms: SftpTerms, _stop: object = None) -> SftpSession:
            connection: Any = self._delivery.connect()
            return SftpSession(terms, connection)

        monkeypatch.setattr(connections, "open_session", open_session)
        monkeypatch.setattr(sftp_transport, "open_session", open_session)
        monkeypatch.setattr(connections.SessionPool, "release", lambda _pool, session: session.close())
        monkeypatch.setattr(SftpSession, "set_deadline", lambda *_: None)  # Its thread follows the real clock.
        monkeypatch.setattr(s3_transport, "read_credential", lambda *_: None)
        monkeypatch.setattr(Bucket, "_get_service", lambda _bucket: self._delivery.bucket)
