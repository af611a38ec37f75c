"""Says whether a full import makes up for a script's earlier merge. The CRM's file lacks a bureau's opt-outs."""

from exports.contacts.fields import get_fields
from exports.import_settings import Question
from exports.imports.feeds.matching import get_sender, list_feeds
from exports.imports.feeds.names import find_named_feed
from exports.imports.mapping.field_uses import find_guarded_keys
from exports.models import ContactImport, Feed, ImportMode, ImportSource, ImportTarget
from exports.models.import_fields import RiskKind


def may_lack_opt_outs(later: ContactImport, earlier: ContactImport) -> bool:
    """Return whether `earlier` may be another feed's merge, with opt-outs that the completed `later` does not bring."""
    is_scripted = earlier.source in {ImportSource.API, ImportSource.COMMAND} and earlier.target == ImportTarget.CONTACTS
    if not is_scripted or (earlier.mode, later.mode) != (ImportMode.MERGE, ImportMode.FULL):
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
    fields = get_fields(later.tenant_id)
    overwritten = {key for key in later.settings.columns.values() if key in fields and not fields[key].opt_out_value}
    return not filled.isdisjoint(find_guarded_keys(later.tenant_id) - overwritten)


def _list_possible_feeds(record: ContactImport, full_feed: Feed | None) -> list[Feed]:
    """Return the stored feeds that an import may belong to. One that has failed early has not found its feed."""
    if record.feed:
        return [record.feed]
    if record.settings.feed_name:
        return list(filter(None, [find_named_feed(record.tenant_id, record.settings.feed_name)]))
    if record.risks:  # It has waited without a feed, as a new source's first file does.
        return []
    # Another feed of full imports is the same source, before its columns changed.
    current = [feed for feed in list_feeds(record) if feed == full_feed or not feed.last_full_at]
    return [feed for feed in current if get_sender(record) in feed.senders]
