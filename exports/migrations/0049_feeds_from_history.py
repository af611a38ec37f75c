"""Build feeds from the completed imports, so that each sender's next file is read as its last one was.

No opt-out gets a report. Each feed's next import parses all of its rows, and so records them.
"""

import json
import re
from collections import Counter, defaultdict
from dataclasses import dataclass, field
from itertools import batched, chain, count, groupby
from operator import itemgetter
from typing import Any

from django.apps.registry import Apps
from django.db import migrations
from django.db.backends.base.schema import BaseDatabaseSchemaEditor
from django.db.models import Case, F, When

Run = dict[str, Any]

FORMATS = ("id_column", "date_order", "default_country", "decimal_separator", "tag_separator", "null_marker")
SCOPE = ("tenant_id", "target", "target_list_id")
COLUMNS = (
    "id",
    "source",
    "sync_id",
    "sync__name",
    "name",
    "mode",
    "settings",
    "ignored_columns",
    "risks",
    "needs_review",
    "created_by",
    "created_at",
)
MAX_ACCEPTED_RISKS = 20

ADD_KINDS = """
UPDATE contact_imports
SET risks = (
    SELECT jsonb_agg(risk - 'frozen_field' || jsonb_build_object('column', '', 'kind', CASE
               WHEN risk ->> 'question' <> '' THEN 'question'
               WHEN risk -> 'lost_rows' <> '[]' THEN 'lost_rows'
               ELSE 'unrecorded' END) ORDER BY position)
    FROM jsonb_array_elements(risks) WITH ORDINALITY listed (risk, position))
WHERE risks <> '[]'
"""


@dataclass
class Draft:
    """A feed that collects its runs, newest first. `settings` and `header` start as those of the `last` one."""

    last: Run
    settings: dict[str, Any]
    header: list[str]
    last_upload: Run | None = None
    last_full_at: Any = None
    created_at: Any = None
    answers: dict[str, str] = field(default_factory=dict)
    omissions: dict[str, int] = field(default_factory=dict)
    run_ids: list[Any] = field(default_factory=list)
    ignored: Counter[str] = field(default_factory=Counter)
    """How many of its runs ignored each column."""
    ignored_by_name: set[str] = field(default_factory=set)
    ignored_by_user: set[str] = field(default_factory=set)

    def add(self, run: Run, *, with_answers: bool) -> None:
        self.run_ids.append(run["id"])
        self.created_at = min(self.created_at or run["created_at"], run["created_at"])
        if run["mode"] == "full":
            self.last_full_at = max(self.last_full_at or run["created_at"], run["created_at"])
        if run["source"] == "console":
            self.last_upload = self.last_upload or run
        by_name = {name for name, key in run["settings"].get("columns", {}).items() if not key}
        self.ignored.update(by_name.union(run["ignored_columns"]))
        self.ignored_by_name |= by_name
        if run["needs_review"] or any("would not be updated" in risk["summary"] for risk in run["risks"]):
            self.ignored_by_user |= by_name
        if with_answers:
            for question, answer in run["settings"].get("answers", {}).items():
                if answer != "unasked" and question not in self.answers:
                    self.answers[question] = answer
                    if question in run["settings"].get("omissions", {}):
                        self.omissions[question] = run["settings"]["omissions"][question]

    def absorb(self, older: Draft) -> None:
        self.run_ids += older.run_ids
        self.ignored.update(older.ignored)
        self.ignored_by_name |= older.ignored_by_name
        self.ignored_by_user |= older.ignored_by_user
        self.created_at = older.created_at
        self.last_full_at = self.last_full_at or older.last_full_at
        if self.last["source"] != "console":
            self.answers = older.answers | self.answers
            self.omissions = older.omissions | self.omissions

    def recall_ignored(self) -> None:
        """Go on ignoring a column that the last file lacked, unless it came once with a name like "Balance 3 Jan"."""
        for name in sorted(self.ignored.keys() - set(self.header)):
            if self.ignored[name] > 1 or not re.search(r"\d", name):
                self.header.append(name)
                if name in self.ignored_by_name:
                    self.settings["columns"] = self.settings.get("columns", {}) | {name: ""}

    def forget_undecided(self, guarded_columns: set[tuple[str, str]]) -> None:
        """Forget that a call has ignored the column of a marked or tested field. That was for its own file."""
        columns = self.settings.get("columns", {})
        names = {name for name, key in guarded_columns if columns.get(name) == "" and key not in columns.values()}
        names -= self.ignored_by_user
        self.settings["columns"] = {name: key for name, key in columns.items() if name not in names}
        self.header = [name for name in self.header if name not in names]


