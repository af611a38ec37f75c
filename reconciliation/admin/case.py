"""Shared code for the pages that reconcile or correct an export's outcome.

This module provides a summary of the delivery evidence and a base form.
"""

from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import Any

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.html import format_html
from django.utils.safestring import SafeString

from exports.admin.base.formats import time_tag
from exports.admin.base.forms import INCOMPLETE_FORM, ActionForm, hidden_uuid, posted_data
from exports.admin.base.views import ALWAYS, Notice
from exports.admin.exports.action_page import ExportAction, export_url, render_busy
from exports.admin.status_text import BUSY_UNKNOWN, describe_decision
from exports.delivery.evidence import PartnerStatement, decode
from exports.delivery.facts import Case
from exports.delivery.proof_rules import UNPROVEN, Conclusion, Evaluator, Verdict, evaluate
from exports.models import ExportAttemptEvent, ExportJob
from exports.queries import delivery_case
from exports.queries.delivery_case import load_contracts, read_expected_file
from exports.queries.evidence_text import EvidenceSide, classify_evidence, describe_evidence, format_actor
from exports.states import EventKind, FailureReason, Status
from reconciliation.actions import (
    STATUS_BY_CONCLUSION,
    DecisionResult,
    count_evidence,
    evaluate_for_user,
    find_event,
    find_export,
)

MAX_EVIDENCE_SHOWN = 500
MAX_INTEGER = 2_147_483_647


@dataclass(frozen=True, slots=True)
class AttemptCase:
    job: ExportJob
    evidence_count: int
    evidence: tuple[tuple[EvidenceSide, str, datetime], ...]
    verdict: Verdict | None
    reconciled: ExportAttemptEvent | None
    corrected: ExportAttemptEvent | None

    @property
    def sides(self) -> list[tuple[str, list[tuple[str, datetime]]]]:
        """The evidence in three groups: "For delivery", "Against delivery" and "Inconclusive".

        Each group has a title and a list of (description, time) pairs.
        """
        titles = {
            EvidenceSide.FOR: "For delivery",
            EvidenceSide.AGAINST: "Against delivery",
            EvidenceSide.INCONCLUSIVE: "Inconclusive",
        }
        return [
            (title, [(text, at) for side, text, at in self.evidence if side is wanted])
            for wanted, title in titles.items()
        ]

    @property
    def proven_status(self) -> Status | None:
        """The export status that the evidence proves: `Completed`, `Failed`, or None if neither is proved."""
        return STATUS_BY_CONCLUSION.get(self.verdict.conclusion) if self.verdict else None

    @property
    def conclusion(self) -> str:
        if self.verdict is None:
            return "The evidence cannot be evaluated, because the attempt's contract or file is not on record."
        texts = {
            Status.COMPLETED: "The records prove that it arrived.",
            Status.FAILED: "The records prove that it did not arrive.",
            None: "The records prove neither outcome.",
        }
        conclusion = texts[self.proven_status]
        return conclusion if self.verdict.reason == UNPROVEN.reason else f"{conclusion} {self.verdict.reason}"

    @property
    def missing_proof(self) -> str:
        """A message that explains what the partner must confirm to prove the delivery.

        If neither the file's size nor its SHA-256 would be enough, the message explains that the partner
        cannot prove the delivery.
        """
        case = delivery_case.load_case(self.job)
        if case is not None and _would_prove(case, size=case.files[0].size):
            return "To prove delivery, the partner must confirm the file's size or SHA-256."
        if case is not None and _would_prove(case, sha256=case.files[0].sha256):
            return "To prove delivery, the partner must confirm the file's SHA-256. Its size alone is not enough."
        return "Given the other records, a statement by the partner cannot prove that this attempt's file arrived."


def _would_prove(case: Case, *, size: int | None = None, sha256: str | None = None) -> bool:
    statement = PartnerStatement(
        received=True, size=size, sha256=sha256, reference="", observed_by="", observed_at=timezone.now()
    )
    return evaluate(case.with_evidence(statement), Evaluator.USER).conclusion is Conclusion.COMPLETED


def load_attempt_case(shown: ExportJob) -> AttemptCase:
    """Load an export's current attempt and its evidence, without taking any locks.

    The caller must already have checked that the user may access the export.
    """
    job = find_export(shown.tenant_id, shown.id)
    assert job is not None, "no export is ever deleted"  # noqa: S101 - the export was just read
    count = count_evidence(job.id, job.attempt_id)  # counted first, so that later evidence is detected
    return AttemptCase(
        job=job,
        evidence_count=count,
        evidence=_read_evidence(job),
        verdict=evaluate_for_user(job),
        reconciled=find_event(job, EventKind.RECONCILED),
        corrected=find_event(job, EventKind.CORRECTED),
    )


def _read_evidence(job: ExportJob) -> tuple[tuple[EvidenceSide, str, datetime], ...]:
    attempt_events = {"job_id": job.id, "attempt_id": job.attempt_id, "kind": EventKind.DELIVERY_EVIDENCE}
    latest = ExportAttemptEvent.objects.filter(**attempt_events).order_by("-id")[:MAX_EVIDENCE_SHOWN]
    records = [(decode(event.detail), event.recorded_at) for event in reversed(latest)]
    contract = load_contracts([job])[job.id] if records else None
    terms = contract.proof if contract else None
    return tuple(
        (classify_evidence(record, read_expected_file(job), terms), describe_evidence(record), at)
        for record, at in records
    )


