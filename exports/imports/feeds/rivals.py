"""Says whether a full import makes up for a script's earlier merge. The CRM's file lacks a bureau's opt-outs."""

from collections.abc import Iterable, Sequence
from uuid import UUID

from exports.contacts.fields import get_fields
from exports.import_settings import Question
from exports.imports.feeds.matching import FeedMatch, get_sender, list_feeds
from exports.imports.feeds.names import find_named_feed
from exports.imports.mapping.field_uses import find_guarded_keys
from exports.imports.mapping.headers import match_headers
from exports.imports.mapping.refusal_hints import hints_at_refusal
from exports.imports.mapping.refusals import is_yes_no, list_values
from exports.models import ContactImport, Feed, ImportMode, ImportSource, ImportStatus, ImportTarget
from exports.models.import_fields import Risk, RiskKind


def _is_scripted_merge(record: ContactImport) -> bool:
    is_scripted = record.source in {ImportSource.API, ImportSource.COMMAND} and record.target == ImportTarget.CONTACTS
    return is_scripted and record.mode == ImportMode.MERGE


def check_new_source(record: ContactImport, match: FeedMatch | None, sample: Sequence[Sequence[str]]) -> list[Risk]:
    """Return a risk if a merge that fails may have a new source's opt-outs. Its file is deleted, but the risk stays.

    `match` is None if not even the header could be read.
    """
    if not _is_scripted_merge(record) or record.feed_id or record.settings.feed_name:
        return []
    own = [feed for feed in list_feeds(record) if get_sender(record) in feed.senders]
    full_feeds = [feed for feed in own if feed.last_full_at]
    if not full_feeds:  # It may be a try at the sender's first full import.
        return []
    if match:
        is_suspect = bool(sample) and _may_have_opt_outs(match, sample, full_feeds)
    else:
        merges = ContactImport.objects.filter(feed__in=own, mode=ImportMode.MERGE, status=ImportStatus.COMPLETED)
        is_suspect = not merges.filter(source=record.source).exists()
    summary = "The file may have the opt-outs of a new source, so a full import does not make up for it."
    return [Risk(RiskKind.SHARED_FIELD, summary)] if is_suspect else []


def _may_have_opt_outs(match: FeedMatch, sample: Sequence[Sequence[str]], full_feeds: Sequence[Feed]) -> bool:
    record = match.record
    fields = get_fields(record.tenant_id)
    columns = match_headers(match.header, fields, record.settings.columns)
    if _has_lasting_field(record.tenant_id, columns.values(), set().union(*(feed.filled_keys for feed in full_feeds))):
        return True
    unknown = [name for name in match.header if columns.get(name) not in {"", *fields}]
    return any(hints_at_refusal(name) or is_yes_no(list_values(match.header, sample, name)) for name in unknown)


def may_lack_opt_outs(later: ContactImport, earlier: ContactImport) -> bool:
    """Return whether `earlier` may be another feed's merge, with opt-outs that the completed `later` does not bring."""
    if not _is_scripted_merge(earlier) or later.mode != ImportMode.FULL:
        return False
    feeds = _list_possible_feeds(earlier, later.feed)
    if feeds == [later.feed]:
        return False
    has_undecided_column = any(
        risk.kind is RiskKind.UNKNOWN_COLUMN or risk.question == Question.OPT_OUT for risk in earlier.risks
    )
    if has_undecided_column or earlier.settings.opt_out_values or not (feeds or earlier.preview_digest):
        return True

    filled = set(earlier.settings.columns.values())
    if not earlier.preview_digest:  # Only a preview records the whole mapping.
        filled = filled.union(*(feed.filled_keys for feed in feeds if feed != later.feed))
    return _has_lasting_field(later.tenant_id, filled, later.settings.columns.values())


def _has_lasting_field(tenant_id: UUID, keys: Iterable[str], full_keys: Iterable[str]) -> bool:
    """Return whether one of `keys` decides who is sent, and a full import of `full_keys` would not overwrite it."""
    fields = get_fields(tenant_id)
    overwritten = {key for key in full_keys if key in fields and not fields[key].opt_out_value}
    return not (find_guarded_keys(tenant_id) - overwritten).isdisjoint(keys)


def _list_possible_feeds(record: ContactImport, full_feed: Feed | None) -> list[Feed]:
    """Return the stored feeds that an import may belong to. One that has failed early has not found its feed."""
    if record.feed:
        return [record.feed]
    if record.settings.feed_name:
        return list(filter(None, [find_named_feed(record.tenant_id, record.settings.feed_name)]))
    if record.risks:  # It has waited or failed as a new source's first file.
        return []
    # Another feed of full imports is the same source, before its columns changed.
    current = [feed for feed in list_feeds(record) if feed == full_feed or not feed.last_full_at]
    return [feed for feed in current if get_sender(record) in feed.senders]
