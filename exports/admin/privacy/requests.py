"""Pages that list privacy requests, show a single request, and perform actions on a request."""

from functools import cached_property
from operator import attrgetter
from typing import Any, Final

from django import forms
from django.contrib import messages
from django.core.exceptions import BadRequest, ValidationError
from django.db.models import prefetch_related_objects
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect

from exports.admin.base import navigation
from exports.admin.base.access import audit, require_permission, selected_scope
from exports.admin.base.lists import paginate
from exports.admin.base.views import (
    FormPage,
    Page,
    RecordType,
)
from exports.admin.privacy.decisions import DecisionForm, audit_viewing, filter_undecided, view_matches
from exports.admin.privacy.disclosures import download_disclosures, get_disclosure_context
from exports.admin.privacy.matches import (
    ContactNumbersField,
    ask_about,
    describe_contacts,
    describe_matches,
    describe_origin,
    preselect,
)
from exports.admin.privacy.search import BUSY
from exports.admin.privacy.summary import summarize
from exports.choices import LinkState
from exports.models import (
    Destination,
    DestinationContract,
    PrivacyNotice,
    PrivacyRequest,
    RequestKind,
)
from exports.models.base import ClockTimestamp
from exports.privacy import requests
from exports.privacy.disclosures import find_confirmed_disclosures
from exports.privacy.erasure import find_pending_removals
from exports.privacy.notices import get_content
from exports.privacy.subjects import SubjectError, find_similar
from exports.queries.keyset import Keyset

REQUEST: Final = RecordType(
    PrivacyRequest.objects.all(), "tenant_id", navigation.PRIVACY, "privacy_request", attrgetter("title")
)


class RequestListView(Page[Any]):
    parent = navigation.PRIVACY
    permission = "view_privacyrequest"
    template_name = "admin/exports/privacy/list.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        rows = REQUEST.filter_selected(self.request).select_related("tenant")
        page = paginate(self.request, rows.prefetch_related("notices", "links"), Keyset(("created_at", "id")))
        has_undecided = filter_undecided(selected_scope(self.request)).exists()
        return super().get_context_data(page=page, has_undecided=has_undecided, **kwargs)


class RequestView(Page[PrivacyRequest]):
    parent = REQUEST
    permission = "view_privacyrequest"
    template_name = "admin/exports/privacy/request.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        shown = self.record
        prefetch_related_objects([shown], "links", "notices")
        is_unplanned = not (shown.planned_at or shown.lifted_at)
        mentions = DestinationContract.objects.filter(id__in=shown.mentioned_in)
        notices = shown.notices.select_related("destination").order_by("destination__name", "created_at")
        removals = find_pending_removals(shown)
        matches = describe_matches(shown.tenant_id, view_matches(self.request, shown))
        listed = {row.contact.id for row in matches}
        similar = find_similar(shown)
        unlisted = [contact for contact in similar if contact.id not in listed]
        audit_viewing(self.request, shown, [contact.id for contact in unlisted])
        return super().get_context_data(
            privacy_request=shown,
            summary=summarize(shown, has_pending_removals=bool(removals), has_similar=bool(similar)),
            similar=describe_contacts(shown.tenant_id, unlisted),
            origin=describe_origin(shown),
            undecided=[] if shown.lifted_at else ask_about(shown.tenant_id, matches),
            confirmed=[each for each in matches if each.state is LinkState.CONFIRMED],
            rejected=[each for each in matches if each.state is LinkState.REJECTED],
            has_failed_notices=any(each.status == "NeedsAttention" for each in notices),
            is_preparing=(is_unplanned or shown.status == "InProgress") and not notices and not removals,
            erasure=PrivacyRequest.objects.filter(id=requests.get_erasure_id(shown)).first(),
            notices=[(each, get_content(each) if each.status == "NeedsAttention" else None) for each in notices],
            mentions=mentions.select_related("destination").order_by("destination__name", "version"),
            removals=removals,
            **get_disclosure_context(shown.tenant_id, find_confirmed_disclosures(shown)),
            **kwargs,
        )

    def post(self, request: HttpRequest, **_kwargs: Any) -> HttpResponse:
        shown = self.record
        if "download" in request.POST:
            if not shown.lifted_at and shown.has_undecided_links:
                messages.error(request, "Decide the possible matches first. The list would lack their recipients.")
                return redirect(request.path)
            audit(request, "Downloaded disclosure records", shown)
            return download_disclosures(shown.tenant_id, find_confirmed_disclosures(shown))
        require_permission(request, "change_privacyrequest")
        if "decision" in request.POST:
            if not (form := DecisionForm(request.POST)).is_valid():
                raise BadRequest("Invalid decision.")
            form.apply(request, shown)
        else:
            shown.notices.filter(closed_at=None).exclude(problem="").update(problem="", due_at=ClockTimestamp())
        return redirect(request.path)


