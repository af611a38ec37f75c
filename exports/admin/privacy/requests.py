"""Pages that list privacy requests, show a single request, and perform actions on a request."""

from collections.abc import Iterator
from functools import cached_property
from operator import attrgetter
from typing import Any, Final, assert_never

from django import forms
from django.contrib import messages
from django.core.exceptions import BadRequest, ValidationError
from django.db.models import prefetch_related_objects
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse

from exports.admin.base import navigation
from exports.admin.base.access import audit, has_many_tenants, may, require_permission, selected_scope
from exports.admin.base.buttons import Button, LinkButton
from exports.admin.base.colleagues import advise
from exports.admin.base.lists import paginate
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import (
    FormPage,
    Page,
    RecordType,
)
from exports.admin.postal_gaps import warn_of_request
from exports.admin.privacy.decisions import DecisionForm, audit_viewing, filter_undecided, view_matches
from exports.admin.privacy.disclosures import MAX_LOADED, download_disclosures, get_disclosure_context
from exports.admin.privacy.matches import (
    ContactNumbersField,
    ask_about,
    describe_contacts,
    describe_matches,
    describe_origins,
    describe_same_person,
)
from exports.admin.privacy.notices import NoticeRow, describe_notice
from exports.admin.privacy.search import BUSY
from exports.admin.privacy.summary import summarize
from exports.choices import LinkState
from exports.contacts.fields import get_fields
from exports.models import (
    Contact,
    Destination,
    DestinationContract,
    PrivacyNotice,
    PrivacyRequest,
    RequestKind,
    RequestStatus,
)
from exports.privacy import requests
from exports.privacy.disclosures import find_confirmed_disclosures
from exports.privacy.erasure import find_pending_removals
from exports.privacy.notices import retry_notices
from exports.privacy.subjects import SubjectError, find_certain_matches, find_similar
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
    stale_guard = StaleGuard.CUSTOM  # `decide_match()` refuses a conflicting decision.
    template_name = "admin/exports/privacy/request.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        shown = self.record
        prefetch_related_objects([shown], "links", "notices")
        removals = find_pending_removals(shown)
        similar = find_similar(shown)
        mentions = DestinationContract.objects.filter(id__in=shown.mentioned_in)

        disclosures = find_confirmed_disclosures(shown, max_per_partner=MAX_LOADED)
        notices = self._list_notices()
        is_unplanned = not (shown.planned_at or shown.lifted_at)
        is_unfinished = is_unplanned or shown.status is RequestStatus.IN_PROGRESS
        erasure = PrivacyRequest.objects.filter(id=requests.get_erasure_id(shown)).first()
        return super().get_context_data(
            privacy_request=shown,
            summary=summarize(
                shown,
                has_pending_removals=bool(removals),
                has_similar=bool(similar),
                names_tenant=has_many_tenants(self.request),
            ),
            postal_warning=warn_of_request(self.request, shown),
            origin=describe_origins([shown])[shown.id],
            erasure=erasure,
            buttons=list(self._choose_buttons(has_erasure=erasure is not None)),
            scope_links=list(self._list_scope_links()),
            same_person=describe_same_person(shown),
            mentions=mentions.select_related("destination").order_by("destination__name", "version"),
            mention_advice=self._advise_on_mentions(),
            notices=notices,
            may_retry=may(self.request, "change_privacyrequest") and any(row.can_retry for row in notices),
            removals=removals,
            is_preparing=is_unfinished and not notices and not removals,
            # A completed request is not reopened for a late rejection, so a file can lack its notice.
            has_upload_left_behind=not shown.lifted_at and any(disclosure.is_left_behind for disclosure in disclosures),
            **self._get_contacts_context(similar),
            **get_disclosure_context(shown.tenant_id, disclosures),
            **kwargs,
        )

    def _choose_buttons(self, *, has_erasure: bool) -> Iterator[Button]:
        shown = self.record
        status = shown.status
        match status:
            case RequestStatus.IN_PROGRESS | RequestStatus.NEEDS_ATTENTION | RequestStatus.COMPLETED:
                if LiftView.is_allowed(self.request):
                    yield LinkButton("Lift suppression", reverse("admin:privacy_lift", args=[shown.id]))
                if EraseView.is_allowed(self.request) and shown.kind == RequestKind.OBJECTION and not has_erasure:
                    yield LinkButton("Erase this person", reverse("admin:privacy_erase", args=[shown.id]))
            case RequestStatus.LIFTED:
                pass
            case _:
                assert_never(status)

    def _list_scope_links(self) -> Iterator[tuple[str, str]]:
        shown = self.record
        if shown.kind != RequestKind.OBJECTION or shown.lifted_at:
            return
        if shown.is_narrow and may(self.request, "add_privacyrequest"):
            yield "Widen", reverse("admin:privacy_widen", args=[shown.id])
        if len(shown.purposes) > 1 and may(self.request, "change_privacyrequest"):
            yield "Narrow", reverse("admin:privacy_narrow", args=[shown.id])

    def _get_contacts_context(self, similar: list[Contact]) -> dict[str, Any]:
        """Sort the contacts into the page's sections, and record in the audit log that the user saw them."""
        shown = self.record
        fields = get_fields(shown.tenant_id)
        rows = describe_matches(fields, view_matches(self.request, shown))
        questions = []
        if not shown.lifted_at:
            questions = ask_about(fields, rows)

        # A namesake is both listed and similar, and is shown only once.
        listed = {row.contact.id for row in rows}
        unlisted = [contact for contact in similar if contact.id not in listed]
        audit_viewing(self.request, {shown: [contact.id for contact in unlisted]})
        return {
            "undecided": questions,
            "confirmed": [row for row in rows if row.state is LinkState.CONFIRMED],
            "rejected": [row for row in rows if row.state is LinkState.REJECTED],
            "similar": describe_contacts(fields, unlisted),
        }

    def _list_notices(self) -> list[NoticeRow]:
        notices = self.record.notices.select_related("destination").order_by("destination__name", "created_at")
        return [describe_notice(self.request, notice) for notice in notices]

    def _advise_on_mentions(self) -> str:
        shown = self.record
        if not shown.mentioned_in or not Destination.objects.filter(active_contract__in=shown.mentioned_in).exists():
            return ""
        step = "remove the value from each active contract by proposing a new version"
        return advise(self.request, shown.tenant_id, "add_destinationcontract", step)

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
            form = DecisionForm(request.POST)
            if not form.is_valid():
                raise BadRequest("Invalid decision.")
            form.apply(request, shown)
        else:  # "Retry now"
            ids = [row.notice.id for row in self._list_notices() if row.can_retry]
            retry_notices(shown.notices.filter(id__in=ids))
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
    stale_guard = StaleGuard.NONE
    title = submit_label = "Lift suppression"
    effect = (
        "The person can be imported and exported again, unless another request applies. "
        "Unsent notices are dismissed. Erased values are not restored. "
        "Partners who were already told to delete the person get no retraction, so someone must tell them."
    )

    def act(self, form: ReasonForm) -> None:
        requests.lift_request(self.record, self.actor, form.cleaned_data["reason"])


