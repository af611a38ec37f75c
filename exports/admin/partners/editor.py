"""The four-step contract editor. A user edits a private draft in steps 1 to 3, and proposes the draft in step 4."""

from collections.abc import Sequence
from contextlib import suppress
from functools import cached_property
from typing import Any, ClassVar, Final, NamedTuple

from django import forms
from django.contrib import messages
from django.db import OperationalError
from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect
from django.utils.decorators import method_decorator
from django.utils.functional import SimpleLazyObject
from django.views.decorators.debug import sensitive_post_parameters
from pydantic import ValidationError

from exports.actions.change_contract import propose_contract
from exports.actions.proposed_schedules import list_changes_on_approval
from exports.admin.base.access import authorize_preview
from exports.admin.base.forms import ActionForm, long_text
from exports.admin.base.purposes import NEEDS_ANSWER
from exports.admin.base.stale_forms import StaleGuard, get_shown_digest, is_stale, refuse_stale_form
from exports.admin.base.views import reject_null_characters
from exports.admin.conditions import check_typed_conditions
from exports.admin.contract_text import get_label, list_changes
from exports.admin.match_counts import WITHHELD, CountPrecision, may_count
from exports.admin.partners.base import (
    PartnerFormPage,
    PartnerPage,
    destination_url,
    find_public_key,
    version_url,
)
from exports.admin.partners.effect import review_effect, review_exclusions, suggest_opt_out_marks
from exports.admin.partners.forms import ConnectionForm, FileForm, SelectionStepForm, StepForm, get_connection_form
from exports.admin.partners.formsets import parse_header_row
from exports.admin.partners.mailing import describe_suggestion, has_addresses, suggest_mailing
from exports.admin.schedules.notices import warn_of_rejections
from exports.contacts.conditions import FilterEntry, read_stored
from exports.contacts.fields import EXTERNAL_ID
from exports.contracts.contract import ContentTerms, flatten, list_problems
from exports.contracts.drafts import Draft, find_problems, make_contract, make_preview_contract
from exports.contracts.presets import load_presets
from exports.contracts.versions import read_contract
from exports.errors import SelectionError
from exports.files.opt_outs import is_unanswered
from exports.files.preview import preview_file
from exports.files.source import ContactQuery
from exports.models import Contact

STEPS: Final = {
    "contract": "Connection",
    "contract_selection": "Contacts and columns",
    "contract_file": "File and delivery",
    "contract_review": "Test and approve",
}
"""Maps URL name suffixes to the titles of the editor's steps."""
_GOTO_TARGETS: Final = (*STEPS, "change")
"""The pages that a `goto` button may open. The last is the partner's own page."""
_ADDING_COMMANDS: Final = ("-add", "-group", "-or", "-join")
MAX_FIELD_OPTIONS: Final = 3_000
"""How many options the columns' field pickers may have in all. Beyond that, rows.js fills a picker when it is used."""


class DraftProblem(NamedTuple):
    step: str
    message: str


class EditorPage(PartnerPage):
    """A page of the contract editor. It loads the user's draft and provides the links between steps."""

    permission = "add_destinationcontract"
    title = "Contract with {record}"
    step: ClassVar[str]

    @cached_property
    def draft(self) -> Draft:
        return Draft(self.destination, self.actor, self.versions)

    @cached_property
    def step_forms(self) -> dict[str, type[StepForm]]:
        connection = get_connection_form(self.destination.kind)
        return {"contract": connection, "contract_selection": SelectionStepForm, "contract_file": FileForm}

    @cached_property
    def problems(self) -> list[DraftProblem]:
        """What keeps the draft from being proposed, and in which step the user can correct it."""
        step_by_term: dict[str, str] = {}
        for step, form in self.step_forms.items():
            step_by_term |= dict.fromkeys(form.list_terms(self.destination.kind), step)

        terms = self.draft.terms
        problems = []
        for problem in find_problems(terms):
            problems.append(DraftProblem(step_by_term[problem.term], f"{get_label(problem.term)}: {problem.message}"))

        # Only a valid contract can be checked against the contact fields.
        if not problems:
            try:
                self.get_query(make_contract(terms)).validate()
            except SelectionError as error:
                problems.append(DraftProblem(step_by_term["columns"], str(error)))

        if not terms["purposes"] and self.versions.needs_purposes:
            problems.append(DraftProblem(step_by_term["purposes"], "Purposes: Choose at least one."))

        if is_unanswered(read_stored(terms["filters"]), self.contact_fields, is_stop_file=terms["is_stop_file"]):
            problems.append(DraftProblem(step_by_term["is_stop_file"], NEEDS_ANSWER))

        if "credential_id" in step_by_term:
            missing = get_connection_form(terms["kind"]).find_missing_credential(terms)
            if missing:
                problems.append(DraftProblem(step_by_term["credential_id"], missing))
        return problems

    @property
    def stored_conditions(self) -> Sequence[FilterEntry]:
        """The conditions of the draft's base version. Any other was typed by the user."""
        contract = read_contract(self.versions.base.id) if self.versions.base else None
        return contract.filters if contract else ()

    def get_query(self, contract: ContentTerms) -> ContactQuery:
        return ContactQuery(self.destination.tenant_id, contract, self.contact_fields)

    def may_count(self, contract: ContentTerms) -> bool:
        return may_count(self.request, contract, read_contract(self.destination.active_contract_id))

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        names = list(STEPS)
        earlier = names[: names.index(self.step)]
        return super().get_context_data(
            draft=self.draft,
            steps=STEPS | get_connection_form(self.destination.kind).step_titles,
            previous_step=earlier[-1] if earlier else None,
            completed_steps=set(earlier) - {problem.step for problem in self.problems},
            **kwargs,
        )


