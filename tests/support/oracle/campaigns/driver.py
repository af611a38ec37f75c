"""Adds what campaigns need to the oracle's driver: both terms, recalls, passing days and simultaneous exports."""

from collections.abc import Collection
from concurrent.futures import Future, wait
from datetime import timedelta
from random import Random
from typing import Any, override
from unittest.mock import patch
from uuid import UUID, uuid4

from django.db import connections
from pydantic import TypeAdapter

from exports.actions.recalls import close_recalls
from exports.contacts.conditions import Conditions, OneRowPer
from exports.files.campaign_terms import NotSentRecently, RowLimit
from exports.files.selections import build_selection
from exports.models import ExportJob, RecallState, Selection
from exports.sql import execute
from exports.support import failpoints
from tests.support import transitions
from tests.support.oracle.campaigns.rules import Campaign, Recall
from tests.support.oracle.crm import Record
from tests.support.oracle.driver import USER, Driver, Hooks, Outcome, Result, Servers, describe_selection
from tests.support.oracle.terms import Mailing
from tests.support.queries import get_export
from tests.support.roles import run_as

MAX_EXPORT_SECONDS = 120


class CampaignDriver(Driver):
    """A sample depends on the contacts' numbers and on the export's ID. Both are fixed, so that a history repeats."""

    def __init__(self, servers: Servers, rng: Random) -> None:
        execute("SELECT setval(pg_get_serial_sequence('contacts', 'id'), 1)")
        super().__init__(servers, is_customized=rng.random() < 0.5)
        self.rng = rng

    @override
    def save(self, records: list[Record], deleted: Collection[str], *, over_rest: bool) -> None:
        """Use PUT, because a partial update would leave an ID's new holder with the old second address."""
        super().save(records, deleted, over_rest=True)

    def create_campaign(self, campaign: Campaign) -> UUID:
        selection = describe_selection(campaign.mailing)
        if term := campaign.not_sent:
            partners = [self.destinations[index].id for index in term.partners]
            selection["not_sent_recently"] = {"partners": partners, "days": term.days}
        if campaign.limit:
            selection["limit"] = campaign.limit._asdict()
        if self.terms[campaign.partner].is_download:
            return self._create_download(campaign.partner, Mailing(), {"selection": self._build_selection(selection)})
        job_id = UUID(bytes=self.rng.randbytes(16), version=4)
        body = {"id": job_id, "destination_id": self.destinations[campaign.partner].id, "selection": selection}
        self.call("post", "exports/", body)
        return job_id

    def _build_selection(self, described: dict[str, Any]) -> Selection:
        """Build a selection as the console does, because REST cannot start a download."""

        def read(name: str, kind: Any) -> Any:
            return TypeAdapter(kind).validate_python(described[name]) if name in described else None

        selection, _ = run_as(
            "api",
            build_selection,
            self.tenant.id,
            uuid4(),
            read("conditions", Conditions) or (),
            described.get("external_ids"),
            read("one_row_per", OneRowPer),
            not_sent_recently=read("not_sent_recently", NotSentRecently),
            limit=read("limit", RowLimit),
        )
        return selection

    def run(self, index: int, job_id: UUID, outcome: Outcome, hooks: Hooks) -> Result:
        if self.terms[index].is_download:
            return self.store_file(job_id, hooks)
        return self.run_export(index, job_id, outcome, hooks)

    def run_meanwhile(self, index: int, job_id: UUID, outcome: Outcome) -> Future[Result]:
        """Run an export to its end, from a hook of another.

        It has its own thread and failpoints. The future keeps its errors from the other export's worker.
        """

        def run() -> Result:
            try:
                return self.run(index, job_id, outcome, [])
            finally:
                connections.close_all()

        with patch.dict(failpoints._armed, clear=True):
            future = self.servers.worker.call(run)
            wait([future], timeout=MAX_EXPORT_SECONDS)
        return future

    def recall(self, job_id: UUID, recall: Recall) -> None:
        """Cancel an export too late, and then answer the task or leave it open."""
        transitions.cancel(get_export(job_id))
        if recall is not Recall.OPEN:
            assert run_as("api", close_recalls, job_id, RecallState[recall.name], closed_by=USER)

    def let_days_pass(self, days: int) -> None:
        self.let_files_expire()
        for job in ExportJob.objects.filter(tenant=self.tenant):
            transitions.backdate_history(job, timedelta(days=days))
