"""The page on which a user adds delivery evidence to an export attempt.

Adding evidence does not by itself change the export's status (invariant I6).
"""

from functools import cached_property
from typing import Any, ClassVar
from uuid import UUID

from django import forms
from django.contrib import messages
from django.db.models import Window
from django.db.models.functions import RowNumber
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect

from exports.admin.base.forms import (
    ActionForm,
    long_text,
    past_time,
    posted_data,
    radio_choice,
    short_text,
)
from exports.admin.base.views import Notice
from exports.admin.exports.action_page import ExportAction, export_url
from exports.admin.exports.situations import Situation
from exports.delivery.evidence import AccessRevoked, Document, PartnerStatement, encode
from exports.models import Destination, ExportAttemptEvent, ExportJob
from exports.states import EventKind, Status
from reconciliation.actions import UserEvidence, add_evidence
from reconciliation.admin.case import AttemptCase, load_attempt_case
from reconciliation.conf import ALIAS

MAX_FILE_BYTES = 2**63 - 1
MAX_ATTEMPTS_SHOWN = 100


class EvidenceForm(ActionForm):
    title: ClassVar[str]
    help: ClassVar[str]

    attempt_id = forms.ChoiceField(label="Attempt")
    reference = short_text("Reference", help_text="For example, a ticket number.")
    observed_at = past_time("Time of observation")
    note = long_text(
        "Note",
        required=False,
        rows=2,
        help_text="Do not include personal data of contacts.",
    )

    def __init__(self, *args: Any, attempts: list[tuple[str, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["attempt_id"].choices = attempts  # type: ignore[attr-defined] # declared above
        self.initial["attempt_id"] = attempts[0][0]
        if len(attempts) == 1:
            self.fields["attempt_id"].widget = forms.HiddenInput()

    def explain(self, case: AttemptCase) -> str:  # noqa: ARG002 - used by a subclass
        return self.help

    def make_record(self, observed_by: str) -> UserEvidence:
        raise NotImplementedError

    def get_common_values(self, observed_by: str) -> dict[str, Any]:
        given = {name: self.cleaned_data[name] for name in ("reference", "observed_at", "note")}
        return {"observed_by": observed_by, **given}


class StatementForm(EvidenceForm):
    title = "Partner's statement"
    help = "The records already prove delivery. Record it here if the partner disagrees."

    statement = radio_choice(
        "What did the partner say?",
        [
            ("received", "The file is there"),
            ("incomplete", "The file is there, but not its control file: deliver that now"),
            ("missing", "The file is not there"),
        ],
    )
    size = forms.IntegerField(
        label="Size of their file in bytes",
        required=False,
        min_value=0,
        max_value=MAX_FILE_BYTES,
        help_text="Enter the partner's values, not those from our records.",
    )
    sha256 = forms.RegexField(
        r"^[0-9A-Fa-f]{64}$",
        label="SHA-256 of their file",
        required=False,
        widget=forms.TextInput({"size": 70, "autocomplete": "off", "spellcheck": "false"}),
        error_messages={"invalid": "A SHA-256 has 64 characters: digits, and letters from a to f."},
    )

    field_order = ["attempt_id", "statement", "size", "sha256", "reference", "observed_at", "note"]

    def explain(self, case: AttemptCase) -> str:
        return self.help if case.proven_status is Status.COMPLETED else case.missing_proof

    def make_record(self, observed_by: str) -> UserEvidence:
        described = {"size": self.cleaned_data["size"], "sha256": self.cleaned_data["sha256"].lower() or None}
        statement = self.cleaned_data["statement"]
        presence = {"received": statement != "missing", "lacks_control_files": statement == "incomplete"}
        return PartnerStatement(**presence, **described, **self.get_common_values(observed_by))


class RevokedForm(EvidenceForm):
    title = "Access revoked"
    help = "Proves that the attempt can no longer deliver its file, but not whether it already did."

    def make_record(self, observed_by: str) -> UserEvidence:
        return AccessRevoked(**self.get_common_values(observed_by))


class DocumentForm(EvidenceForm):
    title = "Ticket or document"
    help = "Background for the decision. It proves nothing by itself."

    def make_record(self, observed_by: str) -> UserEvidence:
        return Document(**self.get_common_values(observed_by))


KINDS: dict[str, type[EvidenceForm]] = {"statement": StatementForm, "revoked": RevokedForm, "document": DocumentForm}


class EvidenceView(ExportAction):
    name = "evidence"
    label = "Add evidence to the record"
    title = submit_label = "Add evidence"
    permission = "reconcile_exportjob"
    template_name = "admin/reconciliation/evidence.html"

    @classmethod
    def accepts(cls, _request: HttpRequest, situation: Situation) -> bool:
        job = situation.job
        return bool(situation.history.events) and not _is_settled(job)

    @cached_property
    def attempts(self) -> list[tuple[str, str]]:
        return _find_attempts(self.record)

    def intercept(self) -> HttpResponse | None:
        if _is_settled(self.record):
            reason = "The outcome of a download needs no evidence."
        elif not self.attempts:
            reason = "No worker has started this export, so there is nothing to add."
        else:
            return None
        return self.render_notice(Notice("grey", reason), status=200)

    def get_form(self, _form_class: object = None) -> EvidenceForm:
        return KINDS.get(self.request.GET.get("kind", ""), StatementForm)(
            posted_data(self.request), attempts=self.attempts
        )

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        context = super().get_context_data(**kwargs)
        form = context["form"]
        return context | {
            "kinds": [(name, kind.title, type(form) is kind) for name, kind in KINDS.items()],
            "explanation": form.explain(load_attempt_case(self.record)),
        }

    def act(self, form: EvidenceForm) -> HttpResponse:
        """Store the evidence unless an identical record exists, so that submitting the form twice is harmless."""
        job = self.record
        attempt_id = UUID(form.cleaned_data["attempt_id"])
        evidence = form.make_record(self.actor)
        same = {
            "job_id": job.id,
            "attempt_id": attempt_id,
            "kind": EventKind.DELIVERY_EVIDENCE,
            "detail": encode(evidence),
        }
        recorded = ExportAttemptEvent.objects.filter(**same).exists()
        if not recorded and not add_evidence(job.tenant_id, job.id, attempt_id, evidence):
            return self.render_not_found()
        if isinstance(evidence, PartnerStatement) and evidence.lacks_control_files:  # Poll the partner immediately.
            Destination.objects.using(ALIAS).filter(id=job.destination_id).update(polled_at=None)
        messages.success(self.request, "The evidence was added.")
        return HttpResponseRedirect(
            export_url(job.id, "reconcile" if job.status == Status.OUTCOME_UNKNOWN else "change")
        )


def _find_attempts(job: ExportJob) -> list[tuple[str, str]]:
    claimed = ExportAttemptEvent.objects.filter(job_id=job.id, kind=EventKind.CLAIMED)
    numbered = claimed.annotate(number=Window(RowNumber(), order_by="id"))
    newest = numbered.order_by("-id").values_list("attempt_id", "number")[:MAX_ATTEMPTS_SHOWN]
    return [(str(attempt_id), f"Attempt {number}") for attempt_id, number in newest]


def _is_settled(job: ExportJob) -> bool:
    """Return whether evidence is pointless. Only a database rewind can make a download's outcome unknown."""
    return job.destination.traits.stores_files and job.status != Status.OUTCOME_UNKNOWN
