"""Compares the speed of an upload to MinIO with that of boto3's `upload_file`, and measures its memory."""

import multiprocessing
import os
import tempfile
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from uuid import uuid4

import boto3

from config.dev.bucket_server import BucketAccount
from exports.conf import get_settings
from exports.delivery.evidence import Reply
from exports.delivery.facts import ExpectedFile
from exports.transports.s3.bucket import Bucket
from exports.transports.s3.credentials import AccessKey
from exports.transports.s3.publishing import OpenUpload
from exports.transports.s3.terms import S3Terms
from tests.bench.bench import Bench, set_up_django
from tests.bench.results import Figure, compare, get_peak_memory, measure_seconds
from tests.support.s3.servers import run_minio

BUCKET = "inbox"
MIN_SPEED_OF_BOTO3 = 0.9
MAX_MEMORY_MIB = 300


def run(bench: Bench) -> Iterator[Figure]:
    """Our upload runs in a process of its own, so that the peak memory is its own."""
    spawn = multiprocessing.get_context("spawn")
    rounds = []
    with (
        tempfile.TemporaryDirectory(dir=bench.directory) as directory,
        run_minio(Path(directory).resolve()) as account,
        ProcessPoolExecutor(1, spawn, set_up_django, (bench.values,)) as process,
    ):
        source = Path(directory, "source")
        with source.open("wb") as file:
            file.writelines([os.urandom(2**20)] * bench.sizes.megabytes)
        client = boto3.client(
            "s3",
            endpoint_url=account.endpoint,
            aws_access_key_id=account.access_key_id,
            aws_secret_access_key=account.secret_access_key,
        )
        client.create_bucket(Bucket=BUCKET)
        for _ in range(bench.rounds):
            seconds = process.submit(measure_seconds, _upload, account, source).result()
            client.delete_object(Bucket=BUCKET, Key=source.name)
            rounds.append((measure_seconds(client.upload_file, str(source), BUCKET, source.name), seconds))
            client.delete_object(Bucket=BUCKET, Key=source.name)
        memory = process.submit(get_peak_memory).result()
    yield compare(f"{bench.sizes.megabytes:,} MiB", "of upload_file's speed", rounds, at_least=MIN_SPEED_OF_BOTO3)
    yield Figure("peak memory of the process", memory, "MiB", at_most=MAX_MEMORY_MIB)


def _upload(account: BucketAccount, source: Path) -> None:
    terms = S3Terms(bucket=BUCKET, endpoint=account.endpoint)
    bucket = Bucket(
        terms, AccessKey(account.access_key_id, account.secret_access_key), uuid4(), get_settings().partner_networks
    )
    expected = ExpectedFile(source.name, source.stat().st_size, "0" * 64)
    upload = OpenUpload(bucket, bucket.create_upload(source.name, expected.sha256), expected, lambda: source.open("rb"))
    upload.send_parts()
    assert upload.complete(lambda: None).reply is Reply.ACCEPTED
