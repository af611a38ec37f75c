"""Runs the query for a database sync and downloads the resulting rows.

A remote server could cause the database driver to use unlimited memory or time. To protect against
this, the query runs in a child process.
"""

import io
import json
from contextlib import closing
from typing import IO, Final

from exports.conf import get_settings
from exports.contacts.fields import ContactDataError
from exports.contacts.values import MAX_FILE_BYTES, TOO_LARGE
from exports.imports.sources.retries import SourceUnavailableError
from exports.imports.state.lease import Progress
from exports.models import DatabaseEngine, Sync, TlsMode
from exports.support.credentials import decrypt
from exports.support.isolation import IsolatedError, run_isolated
from exports.support.network import AddressError, resolve

RESOLVE_TIMEOUT_SECONDS: Final = 10


def download(sync: Sync, file: IO[bytes], checkpoint: Progress) -> None:
    """Run the query of a `Sync`, and write all rows to `file` as UTF-8 CSV with a header.

    Raises:
        SourceUnavailableError: The server is not allowed or not reachable, or the query did not complete.
    """
    rows_read = 0
    failure = f"Could not read from {sync.host}: the response is malformed, or its rows are too large."
    try:
        request = io.BytesIO(json.dumps(_build_request(sync)).encode())
        parts = run_isolated(
            "exports.imports.sources.sync_query.read_csv", request, failure, lambda: checkpoint(rows_read, 0)
        )
        with closing(parts):
            for rows_read, text in parts:
                file.write(text.encode())
                if file.tell() > MAX_FILE_BYTES:
                    raise ContactDataError(TOO_LARGE)
                checkpoint(rows_read, 0)
    except (AddressError, IsolatedError) as error:
        raise SourceUnavailableError(str(error)) from None


def _build_request(sync: Sync) -> dict[str, object]:
    """Return the fields of a `SyncRequest`. The host is resolved and checked here, to prevent SSRF."""
    settings = get_settings()
    password = decrypt(bytes(sync.ciphertext), settings.credential_keys).password
    addresses = resolve(sync.host, sync.port, settings.sync_networks, RESOLVE_TIMEOUT_SECONDS)
    return {
        "host": sync.host,
        "port": sync.port,
        "database": sync.database,
        "username": sync.username,
        "ca_certificate": sync.ca_certificate,
        "query": sync.query,
        "addresses": addresses,
        "password": password,
        "is_postgresql": sync.engine == DatabaseEngine.POSTGRESQL,
        "uses_tls": sync.tls_mode != TlsMode.OFF,
        "verifies_certificate": sync.tls_mode == TlsMode.VERIFY,
    }
