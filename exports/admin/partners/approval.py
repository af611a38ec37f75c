"""The page for approving or declining a contract version.

It shows what the version changes, and the result of its connection test.
"""

from collections.abc import Sequence
from dataclasses import replace
from datetime import timedelta
from functools import cached_property
from itertools import chain
from typing import Any, Final

from django import forms
from django.contrib import messages
from django.core.exceptions import BadRequest, PermissionDenied
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.html import format_html, format_html_join
from pydantic import ValidationError

from exports.access import UNCONFIRMED_ALIAS, actor_name
from exports.actions.change_contract import (
    ApprovalResult,
    decide_contract,
    find_possible_authors,
    has_overwrite_risk,
    is_tested,
    list_baseline_choices,
    propose_contract,
    request_connection_test,
)
from exports.actions.proposed_schedules import (
    ScheduleChange,
    get_meaning,
    list_changes_on_approval,
    list_portable,
    read_proposed,
)
from exports.actions.schedule_checks import (
    EarlyRun,
    find_clashing_exports,
    find_overlap,
    list_early_runs,
    list_exports_left_waiting,
)
from exports.admin.base import navigation
from exports.admin.base.access import audit, may, require_permission
from exports.admin.base.buttons import Button, Style, SubmitButton
from exports.admin.base.colleagues import advise, ask_second_person
from exports.admin.base.forms import ActionForm, long_text, radio_choice
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import Breadcrumbs, Notice, RecordType
from exports.admin.contract_text import list_changes
from exports.admin.match_counts import CountPrecision, may_count
from exports.admin.partners import declined
from exports.admin.partners.base import PartnerFormPage, destination_url, find_public_key, version_url
from exports.admin.partners.effect import (
    list_schedule_changes,
    review_effect,
    review_exclusions,
    suggest_opt_out_marks,
)
from exports.admin.partners.forms import get_connection_form
from exports.admin.schedules.notices import offer_cancellation, warn_of_rejections
from exports.choices import Approval, BaselineChoice
from exports.contracts.connection_report import ConnectionReport
from exports.contracts.contract import Contract, list_problems
from exports.contracts.drafts import Draft
from exports.contracts.versions import Versions, get_decision, load_versions, read_contract
from exports.models import AuditEntry, ConnectionTest, ContractDecision, Destination, DestinationContract, Tenant
from exports.queries.evidence_text import format_actor
from exports.transports.base import get_transport, get_transport_class

VERSION: Final = RecordType(
    DestinationContract.objects.select_related("destination__tenant", "decision"),
    "destination__tenant_id",
    navigation.PARTNERS,
)
APPROVE: Final = "confirm_destinationcontract"
REFRESH_SECONDS: Final = 2
MAX_TEST_START_DELAY: Final = timedelta(seconds=30)
"""How soon a connection test is expected to start.

If the test has not started after this time, the page suggests a cause for the delay.
"""

_REFUSALS: Final = {
    ApprovalResult.ALREADY_DECIDED: "Another user has already decided on this version. Nothing was changed.",
    ApprovalResult.SUPERSEDED: "A later version has replaced this one. Nothing was changed.",
    ApprovalResult.SAME_USER: "You count as an author of this version. Another person must approve it.",
    ApprovalResult.NOT_TESTED: "The connection test has not passed. Nothing was changed.",
    ApprovalResult.OVERWRITE_RISK_NOT_ACCEPTED: "The server can overwrite files. Accept that risk to approve.",
    ApprovalResult.OVERLAPS: "This version conflicts with another contract. Nothing was changed.",
    ApprovalResult.SCHEDULE_NAME_TAKEN: (
        "A proposed schedule has the name of one that lists contacts by ID or that an erasure has changed, and both "
        "would send. Decline this version, and apply the file without that schedule. Nothing was changed."
    ),
    ApprovalResult.SCHEDULES_OVERLAP: "Two schedules would send the same file at once. Nothing was changed.",
    ApprovalResult.EXPORTS_CLASH: "Waiting exports could repeat or overwrite each other. Nothing was changed.",
    ApprovalResult.BASELINE_NOT_CHOSEN: "Confirm what happens to the partner's list. Nothing was changed.",
}
_BASELINE_LABELS: Final = {
    BaselineChoice.SAME_LIST: "Same list: the partner keeps its contacts. The next file repeats all rows and removals.",
    BaselineChoice.NEW_LIST: "New list: the partner replaces its list with the next file, which has no removals.",
}


