"""Download partners, and their exports from the recipient's side."""

from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from typing import Any
from unittest.mock import patch
from uuid import UUID

from django.contrib.auth.models import User
from django.db.models import F
from django.test.utils import override_settings, setup_test_environment

from exports.access import actor_name
from exports.models import Destination, Download, ExportJob, StoredFile
from exports.states import Status
from exports.transports.stored import storage
from tests.support.console.pages import EXPORTS, signed_in, text_of
from tests.support.factories import DestinationFactory, ExportFactory, TenantFactory, UserFactory
from tests.support.faults.scenarios import process_wake_up
from tests.support.queries import get_export, reload
from tests.support.roles import RoleClient, role
from tests.support.worker import LocalWorker

CONTACTS = 3
SMALL_CHUNK_BYTES = 32
CONTENT = b"external_id,email\n" + b"".join(b"%06d,person%d@example.org\n" % (n, n) for n in range(CONTACTS))
"""The file of a `PrintShop` with its default contacts and terms."""


def file_url(job: ExportJob) -> str:
    return f"{EXPORTS}{job.id}/file/"


def read_body(response: Any) -> bytes | None:
    """Return the file in a response, or None if the response is a page."""
    if not response.streaming:
        return None
    with role("api"):
        return b"".join(response.streaming_content)


def expire(*jobs: ExportJob, seconds: float = 1) -> None:
    """Move the files and their downloads into the past, so that they expired `seconds` ago."""
    age = timedelta(hours=1, seconds=seconds)
    StoredFile.objects.filter(job__in=jobs).update(expires_at=F("expires_at") - age)
    Download.objects.filter(file__job__in=jobs).update(recorded_at=F("recorded_at") - age)


def store_in_child(job_id: UUID) -> None:
    """Run an export in a child process that was started with `child_processes.start()`."""
    with patch.object(storage, "CHUNK_BYTES", SMALL_CHUNK_BYTES):
        process_wake_up(job_id, "worker")


def download_in_child(job_id: UUID, user_id: int, target: Path) -> None:
    """Press the button in a child process, and write each byte to `target` as soon as it arrives."""
    setup_test_environment()
    with (
        patch.object(storage, "CHUNK_BYTES", SMALL_CHUNK_BYTES),
        override_settings(SECURE_SSL_REDIRECT=False),
        target.open("wb", buffering=0) as file,
    ):
        response = signed_in(User.objects.get(id=user_id)).post(file_url(get_export(job_id)))
        with role("api"):
            file.writelines(response.streaming_content)


@dataclass(frozen=True)
class PrintShop:
    """A download partner, and a signed-in downloader of its tenant."""

    destination: Destination
    user: User
    client: RoleClient

    @classmethod
    def create(cls, **terms: Any) -> PrintShop:
        tenant = TenantFactory.create(contacts=CONTACTS)
        terms = {"columns": ["external_id", "email"], "file_name": "appeal.csv", "keep_days": 30} | terms
        destination = DestinationFactory.create(tenant=tenant, kind="download", approved=True, terms=terms)
        user = UserFactory.create(tenants=[tenant], role="Downloaders")
        return cls(destination, user, signed_in(user))

    def start(self, **traits: bool) -> ExportJob:
        return ExportFactory.create(destination=self.destination, created_by=actor_name(self.user), **traits)

    def store(self, worker: LocalWorker) -> ExportJob:
        job = self.start()
        worker.run(job)
        assert reload(job).status == Status.COMPLETED
        return reload(job)

    def download(self, job: ExportJob) -> bytes | None:
        """Press the button, and return the file if one arrives."""
        response = self.client.post(file_url(job))
        assert response.status_code != 500
        return read_body(response)

    def read_page(self, job: ExportJob, page: str = "change") -> str:
        response = self.client.get(f"{EXPORTS}{job.id}/{page}/")
        assert response.status_code == 200
        return text_of(response)
