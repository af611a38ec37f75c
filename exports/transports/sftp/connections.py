"""Opens SFTP sessions with the connection settings in a partner's contract.

After use, a session stays in a pool for a short time, so that the next export to the same partner can reuse it.
"""

import threading
import time
from collections import defaultdict
from dataclasses import dataclass
from typing import Final
from uuid import UUID

from exports import metrics
from exports.conf import get_settings
from exports.support.credentials import Secret, SecretError
from exports.support.network import AllowedNetworks, before_remote_wait
from exports.support.stop_signal import StopSignal
from exports.transports.remote.credentials import read_credential
from exports.transports.sftp.client.connection import ConnectError, ConnectFailure, SftpConnection
from exports.transports.sftp.host_keys import HOST_KEY_TYPES
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.terms import SftpTerms

MAX_IDLE_SECONDS: Final = 10.0
"""How many seconds an unused SFTP session stays in the pool.

The time is short because partners limit the number of concurrent connections.
"""
MAX_HANDSHAKES: Final = 4
"""How many sessions a worker opens at once to one partner. By default, OpenSSH drops connections beyond ten."""
STOP_POLL_SECONDS: Final = 0.1


def open_session(terms: SftpTerms, stop: StopSignal | None = None) -> SftpSession:
    """Open a session with the contract's stored credential, or raise ConnectError."""
    try:
        with metrics.phase_seconds.labels("connect").time():
            return connect(terms, _read_secret(terms), stop)
    except ConnectError as error:
        metrics.sftp_errors.labels("connect", error.kind).inc()
        raise


def connect(
    terms: SftpTerms, secret: Secret, stop: StopSignal | None = None, *, networks: AllowedNetworks | None = None
) -> SftpSession:
    """Open a session with the given credential. The `networks` default to those of partners.

    Raises:
        ConnectError: Connecting failed, exceeded the contract's timeout, or was interrupted by `stop`.
    """
    connection = _create_connection(terms.host, terms.port, terms.timeout_seconds, networks)
    unregister = stop.on_set(connection.abort) if stop else lambda: None
    try:
        connection.open(terms.user, secret, terms.host_keys)
    finally:
        unregister()
    return SftpSession(terms, connection)


def fetch_host_key(
    host: str, port: int, timeout_seconds: float = 15.0, *, networks: AllowedNetworks | None = None
) -> str:
    """Return a server's host key as a public key line, or raise ConnectError.

    The key is untrusted until a user has verified its fingerprint with the partner.
    """
    return _create_connection(host, port, timeout_seconds, networks).fetch_host_key(HOST_KEY_TYPES)


def _create_connection(
    host: str, port: int, timeout_seconds: float, networks: AllowedNetworks | None
) -> SftpConnection:
    settings = get_settings()
    if networks is None:
        networks = settings.partner_networks
    return SftpConnection(host, port, timeout_seconds, allowed_networks=networks, proxy_url=settings.outbound_proxy)


def _read_secret(terms: SftpTerms) -> Secret:
    try:
        return read_credential(Secret, terms)
    except SecretError as error:
        raise ConnectError(ConnectFailure.CREDENTIAL, str(error)) from error


_pool: Final[defaultdict[UUID, list[SftpSession]]] = defaultdict(list)
"""This process's idle SFTP sessions, keyed by contract version."""
_handshakes: Final[defaultdict[UUID, threading.Semaphore]] = defaultdict(lambda: threading.Semaphore(MAX_HANDSHAKES))
_pool_lock: Final = threading.Lock()


@dataclass(frozen=True)
class SessionPool:
    """A pool of SFTP sessions for a partner's server. Each contract version has its own pool."""

    contract_id: UUID
    terms: SftpTerms

    def open(self, stop: StopSignal | None = None) -> SftpSession:
        """Return a session from the pool, or open a new session. Raise ConnectError if connecting fails.

        The server may have closed a session while it was in the pool. This is not always detected, so the
        caller must be prepared to reconnect.
        """
        if session := self._take_idle():
            return session
        with _pool_lock:
            handshakes = _handshakes[self.contract_id]
        before_remote_wait.get()()
        has_turn = False
        deadline = time.monotonic() + self.terms.timeout_seconds
        # Wait for a turn to connect. The limit only spares the server, so go on without one after the timeout.
        while not has_turn and time.monotonic() <= deadline:
            if stop and stop.is_set:
                break
            has_turn = handshakes.acquire(timeout=STOP_POLL_SECONDS)
        try:
            if session := self._take_idle():  # Another export may have released one during the wait.
                return session
            return open_session(self.terms, stop)
        finally:
            if has_turn:
                handshakes.release()

    def _take_idle(self) -> SftpSession | None:
        with _pool_lock:
            kept = [session for session in _pool.pop(self.contract_id, ()) if not session.is_broken]
            session = kept.pop() if kept else None
            _pool[self.contract_id] = kept
        if session is not None:
            session.set_deadline(self.terms.deadline_seconds)
        return session

    def release(self, session: SftpSession) -> None:
        """Return an SFTP session to the pool, or close the session if it is broken.

        A pooled session is closed after it has been unused for MAX_IDLE_SECONDS.
        """
        session.flush()
        if session.is_broken:
            session.close()
            return
        session.set_deadline(MAX_IDLE_SECONDS)
        with _pool_lock:
            _pool[self.contract_id].append(session)