class DecisionForm(ActionForm):
    """The form for approving or declining a contract version.

    For some contract changes, the approver must choose whether to keep or reset the partner's delta baseline.
    """

    reason = long_text("Reason", help_text="Saved permanently in the audit log.", rows=2)

    def __init__(
        self,
        *args: Any,
        choices: Sequence[BaselineChoice],
        has_risk: bool,
        early_runs: Sequence[EarlyRun],
        needs_reason: bool,
        **kwargs: Any,
    ) -> None:
        super().__init__(*args, **kwargs)
        if not needs_reason:
            del self.fields["reason"]

        is_approving = self.data.get("do") != "decline"
        if early_runs:
            self.fields["accepts_early_runs"] = forms.BooleanField(
                label="I accept that the next file goes early",
                help_text=" ".join(early_run.describe() for early_run in early_runs),
                required=is_approving,
                error_messages={"required": "Agree to the early file, or approve this version after its time."},
            )
            self.order_fields(["accepts_early_runs"])
        if has_risk:
            self.fields["accepts_overwrite_risk"] = forms.BooleanField(
                label="I accept that the server can overwrite a file",
                required=is_approving,
                error_messages={"required": "Accept the risk, or decline this version."},
            )
            self.order_fields(["accepts_overwrite_risk"])
        if choices:
            self.fields["baseline"] = radio_choice(
                "The partner's list",
                [(choice, _BASELINE_LABELS[choice]) for choice in choices],
                help_text="The partner gets only changes. Check with it before you approve this version.",
                required=is_approving,
                error_messages={"required": "Confirm what happens to the partner's list."},
            )
            self.order_fields(["baseline"])


