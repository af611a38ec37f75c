"""A real partner for each transport, as the conformance suite needs it."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import pytest

from exports.choices import TransportKind
from exports.models import Destination, ExportJob
from tests.support.downloads import PrintShop
from tests.support.factories import ExportFactory, RecipientFactory
from tests.support.links import LinkShop
from tests.support.s3.partner import BucketPartner
from tests.support.s3.servers import OWN_BUCKET

MINIO = "s3-minio"


@dataclass(frozen=True)
class Counterpart:
    """A destination with an approved contract and some contacts, and the partner's view of it."""

    destination: Destination
    create_export: Callable[[], ExportJob]
    receive: Callable[[], list[bytes]]
    """Returns the content of every file, complete or not, that the partner can get."""
    before_publishing: str
    """A failpoint at which the file has been handed over, but not yet published."""


def _make_sftp(request: pytest.FixtureRequest, terms: dict[str, Any]) -> Counterpart:
    recipient = RecipientFactory.create(account=request.getfixturevalue("partner"), terms=terms)
    return Counterpart(
        recipient.destination,
        create_export=lambda: ExportFactory.create(destination=recipient.destination),
        receive=lambda: [path.read_bytes() for path in recipient.inbox.iterdir()],
        before_publishing="delivery.after_close",
    )


def _make_s3(request: pytest.FixtureRequest, terms: dict[str, Any]) -> Counterpart:
    server = request.getfixturevalue("own" if OWN_BUCKET else "minio" if request.param == MINIO else "moto")
    partner = BucketPartner(server, request.getfixturevalue("local_worker"), None, terms)
    return Counterpart(
        partner.destination,
        create_export=partner.create_export,
        receive=lambda: [*partner.read_files().values(), *(b"?" * size for size in partner.list_upload_sizes())],
        before_publishing="delivery.after_close",
    )


def _make_download(_request: pytest.FixtureRequest, terms: dict[str, Any]) -> Counterpart:
    shop = PrintShop.create(**terms)

    def receive() -> list[bytes]:
        files = map(shop.download, ExportJob.objects.filter(destination=shop.destination))
        return [content for content in files if content is not None]

    return Counterpart(
        shop.destination, create_export=shop.start, receive=receive, before_publishing="store.before_commit"
    )


def _make_link(request: pytest.FixtureRequest, terms: dict[str, Any]) -> Counterpart:
    shop = LinkShop(*map(request.getfixturevalue, ("settings", "mail_server", "local_worker")), **terms)

    def create_export() -> ExportJob:
        job = shop.offer()
        shop.pia.come()
        return job

    return Counterpart(
        shop.destination,
        create_export=create_export,
        receive=lambda: list(filter(None, [shop.pia.download()])),
        before_publishing="store.before_commit",
    )


COUNTERPARTS: dict[str, Callable[[pytest.FixtureRequest, dict[str, Any]], Counterpart]] = {
    TransportKind.SFTP: _make_sftp,
    TransportKind.S3: _make_s3,
    MINIO: _make_s3,
    TransportKind.DOWNLOAD: _make_download,
    TransportKind.LINK: _make_link,
}
"""For each transport, the function that creates its counterpart with the given terms outside the connection."""