@method_decorator(sensitive_post_parameters(), name="dispatch")
class StepView(EditorPage):
    """The base view for a step of the contract editor.

    Each button handles the input differently:

    - `preview` and `edit` redisplay the input without saving it. `edit` adds, moves or removes a row.
    - `goto` saves the input, even if it is invalid, and opens another step or the partner's page.
    - The Continue button saves the input, and opens the next step if the input is valid.

    If the form has discarded an input, `edit` and `goto` act like Continue: no later page could show that error.
    """

    stale_guard = StaleGuard.CUSTOM  # See `base_values`.

    def get_form(self, terms: dict[str, Any], data: QueryDict | None = None, **kwargs: Any) -> StepForm:
        return self.step_forms[self.step](data, terms=terms, contact_fields=self.contact_fields, **kwargs)

    @cached_property
    def base_values(self) -> list[object]:
        """This step's terms in the draft's base version. Whatever differs from them counts as the user's own edit."""
        if self.versions.base is None:
            return []
        terms = flatten(self.versions.base.terms)
        names = self.step_forms[self.step].list_terms(self.destination.kind)
        return [terms.get(name) for name in sorted(names)]

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(shown_state=get_shown_digest(self.request, self.base_values), **kwargs)

    def get(self, *_: Any, **__: Any) -> HttpResponse:
        return self.render_form(self.get_form(self.draft.terms), self.draft.terms)

    def post(self, request: HttpRequest, **_: Any) -> HttpResponse:
        reject_null_characters(request.POST)
        form = self.get_form(self.draft.terms, request.POST)
        is_valid = form.is_valid()
        if "preview" in request.POST:
            if form.discard_reason:
                return self.render(form=form, live={"problem": form.discard_reason})
            return self.render_form(form, form.terms)
        command = request.POST.get("edit")
        if command and not form.discard_reason:
            return self._edit_rows(form, command)

        if is_stale(request, self.base_values):
            return refuse_stale_form(request, request.path)
        if self.save(form):
            return redirect(request.path)
        target = request.POST.get("goto", "")
        if target in _GOTO_TARGETS and not form.discard_reason:
            return redirect(destination_url(self.destination, target))
        if not is_valid:
            self.extra_context = {"error_heading": "Your draft is saved. To continue:"}
            return self.render_form(self.get_saved_form(form), form.terms, status=400)

        steps = list(STEPS)
        next_step = steps[steps.index(self.step) + 1]
        return redirect(destination_url(self.destination, next_step))

    def _edit_rows(self, form: StepForm, command: str) -> HttpResponse:
        edited_terms = dict(form.terms)
        for name, formset in form.formsets.items():
            edited_terms[name] = formset.edit(command)

        edited_form = self.get_form(edited_terms)
        if command.endswith(_ADDING_COMMANDS):
            # A row that was just added is blank and would fail validation, so the preview leaves it out.
            return self.render_form(edited_form, form.terms)
        return self.render_form(edited_form, edited_terms)

    def save(self, form: Any) -> bool:
        """Save the form's values in the draft contract.

        Return True if the editor must show this step again instead of continuing.
        """
        self.draft.save(form.terms)
        return False

    def get_saved_form(self, form: StepForm) -> StepForm:  # noqa: ARG002
        """Return the form to show after an invalid one was saved. Saving can add choices, such as a host key."""
        return self.get_form(self.draft.terms, self.request.POST)

    def get_preview(self, terms: dict[str, Any]) -> dict[str, Any]:
        """Return the template context for the file preview.

        The context contains either `preview` or `problem`. It also contains `count` if the filter conditions are
        valid and the contacts could be read in time.
        """
        # `count` is not called here, so that the query runs only if the template shows the total.
        context: dict[str, Any] = {"total": Contact.objects.filter(tenant=self.destination.tenant).count}
        show_contacts = authorize_preview(self.request, self.destination.tenant_id, f"Contract of {self.destination}")
        try:
            query = self.get_query(make_preview_contract(terms))
            context["withheld"] = "" if self.may_count(query.contract) else WITHHELD
            preview = preview_file(query, show_contacts=show_contacts, show_count=not context["withheld"])
        except ValidationError as error:
            path, errors = next(iter(list_problems(error).items()))
            term = path.split(".")[0]
            context["problem"] = f"{get_label(term)}: {errors[0]}"
        except SelectionError as error:
            context["problem"] = str(error)
        except OperationalError:
            return {"problem": "The contacts could not be read in time. You can continue without a preview."}
        else:
            return context | {"preview": preview, "count": preview.count}

        # The problem may be in the columns, which does not keep the contacts from being counted.
        with suppress(ValidationError, SelectionError, OperationalError):
            conditions_only = {name: terms[name] for name in ("purposes", "filters", "is_stop_file") if name in terms}
            query = self.get_query(make_preview_contract(conditions_only | {"columns": [{"field": EXTERNAL_ID}]}))
            if not self.may_count(query.contract):
                return context | {"withheld": WITHHELD, "count": None}
            context |= {"withheld": "", "count": query.count()}
        return context

    def render_form(self, form: StepForm, terms: dict[str, Any], status: int = 200) -> HttpResponse:
        """Render a step, with a preview of `terms` that is computed only if the template shows it."""
        live = SimpleLazyObject(lambda: self.get_preview(terms))
        name = ""
        with suppress(ValidationError):  # The last step then says it.
            name = make_contract(terms).name_for_selections
        return self.render(form=form, live=live, name_for_selections=name, status=status)


