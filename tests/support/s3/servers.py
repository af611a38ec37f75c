"""Runs MinIO, which unlike moto checks signatures and enforces policies."""

import os
import secrets
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from minio import MinioAdmin
from minio.credentials.providers import StaticProvider

from config.dev.bucket_server import BucketAccount
from config.embedded.directory import find_free_port
from tests.support.dependencies import skip_or_fail
from tests.support.waiting import wait_until

OWN_BUCKET = os.environ.get("EXPORT_TEST_S3_BUCKET", "")
OWN_BUCKET_OWNER = os.environ.get("EXPORT_TEST_S3_BUCKET_OWNER", "")


@contextmanager
def run_minio(directory: Path) -> Iterator[BucketAccount]:
    """Run MinIO, and yield its root account."""
    address = f"127.0.0.1:{find_free_port()}"
    root = BucketAccount(f"http://{address}", "root", secrets.token_hex(16))
    environment = {
        "HOME": str(directory),
        "MINIO_ROOT_USER": root.access_key_id,
        "MINIO_ROOT_PASSWORD": root.secret_access_key,
        "MINIO_BROWSER": "off",
        "MINIO_UPDATE": "off",
    }
    program = shutil.which("minio") or skip_or_fail("minio is not installed; conda-forge has it as minio-server")
    command = [program, "server", "--address", address, str(directory / "data")]
    log = directory / "minio.log"
    with log.open("wb") as output, subprocess.Popen(command, env=environment, stdout=output, stderr=output) as process:
        try:
            wait_until(lambda: b"API:" in log.read_bytes() or process.poll() is not None)
            assert process.poll() is None, log.read_text()
            yield root
        finally:
            process.kill()


def add_minio_user(root: BucketAccount, bucket_policy: dict[str, Any]) -> BucketAccount:
    """Return a new account that may do exactly what a bucket policy allows its principal."""
    admin = MinioAdmin(
        endpoint=urlsplit(root.endpoint).netloc,
        credentials=StaticProvider(root.access_key_id, root.secret_access_key),
        secure=False,
    )
    user = replace(root, access_key_id=secrets.token_hex(8), secret_access_key=secrets.token_hex(16))
    statements = [{key: each[key] for key in each.keys() - {"Principal"}} for each in bucket_policy["Statement"]]
    admin.user_add(user.access_key_id, user.secret_access_key)
    admin.policy_add(user.access_key_id, policy=bucket_policy | {"Statement": statements})
    admin.policy_set(user.access_key_id, user=user.access_key_id)
    return user
