"""A minimal Celery task that uploads contacts over a persistent connection, for comparison in benchmarks.

The task has no lease, evidence or recovery. It is configured through environment variables.
"""

import hashlib
import io
import os
import threading
import time

import paramiko
import psycopg
import redis
from celery import Celery

app = Celery("plain", broker=os.environ["BROKER_URL"])
app.conf.update(worker_pool="threads", worker_prefetch_multiplier=1, task_ignore_result=True, task_acks_late=True)
broker = redis.Redis.from_url(os.environ["BROKER_URL"])
thread_state = threading.local()

CONTACTS = "COPY (SELECT external_id, originals[1] FROM contacts WHERE tenant_id = '{}') TO STDOUT (FORMAT csv, HEADER)"


def connect() -> tuple[psycopg.Connection, paramiko.SFTPClient]:
    """Return this thread's database and SFTP connections, opening them on first use."""
    if not hasattr(thread_state, "pair"):
        client = paramiko.SSHClient()
        client.set_missing_host_key_policy(paramiko.AutoAddPolicy())  # noqa: S507 - a server of this run, on loopback
        key = paramiko.PKey.from_path(os.environ["PLAIN_KEY"])
        port = int(os.environ["PLAIN_PORT"])
        client.connect("127.0.0.1", port, os.environ["PLAIN_USER"], pkey=key, allow_agent=False, look_for_keys=False)
        thread_state.client = client  # garbage collection would close the connection
        thread_state.pair = psycopg.connect(os.environ["PLAIN_DATABASE"], autocommit=True), client.open_sftp()
    pair: tuple[psycopg.Connection, paramiko.SFTPClient] = thread_state.pair
    return pair


@app.task
def deliver(number: int) -> None:
    """Upload the contacts of a tenant under a temporary name, rename the file, and read it back."""
    start = time.monotonic()
    database, partner = connect()
    with database.cursor().copy(CONTACTS.format(os.environ["PLAIN_TENANT"])) as copy:
        content = b"".join(copy)
    final = f"{os.environ['PLAIN_FOLDER']}/plain-{number}.csv"
    partner.putfo(io.BytesIO(content), f"{final}.part")
    partner.posix_rename(f"{final}.part", final)
    with partner.open(final) as file:
        if hashlib.sha256(file.read()).digest() != hashlib.sha256(content).digest():
            raise RuntimeError(f"{final} differs from the uploaded content")
    broker.rpush("times", f"{start} {time.monotonic()}")