def read_header(run: Run) -> list[str]:
    settings = run["settings"]
    names = [settings.get("id_column"), *settings.get("columns", {}), *run["ignored_columns"]]
    return list(dict.fromkeys(filter(None, names)))


def fold_header(run: Run) -> frozenset[str]:
    return frozenset("".join(name.casefold().split()) for name in read_header(run))


def read_mapping(run: Run) -> dict[str, Any]:
    names = ("is_json_lines", "columns", "column_order", *FORMATS)
    return {name: run["settings"][name] for name in names if name in run["settings"]}


def read_sender(run: Run) -> str:
    senders = {"sync": f"schedule:{run['sync_id']}", "api": run["created_by"], "command": "command", "console": ""}
    return str(senders[run["source"]])


def read_stem(file_name: str) -> str:
    return " ".join(re.findall(r"[^\W\d_]+", re.sub(r"(?i)(\.[a-z]{2,6}){1,2}$", "", file_name)))


def fold_stem(run: Run) -> str:
    return read_stem(run["name"]).casefold()


def read_imported(settings: dict[str, Any]) -> dict[str, str]:
    return {name: key for name, key in settings.get("columns", {}).items() if key}


def describe_reading(settings: dict[str, Any]) -> str:
    """Return a text that is the same for settings that import the same columns in the same formats."""
    formats = [settings.get(name) or "" for name in FORMATS if name != "decimal_separator"]
    return json.dumps([read_imported(settings), formats], sort_keys=True)


