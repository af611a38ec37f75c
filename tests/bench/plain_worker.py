"""The Celery task that a careful engineer would write instead of this application, as a baseline.

It keeps its connections, skips a file that is already there, uploads under a temporary name, renames, and is retried.
"""

import io
import os
import threading
import uuid
from typing import Any

import paramiko
import psycopg
from celery import Celery

QUEUE = "plain"
TIMEOUT_SECONDS = 20
CONTACTS = """
    COPY (SELECT external_id, normalized[%s] AS email FROM contacts WHERE tenant_id = %s ORDER BY external_id)
    TO STDOUT WITH (FORMAT csv, HEADER)"""

app = Celery("plain", broker=os.environ["BROKER_URL"], backend=os.environ["BROKER_URL"], set_as_current=False)
app.conf.task_default_queue = QUEUE


class _Connections(threading.local):
    def __init__(self) -> None:
        self.database: psycopg.Connection | None = None
        self.sftp_by_port: dict[int, paramiko.SFTPClient] = {}


_connections = _Connections()


@app.task(shared=False, acks_late=True, autoretry_for=(Exception,), max_retries=30, default_retry_delay=1)
def export(server: dict[str, Any], tenant_id: str, email_position: int, name: str) -> None:
    sftp = _connect(**server)
    if _exists(sftp, name):
        return
    temporary = f".{name}.{uuid.uuid4()}.part"
    sftp.putfo(_build_file(tenant_id, email_position), temporary)
    sftp.rename(temporary, name)


def _build_file(tenant_id: str, email_position: int) -> io.BytesIO:
    if _connections.database is None:
        _connections.database = psycopg.connect(os.environ["WORKER_DATABASE_URL"], autocommit=True)
    with _connections.database.cursor().copy(CONTACTS, [email_position, tenant_id]) as rows:
        return io.BytesIO(b"".join(rows))


def _exists(sftp: paramiko.SFTPClient, name: str) -> bool:
    try:
        sftp.lstat(name)
    except FileNotFoundError:
        return False
    return True


def _connect(host: str, port: int, user: str, password: str) -> paramiko.SFTPClient:
    sftp = _connections.sftp_by_port.get(port)
    if sftp is None or sftp.sock.closed:
        transport = paramiko.Transport((host, port))
        transport.connect(username=user, password=password)
        sftp = transport.open_sftp_client()
        assert sftp is not None
        sftp.sock.settimeout(TIMEOUT_SECONDS)
        _connections.sftp_by_port[port] = sftp
    return sftp