class ConnectionStep(StepView):
    step = "contract"

    def get_template_names(self) -> list[str]:
        return [get_connection_form(self.destination.kind).template]

    def get_form(self, terms: dict[str, Any], data: QueryDict | None = None, **kwargs: Any) -> StepForm:
        return super().get_form(terms, data, draft=self.draft, **kwargs)

    def save(self, form: ConnectionForm) -> bool:
        return form.save(self.request)


class SelectionStep(StepView):
    step = "contract_selection"
    template_name = "admin/exports/partner/step_selection.html"

    def get_form(self, terms: dict[str, Any], data: QueryDict | None = None, **kwargs: Any) -> StepForm:
        return super().get_form(terms, data, stored_conditions=self.stored_conditions, **kwargs)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        columns = kwargs["form"].formsets["columns"].forms
        is_large = len(columns) * len(self.contact_fields) > MAX_FIELD_OPTIONS
        is_abridged = is_large and "all_fields" not in self.request.POST  # A browser without scripts asks for them.
        if is_abridged:
            for column in columns:
                column.abridge_pickers()
        return super().get_context_data(is_large=is_large, is_abridged=is_abridged, **kwargs)

    def save(self, form: SelectionStepForm) -> bool:
        """Save the filter conditions and the columns in the draft contract.

        Return True if the columns came from a preset, a pasted header row or the suggested mailing.
        """
        filled: dict[str, Any] = {}
        if preset := load_presets().get(form.cleaned_data.get("preset", "")):
            filled = preset.get_terms(self.contact_fields)
            messages.success(
                self.request,
                f"Columns and file format now follow {preset.title}. {preset.notes} Source: {preset.source}",
            )
        elif line := form.cleaned_data.get("header_row"):
            filled = parse_header_row(line, self.contact_fields)
            messages.success(self.request, "Columns and delimiter now follow the header row. Check each field.")
        elif "suggest" in self.request.POST and has_addresses(self.contact_fields):
            filled = suggest_mailing(self.contact_fields)
            for name in ("purposes", "filters"):
                filled[name] = [*form.terms[name], *filled[name]]
            messages.warning(self.request, describe_suggestion(self.contact_fields))
        self.draft.save(form.combine(filled))
        return bool(filled)


