"""The pages that show and change a feed, and the one that gives an import another feed."""

from typing import Any, ClassVar, Final

from django import forms
from django.contrib import messages
from django.core.exceptions import ValidationError
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse

from exports.access import IMPORT_PERMISSIONS
from exports.admin.base import navigation
from exports.admin.base.access import audit, may, require_permission
from exports.admin.base.buttons import Button, LinkButton, Style
from exports.admin.base.lists import paginate
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage, Page, RecordType
from exports.admin.contacts.feed_forms import ChooseFeedForm, FeedForm
from exports.admin.contacts.feed_text import describe_senders, list_columns, list_formats
from exports.admin.contacts.fields import BUSY
from exports.admin.contacts.imports import IMPORT, ImportSummary
from exports.contacts.locks import lock_fields
from exports.contacts.reports import read_contacts
from exports.imports.feeds.names import find_named_feed
from exports.imports.reading.questions import ANSWERS
from exports.imports.state.lifecycle import choose_feed
from exports.models import ContactImport, Feed, ImportTarget
from exports.queries.keyset import Keyset

FEED: Final = RecordType(Feed.objects.select_related("sync", "target_list"), "tenant_id", navigation.IMPORTS, "feed")


def list_edit_permissions(feed: Feed) -> list[str]:
    """If a missing header went undetected, the names of the columns are a contact's values."""
    permissions = ["view_contact", IMPORT_PERMISSIONS[feed.target]]
    if feed.sync_id:
        permissions.append("change_databasesync")
    return permissions


class FeedView(Page[Feed]):
    parent = FEED
    permission = "view_contactimport"
    template_name = "admin/exports/contacts/feed.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        feed = self.record
        runs = feed.imports.select_related("tenant").defer("sample", "problems", "settings")
        page = paginate(self.request, runs, Keyset(("created_at", "id")))
        reports = feed.reports.select_related("field").order_by("field__position")
        counts = [(report.field.label, len(read_contacts(report))) for report in reports]
        shows_file = may(self.request, "view_contact")
        return super().get_context_data(
            feed=feed,
            senders=describe_senders(feed),
            buttons=self._choose_buttons(has_reports=bool(counts)),
            questions=feed.open_questions if shows_file else [],
            columns=list_columns(feed) if shows_file else [],
            formats=list_formats(feed),
            answers=[ANSWERS[question][answer] for question, answer in feed.settings.answers.items()],
            reports=counts,
            page=page,
            items=[ImportSummary(record) for record in page.rows],
            **kwargs,
        )

    def _choose_buttons(self, *, has_reports: bool) -> list[Button]:
        feed = self.record
        buttons: list[Button] = []
        if has_reports and may(self.request, "change_privacyrequest"):
            buttons.append(LinkButton("Forget its reports", reverse("admin:feed_forget", args=[feed.id])))
        if may(self.request, *list_edit_permissions(feed)):
            buttons.append(LinkButton("Change", reverse("admin:feed_edit", args=[feed.id])))
            if feed.open_questions and may(self.request, "change_contactfield"):
                buttons.append(LinkButton("Answer", reverse("admin:feed_answer", args=[feed.id]), Style.PRIMARY))
        return buttons


class FeedFormPage(FormPage[Feed]):
    """The base of the pages that change a feed."""

    parent = FEED
    permission: ClassVar[str | tuple[str, ...]] = "view_contact"
    stale_guard = StaleGuard.STATE
    busy_message = BUSY

    def check_access(self) -> None:
        super().check_access()
        require_permission(self.request, *list_edit_permissions(self.record))

    def read_state(self) -> object:
        feed = self.record
        questions = [question.column for question in feed.open_questions]
        accepted = [risk.summary for risk in feed.accepted_risks]
        choices = feed.settings.replace(omissions={}, skipped_cells=None)  # An import changes these by itself.
        return [feed.name, choices.as_json(), sorted(feed.header), questions, accepted]

    def lock_feed(self) -> Feed:
        """Wait for a running import, and return the feed as the form showed it. Call it in a transaction."""
        lock_fields(self.record.tenant_id)
        self.record.refresh_from_db()
        if self.is_form_stale():
            raise ValidationError("An import has just changed this feed. Open this page again.")
        return self.record


class EditFeedView(FeedFormPage):
    template_name = "admin/exports/contacts/feed_form.html"
    form_class = FeedForm
    title = "Change {record}"
    success_message = "The feed's next file is read with these choices."

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"feed": self.record}

    def act(self, form: FeedForm) -> None:
        with transaction.atomic():
            feed = self.lock_feed()
            other = find_named_feed(feed.tenant_id, form.cleaned_data["name"])
            if other and other != feed:
                raise ValidationError({"name": f"A feed is already named “{other}”."})
            form.update(feed)
            feed.save()
            if form.changed_data:
                audit(self.request, "Changed feed", feed, form.describe_changes())
        for warning in form.list_warnings():
            messages.warning(self.request, warning)


class ChooseFeedView(FormPage[ContactImport]):
    parent = IMPORT
    permission = "view_contact"
    stale_guard = StaleGuard.NONE  # The mapping and a preview follow.
    form_class = ChooseFeedForm
    submit_label = "Continue"

    def check_access(self) -> None:
        super().check_access()
        require_permission(self.request, IMPORT_PERMISSIONS[self.record.target])

    def intercept(self) -> HttpResponse | None:
        return None if self.record.can_choose_feed else self._refuse()

    def _refuse(self) -> HttpResponse:
        messages.warning(self.request, "The feed of this import cannot be changed now.")
        return redirect(self.get_back_url())

    def get_title(self) -> str:
        return f"Choose the feed of {ImportSummary(self.record).name}"

    def get_back_url(self) -> str:
        return ImportSummary(self.record).url

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"record": self.record}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        if self.record.target == ImportTarget.CONTACTS:
            kwargs["effects"] = [
                "The file gets the feed's mapping and formats. You review them, and then see a preview.",
                "It can end the opt-outs that this feed has reported. So choose a feed only if it has the same source.",
            ]
        return super().get_context_data(**kwargs)

    def act(self, form: forms.Form) -> HttpResponse:
        if not choose_feed(self.record, form.cleaned_data["name"], form.cleaned_data["chosen"]):
            return self._refuse()
        return redirect("admin:import_mapping", self.record.id)