class EraseForm(forms.Form):
    contacts = ContactNumbersField()


class EraseView(ActionView):
    permission = "add_privacyrequest"
    stale_guard = StaleGuard.CUSTOM  # The objection must still be in force.
    template_name = "admin/exports/privacy/erase.html"
    form_class = EraseForm
    title = submit_label = "Erase this person"
    refusals = (SubjectError, requests.DecidedError)
    busy_message = BUSY
    effect = (
        "The person's values are deleted permanently, and later imports skip them. Partners are notified again. "
        "Unfinished imports are stopped and stored downloads are deleted, because they may contain the person."
    )

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Extend the context with the contacts that match now (rule 4)."""
        listed = view_matches(self.request, self.record)
        matches = [match for match in listed if match.state is not LinkState.REJECTED]
        rows = describe_matches(get_fields(self.record.tenant_id), matches)
        return super().get_context_data(matches=rows, checked=find_certain_matches(self.record), **kwargs)

    def act(self, form: EraseForm) -> HttpResponse:
        if self.record.kind != RequestKind.OBJECTION or self.record.lifted_at:
            raise ValidationError("Only an objection that is in force can become an erasure.")
        erasure = requests.escalate_to_erasure(
            self.record, self.actor, requests.Decisions(form.cleaned_data["contacts"])
        )
        return redirect("admin:privacy_request", erasure.id)


class DismissNoticeView(ActionView):
    stale_guard = StaleGuard.NONE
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

    stale_guard = StaleGuard.NONE
    title = "Dismiss removal row: {page.destination}"
    submit_label = "Dismiss removal row"
    effect = "The person's key is deleted, so no later file will remove the person from this partner's list."

    @cached_property
    def destination(self) -> Destination:
        return get_object_or_404(Destination, tenant=self.record.tenant_id, id=self.kwargs["destination_id"])

    def act(self, form: ReasonForm) -> None:
        requests.dismiss_removal(self.record, self.destination, self.actor, form.cleaned_data["reason"])