class Scope:
    """The feeds of one tenant's contacts, of its objections, or of one list. Add the runs newest first."""

    def __init__(self, target: str) -> None:
        self.has_shared_mappings = target == "contacts"
        self.drafts: list[Draft] = []
        self.lost_rows: defaultdict[str, list[Any]] = defaultdict(list)
        self.imported: set[tuple[str, str]] = set()
        self._by_key: dict[object, Draft] = {}
        self._last_uploads: dict[frozenset[str], Run] = {}
        self._uploads: list[Run] = []

    def add(self, run: Run) -> None:
        self.imported.update(read_imported(run["settings"]).items())
        self.lost_rows[read_sender(run)] += [risk for risk in run["risks"] if risk["kind"] == "lost_rows"]
        if run["source"] == "console":
            self._last_uploads.setdefault(fold_header(run), run)
            self._uploads.append(run)
            return
        key = run["sync_id"] or (read_sender(run), fold_header(run))
        if key not in self._by_key:
            self._by_key[key] = self._find_or_start(run)
        self._by_key[key].add(run, with_answers=True)

    def _find_or_start(self, run: Run) -> Draft:
        """Return the feed of a script's or a sync's last run with some header."""
        settings = read_mapping(run)
        upload = self._last_uploads.get(fold_header(run))
        if (
            upload
            and self.has_shared_mappings
            and not run["sync_id"]
            and set(read_header(upload)) == set(read_header(run))
        ):
            # The script would have inherited from this later upload, but would have asked before it lost a field.
            own = read_imported(settings)
            settings = read_mapping(upload) | {"is_json_lines": settings.get("is_json_lines", False)}
            uploaded = settings.get("columns", {})
            settings["columns"] = uploaded | {name: key for name, key in own.items() if key not in uploaded.values()}

        # Files may differ only in ignored columns, such as "Balance 3 Jan".
        key = (read_sender(run), settings.get("is_json_lines"), describe_reading(settings))
        if key not in self._by_key:
            self._by_key[key] = self._find_by_keys(run, settings) or self._start(run, settings)
        return self._by_key[key]

    def _find_by_keys(self, run: Run, settings: dict[str, Any]) -> Draft | None:
        if not run["settings"].get("is_json_lines"):
            return None
        for draft in self.drafts:
            if read_sender(draft.last) == read_sender(run) and _has_same_keys(draft, run, settings):
                draft.settings["columns"] = settings.get("columns", {}) | draft.settings.get("columns", {})
                draft.header = list(dict.fromkeys([*draft.header, *read_header(run)]))
                return draft
        return None

    def _start(self, run: Run, settings: dict[str, Any]) -> Draft:
        self.drafts.append(Draft(run, settings, read_header(run)))
        return self.drafts[-1]

    def add_uploads(self) -> None:
        """Give each upload to the only script that reads its columns in the same way, or else to a feed of uploads."""
        scripts = [draft for draft in self.drafts if not draft.last["sync_id"]]
        for run in self._uploads:
            # `head-office.csv` and `branch.csv` may have the same columns, and still be read differently.
            by_name = (fold_header(run), run["mode"], fold_stem(run))
            by_reading = (fold_header(run), run["mode"], describe_reading(run["settings"]))
            if by_name not in self._by_key:
                if by_reading not in self._by_key:
                    heirs = [draft for draft in scripts if _is_heir(draft, run)]
                    self._by_key[by_reading] = heirs[0] if len(heirs) == 1 else self._start(run, read_mapping(run))
                self._by_key[by_name] = self._by_key[by_reading]
            draft = self._by_key[by_name]
            draft.add(run, with_answers=draft.last["source"] == "console" and fold_stem(draft.last) == fold_stem(run))

    def drop_superseded(self) -> None:
        """Give the runs of a mapping that has since been corrected to the feed that has the correction."""
        current: list[Draft] = []
        for draft in sorted(self.drafts, key=lambda each: each.last["created_at"], reverse=True):
            if successor := next((each for each in current if _supersedes(each, draft)), None):
                successor.absorb(draft)
            else:
                current.append(draft)
        self.drafts = current


def _supersedes(newer: Draft, older: Draft) -> bool:
    """Return whether one kind of file took another's place, and they differ only in columns that neither imports."""
    if read_sender(newer.last) != read_sender(older.last) or older.last["created_at"] > newer.created_at:
        return False
    if newer.last["source"] == "console":
        if (newer.last["mode"], fold_stem(newer.last)) != (older.last["mode"], fold_stem(older.last)):
            return False
    elif len(older.run_ids) == 1 and _list_filled(older) == _list_filled(newer):
        return True  # Each call maps a column whose name changes.
    return _list_used(older) <= set(newer.header) and _list_used(newer) <= set(older.header)


def _list_used(draft: Draft) -> set[str]:
    return {*read_imported(draft.settings), *filter(None, [draft.settings.get("id_column")])}


def _list_filled(draft: Draft) -> set[str]:
    return {*read_imported(draft.settings).values(), draft.settings.get("id_column") or ""}


def _has_same_keys(draft: Draft, run: Run, settings: dict[str, Any]) -> bool:
    """Return whether two files of JSON Lines differ only in the keys that they lack."""
    if not (run["settings"].get("is_json_lines") and draft.last["settings"].get("is_json_lines")):
        return False
    if run["mode"] != draft.last["mode"] or any(settings.get(name) != draft.settings.get(name) for name in FORMATS):
        return False
    known = draft.settings.get("columns", {})
    for name, key in settings.get("columns", {}).items():
        if known.get(name, key) != key or (key and name not in known and key in known.values()):
            return False
    return True