class ReasonForm(forms.Form):
    reason = forms.CharField(
        label="Reason",
        max_length=500,
        help_text="Saved permanently in the audit log. Do not enter personal data.",
    )


class ActionView(FormPage[PrivacyRequest]):
    """The base class for pages on which a user confirms an action on a privacy request.

    The `effect` attribute is the text that describes what the action will do.
    """

    parent = REQUEST
    permission = "change_privacyrequest"
    template_name = "admin/exports/privacy/action.html"
    form_class: type[forms.Form] = ReasonForm
    is_dangerous = True
    effect: str


class LiftView(ActionView):
    title = submit_label = "Lift suppression"
    effect = (
        "The person can be imported and exported again, unless another request applies. "
        "Unsent notices are dismissed. Erased values are not restored."
    )

    def act(self, form: ReasonForm) -> None:
        requests.lift_request(self.record, self.actor, form.cleaned_data["reason"])


class EraseForm(forms.Form):
    contacts = ContactNumbersField()


class EraseView(ActionView):
    permission = "add_privacyrequest"
    template_name = "admin/exports/privacy/erase.html"
    form_class = EraseForm
    title = submit_label = "Erase this person"
    refusals = (SubjectError, requests.DecidedError)
    busy_message = BUSY
    effect = (
        "The person's values are deleted permanently, and later imports skip them. Partners are notified again. "
        "Unfinished imports are cancelled and stored downloads are deleted, because they may contain the person."
    )

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Extend the context with the contacts that match now (rule 4)."""
        matches = [each for each in view_matches(self.request, self.record) if each.state is not LinkState.REJECTED]
        rows = describe_matches(self.record.tenant_id, matches)
        return super().get_context_data(matches=rows, checked=preselect(matches), **kwargs)

    def act(self, form: EraseForm) -> HttpResponse:
        if self.record.kind != RequestKind.OBJECTION or self.record.lifted_at:
            raise ValidationError("Only an objection that is in force can become an erasure.")
        erasure = requests.escalate_to_erasure(
            self.record, self.actor, requests.Decisions(form.cleaned_data["contacts"])
        )
        return redirect("admin:privacy_request", erasure.id)


class DismissNoticeView(ActionView):
    title = "Dismiss notice: {page.notice.destination}"
    submit_label = "Dismiss notice"
    effect = (
        "The notice will not be sent. Inform the partner first: after an erasure, we can no longer name the person."
    )

    @cached_property
    def notice(self) -> PrivacyNotice:
        return get_object_or_404(self.record.notices, id=self.kwargs["notice_id"])

    def act(self, form: ReasonForm) -> None:
        requests.dismiss_notice(self.notice, self.actor, form.cleaned_data["reason"])


class DismissRemovalView(ActionView):
    """The page for completing an erasure without waiting for a partner.

    Normally, an erasure waits until the partner has received a delta file that removes the person from the
    partner's contact list.
    """

    title = "Dismiss removal row: {page.destination}"
    submit_label = "Dismiss removal row"
    effect = "The person's key is deleted, so no later file will remove the person from this partner's list."

    @cached_property
    def destination(self) -> Destination:
        return get_object_or_404(Destination, tenant=self.record.tenant_id, id=self.kwargs["destination_id"])

    def act(self, form: ReasonForm) -> None:
        requests.dismiss_removal(self.record, self.destination, self.actor, form.cleaned_data["reason"])
