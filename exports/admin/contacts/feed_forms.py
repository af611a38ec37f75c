"""The forms that change a feed, and that choose one for an import."""

from collections.abc import Iterator
from typing import Any, Final

from django import forms

from exports.actor_names import ActorKind
from exports.admin.base.rows import sort_fields
from exports.admin.contacts.feed_text import describe_senders, label_field
from exports.admin.contacts.forms import ParseForm, TargetSelect, make_null_marker_input
from exports.admin.contacts.row_filters import RowFilterForm
from exports.contacts.fields import EXTERNAL_ID, ContactDataError, get_fields
from exports.import_settings import REMEMBERED_SETTINGS, ImportSettings, Question
from exports.imports.feeds.matching import list_feeds
from exports.imports.feeds.names import find_named_feed, read_feed_name, suggest_feed_name
from exports.imports.mapping.field_uses import find_guarded_keys
from exports.imports.mapping.settings import validate_columns
from exports.imports.reading.questions import ANSWERS, KEEP
from exports.models import ContactImport, Feed, ImportTarget
from exports.models.feeds import MAX_FEED_NAME_LENGTH

_NEW: Final = "new"
_QUESTION_LABELS: Final = {
    Question.ENCODING: "Encoding of a file that is not Unicode",
    Question.QUOTED_ROWS: "Lines between stray quotation marks",
    Question.HIDDEN_ROWS: "Hidden rows",
    Question.OTHER_SHEETS: "Further sheets",
    Question.DATE_ORDER: "Dates that refute the format",
}


def _clean_name(text: str) -> str:
    try:
        return read_feed_name(text)
    except ValueError as error:
        raise forms.ValidationError(str(error)) from None