class VersionView(PartnerFormPage):
    """The page that shows one version of a contract.

    Each button submits an action in the `do` parameter: `test`, `adapt`, `approve`, `decline`, `continue` or
    `give_up`.
    """

    parent = VERSION
    permission = "view_destinationcontract"
    stale_guard = StaleGuard.STATE
    template_name = "admin/exports/partner/version.html"
    form_class = DecisionForm
    title = "Contract with {record.destination}, version {record.version}"
    allows_archived = True
    record: DestinationContract

    @cached_property
    def destination(self) -> Destination:
        return self.record.destination

    @cached_property
    def test(self) -> ConnectionTest | None:
        return self.record.connection_tests.order_by("-requested_at").first()

    @cached_property
    def report(self) -> ConnectionReport:
        report_class = get_transport_class(self.destination.kind).report_class
        if self.test and self.test.report:
            return report_class.model_validate(self.test.report)
        return report_class()

    @property
    def is_proposed(self) -> bool:
        return self.versions.proposed == self.record

    @property
    def is_testing(self) -> bool:
        return self.test is not None and self.test.finished_at is None

    @cached_property
    def is_own(self) -> bool:
        """Whether the user counts as an author of the proposed version, so that declining it is a withdrawal."""
        return self.actor in find_possible_authors(self.versions)

    @cached_property
    def needs_other_approver(self) -> bool:
        """Whether someone other than the current user must approve this contract version.

        This is true if the user is one of the version's authors and the tenant does not allow self-approval.
        """
        return self.actor in _find_barred_approvers(self.destination.tenant, self.versions)

    @cached_property
    def is_ready(self) -> bool:
        """Whether the contract version is ready for approval.

        A version must normally pass a connection test first. The exception is a version that would send a stored
        credential to a different server or account. Such a version cannot be tested until it is approved.
        """
        return self.versions.redirects_credential(self.record.terms) or is_tested(self.record)

    @cached_property
    def baseline_choices(self) -> tuple[BaselineChoice, ...]:
        """The choices offered to the approver: keep or reset the delta baseline.

        The baseline records which contacts were already sent. The next delta is computed from it.
        """
        if not self.is_proposed or self.needs_other_approver:
            return ()
        return list_baseline_choices(self.versions)

    @cached_property
    def schedule_changes(self) -> list[ScheduleChange]:
        return list_changes_on_approval(self.record) if self.is_proposed else []

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | self._get_questions()

    def _get_questions(self) -> dict[str, Any]:
        """Return the arguments that tell `DecisionForm` what to ask."""
        may_approve = self.is_proposed and not self.needs_other_approver
        # The author gave a reason with the proposal, and has nobody else to explain the decision to.
        decides_alone = self.record.created_by == self.actor and self.destination.tenant.allows_self_approval
        return {
            "choices": self.baseline_choices,
            "has_risk": may_approve and has_overwrite_risk(self.record),
            "early_runs": list_early_runs(self.schedule_changes) if may_approve else [],
            "needs_reason": not decides_alone,
        }

    @cached_property
    def overlap(self) -> str:
        """How this version overlaps another partner's contract, or its schedules or exports each other, if it does."""
        contract = read_contract(self.record.id)
        if contract is None or not (self.is_proposed and self.is_ready):
            return ""
        transport = get_transport(contract, self.destination)
        if overlap := transport.find_overlap(has_access=is_tested(self.record)):
            return overlap.describe(self.destination.tenant_id)
        if schedules := find_overlap(self.destination, self.schedule_changes):
            return f"{schedules.describe()} Do that in the partner file, and apply it again."
        if clash := find_clashing_exports(self.destination, contract):
            return clash.describe()
        return ""

    def get_breadcrumbs(self) -> Breadcrumbs:
        return [*self.trail, (self.destination.name, destination_url(self.destination))]

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        version = self.record
        earlier = self._find_previous_approved()
        context = super().get_context_data(
            version=version,
            earlier=earlier,
            status_notice=self._describe_state(),
            decision_buttons=self._choose_decision_buttons(),
            author_buttons=self._choose_author_buttons(),
            authors=self.versions.authors if self.is_proposed else [version.created_by],
            may_test=self.versions.may_test(version) and not self.destination.archived_at,
            redirects_credential=self.is_proposed and self.versions.redirects_credential(version.terms),
            **kwargs,
        )
        contract = read_contract(version.id)
        if contract is None:
            return context

        before = read_contract(earlier.id) if earlier else None
        changes = list_changes(before, contract.shown_terms, self.contact_fields)
        waiting_exports = list_exports_left_waiting(self.schedule_changes)

        context["changes"] = changes + list_schedule_changes(self.schedule_changes)
        context["waiting_notices"] = [offer_cancellation(self.request, waiting) for waiting in waiting_exports]
        context["name_for_selections"] = contract.name_for_selections
        context["may_arrive_out_of_order"] = contract.is_sequential and not contract.proof.can_fence
        if version == self.versions.base and context["may_test"]:
            suggested_terms = self.report.suggest_changes(contract.connection)
            context["suggestions"] = list_changes(contract, suggested_terms, self.contact_fields)
        # The page keeps reloading during a test, and should not count the contacts each time.
        if self.is_proposed and not self.is_testing:
            context |= self._describe_proposal(before, contract)
        return context

    def _choose_decision_buttons(self) -> list[Button]:
        if not self.is_proposed or self.is_testing or not may(self.request, APPROVE):
            return []
        decline = SubmitButton("Withdraw" if self.is_own else "Decline", name="do", value="decline")
        if self.needs_other_approver or not self.is_ready or self.overlap:
            return [decline]
        return [SubmitButton("Approve", Style.PRIMARY, name="do", value="approve"), decline]

    def _choose_author_buttons(self) -> list[Button]:
        if not declined.may_continue(self.request, self.record, self.versions):
            return []
        buttons: list[Button] = [SubmitButton("Continue from this version", Style.PRIMARY, name="do", value="continue")]
        if declined.awaits_answer(self.request, self.record, self.versions):
            buttons.append(SubmitButton("Give up this change", name="do", value="give_up"))
        return buttons

    def read_state(self) -> object:
        if not self.is_proposed or self.record.schedules is None:
            return []
        # An approval overwrites the partner's schedules.
        return [get_meaning(schedule) for schedule in list_portable(self.destination)]

    def is_form_stale(self) -> bool:
        # Declining overwrites nothing, and `act()` explains better why a version is no longer proposed.
        return self.request.POST["do"] == "approve" and self.is_proposed and super().is_form_stale()

    def _find_previous_approved(self) -> DestinationContract | None:
        for approved in self.versions.approved:  # newest first
            if approved.version < self.record.version:
                return approved
        return None

    def _describe_proposal(self, before: Contract | None, contract: Contract) -> dict[str, Any]:
        """Return the context that an approver needs: the effect, the risks and what the partner must set up."""
        destination = self.destination
        fields = self.contact_fields
        precision = self._authorize_count(before, contract)
        is_unverified = self.report.refuses_taken_names is None and not contract.proof.overwrites

        context: dict[str, Any] = {
            **review_effect(self.request, destination, before, contract, fields, precision=precision),
            "rejected_schedules": warn_of_rejections(destination, contract, self.schedule_changes),
            "has_overwrite_risk": has_overwrite_risk(self.record),
            "may_have_overwrite_risk": self.is_ready and is_unverified and destination.traits.has_server,
            **review_exclusions(self.request, contract, fields, read_proposed(self.record) or ()),
            "opt_out_notice": suggest_opt_out_marks(self.request, contract, fields),
            "handouts": get_connection_form(destination.kind).list_handouts(contract, destination),
        }
        if destination.active_contract_id is None and destination.traits.has_server:
            context["shared_folder_notice"] = _warn_of_shared_folder(self.record)
        if before is None or before.connection.credential != contract.connection.credential:
            context["public_key"] = find_public_key(contract.connection.credential)
        return context

    def _authorize_count(self, before: Contract | None, contract: Contract) -> CountPrecision:
        """Return how much the user may know about the number of selected contacts. A rounded total is audited."""
        if may_count(self.request, contract, before):
            return CountPrecision.EXACT
        # An author chooses the conditions, and could probe contacts with them. Self-approval does not change that.
        if not may(self.request, APPROVE) or self.is_own:
            return CountPrecision.WITHHELD
        AuditEntry.objects.record_preview(self.actor, "Counted contacts", self.destination.tenant_id, self.get_title())
        return CountPrecision.ROUNDED

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        response = super().get(request, *args, **kwargs)
        if self.is_testing:
            response["Refresh"] = str(REFRESH_SECONDS)
        return response

    def post(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        version = self.record
        match request.POST.get("do"):
            case "test":
                require_permission(request, "change_destination")
                if request_connection_test(version, self.actor):
                    return redirect(version_url(version))
                return self._refuse(Notice("amber", "This version cannot be tested now."))
            case "adapt":
                require_permission(request, "add_destinationcontract")
                return self._adapt_to_server()
            case "approve" | "decline":
                require_permission(request, APPROVE)
                return super().post(request, *args, **kwargs)
            case "continue" | "give_up" as answer:
                if not declined.may_continue(request, version, self.versions):
                    raise PermissionDenied
                return self._continue_editing() if answer == "continue" else self._give_up()
        raise BadRequest("Unknown action.")

    def act(self, form: DecisionForm) -> HttpResponse:
        approves = self.request.POST["do"] == "approve"
        is_own = self.is_own  # A decided version has no authors.
        baseline = form.cleaned_data.get("baseline")
        result = decide_contract(
            self.record,
            Approval.CONFIRMED if approves else Approval.DECLINED,
            decided_by=self.actor,
            reason=form.cleaned_data.get("reason", ""),
            baseline=BaselineChoice(baseline) if baseline else None,
            accepts_overwrite_risk=form.cleaned_data.get("accepts_overwrite_risk", False),
            allow_same_user=self.destination.tenant.allows_self_approval,
        )
        if result is not ApprovalResult.RECORDED:
            return self._refuse(Notice("amber", _REFUSALS[result]))
        outcome = "is in force"
        if not approves:
            outcome = "was withdrawn" if is_own else "was declined"
        messages.success(self.request, f"Version {self.record.version} {outcome}.")
        return redirect(destination_url(self.destination))

    def _continue_editing(self) -> HttpResponse:
        version = self.record
        read_contract(version.id)  # Raises NewerDataError, because a draft would drop the options of a newer release.
        with transaction.atomic():
            draft = Draft(self.destination, self.actor, self.versions)
            declined.restore_edits(draft, version, self._find_previous_approved())
            audit(self.request, declined.CONTINUED, version, tenant_id=self.destination.tenant_id)
        messages.success(self.request, f"Your draft now has the changes of version {version.version}.")
        if version.schedules is not None:
            messages.warning(self.request, "A draft has no schedules. To change those, apply the partner file again.")
        return redirect(destination_url(self.destination, "contract"))

    def _give_up(self) -> HttpResponse:
        audit(self.request, declined.GAVE_UP, self.record, tenant_id=self.destination.tenant_id)
        return redirect(destination_url(self.destination))

    def _refuse(self, notice: Notice) -> HttpResponse:
        form = DecisionForm(initial=self.request.POST.dict(), **self._get_questions())
        return self.render(form=form, notice=notice, status=409)

    def _adapt_to_server(self) -> HttpResponse:
        """Propose a version with the settings that the connection test suggests, and open the latest version."""
        version = self.record
        contract = read_contract(version.id)
        if contract is not None and version == self.versions.base:
            suggested_terms = self.report.suggest_changes(contract.connection)
            try:
                adapted = Contract.from_flat(contract.model_dump() | suggested_terms)
            except ValidationError as error:
                notes = tuple(chain.from_iterable(list_problems(error).values()))
                link = ("Edit contract", destination_url(self.destination, "contract_file"))
                return self._refuse(Notice("amber", "These settings require further changes.", notes, (link,)))
            propose_contract(
                self.destination,
                adapted,
                expected_version=self.versions.latest_number,
                reason=f"{version.reason}\nAdapted to the connection test of version {version.version}.",
                proposed_by=self.actor,
            )

        latest = load_versions(self.destination).all[0]
        return redirect(version_url(latest))

    def _describe_state(self) -> Notice:
        if decision := get_decision(self.record):
            return _describe_decision(decision)
        if not self.is_proposed:
            return Notice("grey", "A later version replaced this one before a decision was made.")
        if self.test and self.is_testing:
            return _describe_running_test(self.test)
        if not self.is_ready:
            contract = read_contract(self.record.id)
            if contract and contract.connection.lacks_credential:
                step = "edit the contract and enter one, so that it can be approved"
                advice = advise(self.request, self.destination.tenant_id, "add_destinationcontract", step)
                return Notice("amber", f"No password or key is stored. {advice}")
            return Notice("amber", "The connection test must pass before this version can be approved.")
        if self.overlap:
            return Notice("amber", "This version cannot be approved.", (self.overlap,))
        for_others = advise_on_approval(self.request, self.destination.tenant, self.versions)
        return for_others or Notice("blue", "This version is waiting for approval.")


def _warn_of_shared_folder(version: DestinationContract) -> Notice | None:
    """Name the tenant's partners that have a new partner's account and folder.

    Whoever changes `name` in a partner file may expect a rename, but adds a partner.
    """
    others = Destination.objects.filter(
        tenant_id=version.destination.tenant_id,
        archived_at=None,
        active_contract__account=version.account,
        active_contract__location=version.location,
    ).order_by("name")
    if not others:
        return None

    subject = "Another partner has" if len(others) == 1 else "Other partners have"
    names = format_html_join(", ", '<a href="{}">{}</a>', ((destination_url(other), other.name) for other in others))
    consequence = (
        f"{version.destination.name} is a separate, new partner. "
        "If this version is approved, the same people could be sent to that folder twice."
    )
    advice = (
        "If a rename was meant, decline this version. A partner is renamed in its settings. "
        "Rename this new one first, so that its name is free for the existing one."
    )
    return Notice("amber", format_html("{} the same delivery folder: {}.", subject, names), (consequence, advice))


def _find_barred_approvers(tenant: Tenant, versions: Versions) -> set[str]:
    """Return the actors whom the two-person rule keeps from approving the proposed version."""
    if tenant.allows_self_approval:
        return set()
    return find_possible_authors(versions)


def advise_on_approval(request: HttpRequest, tenant: Tenant, versions: Versions) -> Notice | None:
    """Say who can approve the proposed version, or what to do if nobody can. Return None if this user can."""
    authors = versions.authors
    barred = _find_barred_approvers(tenant, versions)
    if may(request, APPROVE) and actor_name(request.user) not in barred:
        return None

    notice = ask_second_person(request, tenant, APPROVE, "approve this version", first_persons=authors)
    if barred.difference(authors):  # It would otherwise seem that an administrator has been overlooked.
        return replace(notice, notes=(*notice.notes, UNCONFIRMED_ALIAS))
    return notice


def _describe_decision(decision: ContractDecision) -> Notice:
    notes = [decision.reason] if decision.reason else []
    if decision.baseline:
        notes.append(_BASELINE_LABELS[BaselineChoice(decision.baseline)])

    actor = format_actor(decision.decided_by)
    if decision.decision == Approval.CONFIRMED:
        if decision.is_self_approved:
            notes.append("They count as one of its authors.")
        return Notice("green", f"{actor} approved this version.", tuple(notes))
    if decision.is_self_approved:
        return Notice("grey", f"{actor} withdrew this version.", tuple(notes))
    return Notice("grey", f"{actor} declined this version.", tuple(notes))


def _describe_running_test(test: ConnectionTest) -> Notice:
    notes = []
    if test.started_at is None and timezone.now() - test.requested_at > MAX_TEST_START_DELAY:
        notes.append("The test has not started. Check the Health page for a stopped process.")
    return Notice("blue", "The connection is being tested.", tuple(notes))