class FileStep(StepView):
    step = "contract_file"
    template_name = "admin/exports/partner/step_file.html"

    def get_saved_form(self, form: StepForm) -> StepForm:
        # A new form would compare the input with the saved draft, and miss that an option was turned off.
        return form


class ProposalForm(ActionForm):
    fingerprint = forms.CharField(widget=forms.HiddenInput)
    reason = long_text("Reason", help_text="Shown to the approver and saved with this version.", rows=2)


class ReviewStep(EditorPage, PartnerFormPage):
    """Step 4 of the contract editor, in which the user reviews and proposes the draft.

    Proposing the draft starts the connection test.
    """

    stale_guard = StaleGuard.CUSTOM  # The draft's fingerprint.
    step = "contract_review"
    template_name = "admin/exports/partner/step_review.html"
    form_class = ProposalForm

    @cached_property
    def problems(self) -> list[DraftProblem]:
        """A draft keeps a value that its form has refused. Checking it can read contacts, so only this step does."""
        problems = super().problems
        if problems:
            return problems
        try:
            filters = make_contract(self.draft.terms).filters
            check_typed_conditions(filters, self.contact_fields, self.stored_conditions)
        except SelectionError as error:
            return [DraftProblem(SelectionStep.step, str(error))]
        return []

    def get_initial(self) -> dict[str, Any]:
        return {"fingerprint": self.draft.fingerprint, "reason": "" if self.versions.latest else "New partner."}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Validate the draft contract and add the result to the context.

        If the draft is invalid, add the validation errors. Otherwise, add the differences between the draft and
        the active version.
        """
        context = super().get_context_data(**kwargs)
        if self.problems:
            context["problems"] = [(destination_url(self.destination, step), text) for step, text in self.problems]
            return context

        active = read_contract(self.destination.active_contract_id)
        contract = make_contract(self.draft.terms)
        precision = CountPrecision.EXACT if self.may_count(contract) else CountPrecision.WITHHELD
        # A draft keeps the schedules of the proposal that it builds on.
        schedule_changes = list_changes_on_approval(self.versions.proposed)
        return context | {
            "rejected_schedules": warn_of_rejections(self.destination, contract, schedule_changes),
            **review_effect(self.request, self.destination, active, contract, self.contact_fields, precision=precision),
            **review_exclusions(self.request, contract, self.contact_fields),
            "opt_out_notice": suggest_opt_out_marks(self.request, contract, self.contact_fields),
            "changes": list_changes(active, contract.shown_terms, self.contact_fields),
            "earlier": self.versions.active,
            "redirects_credential": self.versions.redirects_credential(contract.model_dump(mode="json")),
            "public_key": find_public_key(contract.connection.credential),
            "handouts": get_connection_form(self.destination.kind).list_handouts(contract, self.destination),
        }

    def post(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        target = request.POST.get("goto", "")
        if target in _GOTO_TARGETS:
            return redirect(destination_url(self.destination, target))
        if self.versions.base and not self.draft.changes_contract:  # for example, after a double click
            return redirect(version_url(self.versions.base))
        return super().post(request, *args, **kwargs)

    def act(self, form: ProposalForm) -> HttpResponse:
        if self.problems:
            return self.form_invalid(form)

        # The draft may have been edited in another tab since the user reviewed it.
        if form.cleaned_data["fingerprint"] == self.draft.fingerprint:
            version = propose_contract(
                self.destination,
                make_contract(self.draft.terms),
                expected_version=self.versions.latest_number,
                reason=form.cleaned_data["reason"],
                proposed_by=self.actor,
            )
            if version is not None:
                self.draft.discard()
                return redirect(version_url(version))

        messages.warning(self.request, "Nothing was submitted, because the contract has changed. Review it again.")
        form = ProposalForm(initial=self.get_initial() | {"reason": form.cleaned_data["reason"]})
        return self.render(form=form, status=409)


class DiscardDraftView(EditorPage):
    stale_guard = StaleGuard.NONE  # The draft is the user's own.

    def get(self, *_: Any, **__: Any) -> HttpResponse:
        """Redirect to the partner's page without discarding the draft contract.

        If the user's session has expired, the POST request redirects to the sign-in page. After sign-in, the
        browser returns here with a GET request.
        """
        return redirect(destination_url(self.destination))

    def post(self, request: HttpRequest, **_: Any) -> HttpResponse:
        self.draft.discard()
        messages.success(request, "Your draft was discarded.")
        return redirect(destination_url(self.destination))