class FeedForm(ParseForm, RowFilterForm):
    """Changes a feed. The columns of a list or of objections have no input, because each file's are recognized."""

    name = forms.CharField(max_length=MAX_FEED_NAME_LENGTH, help_text="A script that names this feed must follow.")

    def __init__(self, feed: Feed, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self._feed = feed
        self._before = feed.settings
        self._contact_fields = get_fields(feed.tenant_id)
        self._columns: dict[str, str] = {}  # by the name of their input
        formats = feed.settings.model_dump(include={"id_column", *REMEMBERED_SETTINGS}, exclude_none=True)
        self.initial = {"name": feed.name, **formats}
        if feed.target == ImportTarget.CONTACTS:
            self.fields = {name: field for name, field in self.fields.items() if name not in RowFilterForm.base_fields}
            self._add_mapping_inputs()
        else:
            self.fields = {name: self.fields[name] for name in ("name", *RowFilterForm.base_fields)}
            self.show_filter(feed.settings.only, feed.header)
        self._add_answer_inputs()
        self.order_fields(["name", "id_column"])

    def _add_mapping_inputs(self) -> None:
        feed = self._feed
        self.fields["id_column"] = forms.ChoiceField(label="ID column", choices=[(name, name) for name in feed.header])
        self.fields["null_marker"] = make_null_marker_input(feed.settings.null_marker or "")
        existing = [(key, label_field(field)) for key, field in sort_fields(self._contact_fields) if key != EXTERNAL_ID]
        widget = TargetSelect({"Fields": existing})
        for index, name in enumerate(feed.header):
            self._columns[f"column_{index}"] = name
            self.fields[f"column_{index}"] = forms.ChoiceField(
                label=name, choices=existing, initial=feed.settings.columns.get(name), required=False, widget=widget
            )

    def _add_answer_inputs(self) -> None:
        for question, answer in self._before.answers.items():
            # Any other order of day and month is a date format.
            labels = {KEEP: ANSWERS[question][KEEP]} if question is Question.DATE_ORDER else dict(ANSWERS[question])
            self.fields[f"answer_{question}"] = forms.ChoiceField(
                label=_QUESTION_LABELS[question], choices={"": "Ask again"} | labels, initial=answer, required=False
            )
        if accepted := [(str(index), risk.summary) for index, risk in enumerate(self._feed.accepted_risks)]:
            self.fields["withdrawn"] = forms.MultipleChoiceField(
                label="Warn again of", choices=accepted, required=False, widget=forms.CheckboxSelectMultiple
            )

    def list_options(self) -> list[forms.BoundField]:
        return [field for field in self if field.name not in self._columns]

    def list_columns(self) -> list[forms.BoundField]:
        return [self[name] for name in self._columns]

    def clean_name(self) -> str:
        return _clean_name(self.cleaned_data["name"])

    def clean(self) -> None:
        if self.errors or not self._columns:
            return
        try:
            validate_columns(self._change(self._before), self._contact_fields)
        except ContactDataError as error:
            raise forms.ValidationError(str(error)) from error

    def _change(self, settings: ImportSettings) -> ImportSettings:
        """Take only what the user has changed, because the form also shows defaults that nobody has chosen."""
        changed = {name: self.cleaned_data[name] for name in self.changed_data}
        columns = {column: changed[name] for name, column in self._columns.items() if name in changed}
        formats = {name: changed[name] for name in ("id_column", *REMEMBERED_SETTINGS) if name in changed}
        answers = {question: self.cleaned_data[f"answer_{question}"] for question in settings.answers}
        kept = {question: answer for question, answer in answers.items() if answer}
        only = self.cleaned_data.get("only", settings.only)
        return settings.replace(columns=settings.columns | columns, answers=kept, only=only, **formats)

    def update(self, feed: Feed) -> None:
        """Change a feed, without saving it."""
        feed.name = self.cleaned_data["name"]
        feed.settings = self._change(feed.settings)
        feed.open_questions = [each for each in feed.open_questions if not feed.settings.columns.get(each.column)]
        withdrawn = self.cleaned_data.get("withdrawn", ())
        feed.accepted_risks = [risk for index, risk in enumerate(feed.accepted_risks) if str(index) not in withdrawn]

    def describe_changes(self) -> str:
        fields = [self[name] for name in self.changed_data]
        return ", ".join(f"{each.label}: {each.initial or 'none'} → {each.value() or 'none'}" for each in fields)

    def list_warnings(self) -> Iterator[str]:
        after = self._change(self._before)
        dropped = set(self._before.columns.values()) - set(after.columns.values())
        for key in sorted(dropped & find_guarded_keys(self._feed.tenant_id)):
            label = self._contact_fields[key].label
            yield f"This feed no longer updates “{label}”, which decides who is sent. Its opt-outs will not arrive."


def _may_be_chosen(feed: Feed, record: ContactImport) -> bool:
    # A sync has its feed to itself, and so would take a script's away.
    has_script = not all(map(ActorKind.SCHEDULE.matches, feed.senders))
    return not feed.sync_id and not (record.sync_id and has_script)


class ChooseFeedForm(forms.Form):
    """After validation, `cleaned_data` has the feed's `name`, and under `chosen` the feed if it exists."""

    feed = forms.ChoiceField(widget=forms.RadioSelect)
    name = forms.CharField(label="Name of the new feed", max_length=MAX_FEED_NAME_LENGTH, required=False)

    def __init__(self, record: ContactImport, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self._tenant_id = record.tenant_id
        self._feeds = {str(feed.id): feed for feed in list_feeds(record) if _may_be_chosen(feed, record)}
        labels = {key: f"{feed} · {describe_senders(feed)}" for key, feed in self._feeds.items()}
        self.fields["feed"].choices = labels | {_NEW: "Start a new feed"}  # type: ignore[attr-defined]
        new_name = "" if record.feed_id else record.settings.feed_name
        self.initial = {"feed": str(record.feed_id or _NEW), "name": new_name or suggest_feed_name(record)}

    def clean(self) -> None:
        if self.errors:
            return
        data = self.cleaned_data
        data["chosen"] = self._feeds.get(data["feed"])
        if data["chosen"]:
            data["name"] = data["chosen"].name
            return
        try:
            data["name"] = _clean_name(data["name"])
        except forms.ValidationError as error:
            raise forms.ValidationError({"name": error}) from None
        if taken := find_named_feed(self._tenant_id, data["name"]):
            self.add_error("name", f"A feed is already named “{taken}”.")
