"""Asks about the ignored columns and the unmarked fields that may hold opt-outs. They hold no export."""

from collections.abc import Iterator
from typing import Any, Final

from django.contrib import messages
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.text import get_text_list

from exports.access import TenantScope
from exports.admin.base.access import audit, may
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import AttentionItem, FormPage
from exports.admin.contacts.feeds import FeedFormPage, list_edit_permissions
from exports.admin.contacts.fields import BUSY, FIELD
from exports.admin.contacts.questions import OptOutForm
from exports.choices import FieldType
from exports.contacts.fields import ContactDataError, mark_opt_out
from exports.contacts.locks import lock_fields
from exports.import_settings import Question
from exports.imports.feeds.answering import answer_for_feed
from exports.imports.mapping.refusal_hints import describes_detail, hints_at_refusal
from exports.imports.reading.questions import make_question, read_opt_out_answer
from exports.models import ContactField, Feed

MAX_ITEMS: Final = 20
MAX_EXAMINED_FIELDS: Final = 3_000
_LABEL: Final = "Possible opt-out"


def list_unanswered(request: HttpRequest, scope: TenantScope) -> Iterator[AttentionItem]:
    if may(request, "add_contactimport", "change_contactfield"):
        feeds = scope.narrow(Feed.objects.exclude(open_questions=[])).defer("settings", "accepted_risks")
        for feed in feeds.order_by("name")[:MAX_ITEMS]:
            if may(request, *list_edit_permissions(feed)):
                columns = get_text_list([f"“{question.column}”" for question in feed.open_questions], "and")
                summary = f"This feed ignores {columns}, which may say who must be left out."
                url = reverse("admin:feed_answer", args=[feed.id])
                yield AttentionItem("amber", _LABEL, feed.name, summary, None, "Answer", url)

    if may(request, "change_contactfield"):
        unmarked = ContactField.objects.filter(type=FieldType.BOOLEAN, opt_out_value="", holds_no_opt_out=False)
        labels = scope.narrow(unmarked).values_list("id", "label")[:MAX_EXAMINED_FIELDS]
        doubtful = [(pk, label) for pk, label in labels if hints_at_refusal(label) and not describes_detail(label)]
        for pk, label in doubtful[:MAX_ITEMS]:
            summary = "This field may say who must be left out, but it is not marked as an opt-out."
            yield AttentionItem(
                "amber", _LABEL, label, summary, None, "Answer", reverse("admin:field_answer", args=[pk])
            )


class AnswerFeedView(FeedFormPage):
    form_class = OptOutForm
    permission = ("view_contact", "change_contactfield")
    stale_guard = StaleGuard.STATE
    title = "Columns that {record} ignores"
    refusals = (ContactDataError,)
    effects = (
        "A column that leaves people out is imported from the feed's next file on, into a marked field.",
        "Any other stays ignored. Choose that too for a stale copy of a field that another feed keeps current.",
    )

    def intercept(self) -> HttpResponse | None:
        if self.record.open_questions:
            return None
        messages.info(self.request, "This feed has no open question.")
        return redirect(self.get_back_url())

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"questions": self.record.open_questions}

    def act(self, form: OptOutForm) -> None:
        with transaction.atomic():
            feed = self.lock_feed()
            answers = form.get_answers()
            for question in list(feed.open_questions):
                answer_for_feed(feed, question.column, read_opt_out_answer(answers[question.code]), self.actor)
            audit(self.request, "Changed feed", feed, ", ".join(f"{code}: {text}" for code, text in answers.items()))


class AnswerFieldView(FormPage[ContactField]):
    parent = FIELD
    permission = "change_contactfield"
    stale_guard = StaleGuard.CUSTOM  # The field must still be unmarked.
    form_class = OptOutForm
    title = "{record}"
    refusals = (ContactDataError,)
    busy_message = BUSY

    def intercept(self) -> HttpResponse | None:
        if self.record.type == FieldType.BOOLEAN and not self.record.opt_out_value:
            return None
        messages.info(self.request, "This is no unmarked yes/no field, so there is nothing to answer.")
        return redirect("admin:fields")

    def get_form_kwargs(self) -> dict[str, Any]:
        summary = f"Does the field “{self.record}” say who must be left out?"
        note = "From the next file on, contracts for the ticked purposes leave those people out."
        return super().get_form_kwargs() | {"questions": [make_question(Question.OPT_OUT, summary, note)]}

    def act(self, form: OptOutForm) -> HttpResponse | None:
        (answer,) = map(read_opt_out_answer, form.get_answers().values())
        field = self.record
        with transaction.atomic():
            lock_fields(field.tenant_id)
            field.refresh_from_db()
            if refusal := self.intercept():  # Removing a mark has a guard of its own.
                return refusal
            mark_opt_out(field, answer.value or "", answer.purposes)
            audit(self.request, "Changed field", field, f"Unanswered → {field.opt_out_label}")
        return None