def _is_heir(draft: Draft, upload: Run) -> bool:
    if draft.last_upload or fold_header(draft.last) != fold_header(upload):
        return False
    return describe_reading(upload["settings"]) == describe_reading(draft.settings)


def choose_name(draft: Draft, target: str, taken: set[str]) -> str:
    run = draft.last
    stem = {"sync": run["sync__name"], "api": run["created_by"].removeprefix("client:")}.get(run["source"])
    stem = " ".join((stem or read_stem(run["name"]))[:92].split()) or target.capitalize()
    names = chain([stem], (f"{stem} ({number})" for number in count(2)))
    name = next(name for name in names if name.casefold() not in taken)
    taken.add(name.casefold())
    return name


def find_guarded_keys(apps: Apps, tenant_id: Any) -> set[str]:
    """Return the keys of the marked fields, and of those that a condition of a contract or a schedule tests."""
    fields = apps.get_model("exports", "ContactField").objects.filter(tenant_id=tenant_id)
    contracts = apps.get_model("exports", "DestinationContract").objects.filter(destination__tenant_id=tenant_id)
    schedules = apps.get_model("exports", "Schedule").objects.filter(destination__tenant_id=tenant_id)
    conditions = [
        *contracts.filter(id=F("destination__active_contract_id")).values_list("terms__filters", flat=True),
        *schedules.values_list("selection__rules__conditions", flat=True),
    ]
    tested = re.findall(r'"field": "(\w+)"', json.dumps(conditions))
    return {*tested, *fields.exclude(opt_out_value="").values_list("key", flat=True)}


def build_feeds(apps: Apps, _schema_editor: BaseDatabaseSchemaEditor) -> None:
    imports = apps.get_model("exports", "ContactImport").objects
    feeds = apps.get_model("exports", "Feed").objects
    # A user's choice counted from its confirmation, because a script may have run while the preview was open.
    chosen_at = Case(When(needs_review=True, then="finished_at"), default="created_at")
    runs = imports.filter(status="Completed").exclude(source="field").exclude(source="sync", sync=None)
    runs = runs.exclude(target="list", target_list=None).exclude(settings__has_key="export_id")
    runs = runs.order_by(*SCOPE, chosen_at.desc()).values(*SCOPE, *COLUMNS)

    names: defaultdict[object, set[str]] = defaultdict(set)
    for (tenant_id, target, list_id), group in groupby(runs.iterator(), itemgetter(*SCOPE)):
        scope = Scope(target)
        for run in filter(read_header, group):  # The import of an empty file has no header.
            scope.add(run)
        scope.drop_superseded()
        scope.add_uploads()
        scope.drop_superseded()

        guarded = find_guarded_keys(apps, tenant_id)
        for draft in scope.drafts:
            if scope.has_shared_mappings:
                draft.recall_ignored()
                if not draft.last["sync_id"]:
                    draft.forget_undecided({(name, key) for name, key in scope.imported if key in guarded})
            sender = read_sender(draft.last)
            upload = draft.last_upload or {"name": "", "mode": ""}
            feed = feeds.create(
                tenant_id=tenant_id,
                target=target,
                target_list_id=list_id,
                name=choose_name(draft, target, names[tenant_id]),
                sync_id=draft.last["sync_id"],
                senders=[sender] if sender else [],
                header=draft.header,
                settings=draft.settings | {"answers": draft.answers, "omissions": draft.omissions, "schema_version": 6},
                accepted_risks=scope.lost_rows[sender][:MAX_ACCEPTED_RISKS][::-1],
                upload_name=upload["name"],
                upload_mode=upload["mode"],
                last_full_at=draft.last_full_at,
                created_at=draft.created_at,
            )
            for ids in batched(draft.run_ids, 5_000, strict=False):
                imports.filter(id__in=ids).update(feed=feed)


class Migration(migrations.Migration):
    dependencies = [("exports", "0048_feeds")]

    operations = [migrations.RunSQL(ADD_KINDS), migrations.RunPython(build_feeds)]