def describe_earlier_decision(event: ExportAttemptEvent) -> SafeString:
    by = f" by {format_actor(event.observed_by)}"
    return format_html("{}, {}.", describe_decision(event, by), time_tag(event.recorded_at))


def describe_consequences(
    case: AttemptCase, new_status: Status, reason: FailureReason | None = None
) -> list[str | SafeString]:
    """Return messages that describe the consequences of changing the export's status to `new_status`.

    The messages also cover the effect on any replacement exports.
    """
    job = case.job
    arrived = new_status is Status.COMPLETED
    if job.replaces_job_id is not None:
        is_replaceable = not arrived and reason is not FailureReason.ORIGINAL_DELIVERED
        return [
            "The original export can be replaced again."
            if is_replaceable
            else "The original export can no longer be replaced."
        ]
    if not arrived:
        return ["The export is marked as failed. Nothing is resent automatically."]
    replacements = ExportJob.objects.filter(tenant_id=job.tenant_id, replaces_job_id=job.id).order_by("created_at")
    return [
        "The export is marked as delivered and can no longer be replaced.",
        *filter(None, map(_describe_duplicate, replacements)),
    ]


def _describe_duplicate(other: ExportJob) -> SafeString | None:
    texts = {
        Status.QUEUED: "is waiting. It will not be sent.",
        Status.RUNNING: "is being prepared. It will not be sent.",
        Status.DELIVERING: "is being sent now and cannot be stopped: the partner may get the file twice.",
        Status.COMPLETED: "was delivered as well: the partner has the file twice.",
        Status.OUTCOME_UNKNOWN: "may also have arrived: its outcome is unknown.",
    }
    text = texts.get(Status(other.status))
    template = 'The <a href="{}">replacement</a> {}'
    return format_html(template, export_url(other.id), text) if text else None


class _InitialValueBoundField(forms.BoundField):
    """A bound field that always renders its initial value, even in a bound form."""

    def value(self) -> object:
        return self.initial


class CaseForm(ActionForm):
    """Base form for reconciling or correcting the outcome of an export attempt.

    The form is rejected if new delivery evidence arrived after the page was rendered. To detect this, a hidden
    field stores the number of evidence records.
    """

    attempt_id = hidden_uuid()
    evidence_count = forms.IntegerField(  # type: ignore[call-arg] # the stubs lack bound_field_class
        bound_field_class=_InitialValueBoundField,
        widget=forms.HiddenInput(),
        min_value=0,
        max_value=MAX_INTEGER,
        error_messages={"required": INCOMPLETE_FORM, "invalid": INCOMPLETE_FORM},
    )

    def __init__(self, *args: Any, case: AttemptCase, **kwargs: Any) -> None:
        current = {"attempt_id": case.job.attempt_id, "evidence_count": case.evidence_count}
        super().__init__(*args, initial=current | kwargs.pop("initial", {}), **kwargs)
        self.case = case

    def clean(self) -> dict[str, Any]:
        """Add a validation error if new delivery evidence was recorded after the form was rendered."""
        seen = self.cleaned_data.get("evidence_count")
        if seen is not None and seen != self.case.evidence_count:
            self.add_error(
                "evidence_count", "New evidence was added. Nothing was recorded. Review it and submit again."
            )
        return self.cleaned_data


class CaseAction(ExportAction):
    """A page on which a user decides an export's outcome, beside the evidence."""

    reauthenticate_on = ALWAYS
    template_name = "admin/reconciliation/case.html"

    @cached_property
    def case(self) -> AttemptCase:
        return load_attempt_case(self.record)

    def find_obstacle(self) -> Notice | None:
        """Return why no decision is possible, so that the user does not fill in the form in vain."""
        raise NotImplementedError

    def list_choices(self) -> list[tuple[str, list[str | SafeString]]]:
        """Return the label and the consequences of each possible decision."""
        raise NotImplementedError

    def intercept(self) -> HttpResponse | None:
        notice = self.find_obstacle()
        return self.render_notice(notice) if notice else None

    def get_form_kwargs(self) -> dict[str, Any]:
        return {"data": posted_data(self.request), "case": self.case}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(case=self.case, choices=self.list_choices(), explains_status=True, **kwargs)

    def respond(self, result: DecisionResult, *, recorded: str, changed: str) -> HttpResponse:
        """Report the result of a decision, with the message `recorded` or, if the export has moved on, `changed`."""
        if result is DecisionResult.RECORDED:
            messages.success(self.request, recorded)
            return redirect(self.get_back_url())
        if result is DecisionResult.NO_RESPONSE:
            return render_busy(self.request, BUSY_UNKNOWN, export_url(self.record.id))
        if result is DecisionResult.NOT_FOUND:
            return self.render_not_found()
        del self.case
        if (
            result in {DecisionResult.AGAINST_EVIDENCE, DecisionResult.NEW_EVIDENCE}
            and (form := self.get_form()).errors
        ):
            return self.form_invalid(form)  # Validating against the current evidence shows the error.
        return self.render_notice(self.find_obstacle() or Notice("amber", changed))
