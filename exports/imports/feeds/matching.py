"""Finds the feed of an import.

It is the first of these that exists:

1. The feed of its sync, the one that it names, or the one that its preview showed.
2. For a script, a feed of its own sender that fits the file, or else an upload's feed that fits.
3. For an upload, the only feed that fits, which its user can change.
4. A new feed. It may start with the mapping and formats of another.

A feed fits a file that has all the columns which it imports, unless another feed imports one of the further columns.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

from exports.actor_names import ActorKind
from exports.contacts.fields import ContactDataError
from exports.imports.feeds.changes import list_overturned
from exports.imports.feeds.headers import compare_header, fold_name, fold_names, respell
from exports.imports.feeds.names import find_named_feed, is_namesake, suggest_feed_name
from exports.models import ContactImport, Feed, ImportMode, ImportSource
from exports.models.feeds import COMMAND_LINE


@dataclass
class FeedMatch:
    """The feed of one run of an import. Its columns, and those of the others, are spelled as in `header`.

    Attributes:
        feed: A new one has not been saved.
        others: The tenant's other feeds with the same target, oldest first.
        template: The one of them whose mapping and formats a new feed starts from, if any.
    """

    record: ContactImport
    header: Sequence[str]
    feed: Feed
    is_new: bool
    others: list[Feed]
    template: Feed | None = None

    @cached_property
    def further_columns(self) -> list[str]:
        """The file's columns that its feed has not had before."""
        known = set(self.feed.header)
        return [name for name in self.header if name not in known]

    @property
    def stored_feed(self) -> Feed | None:
        return None if self.is_new else self.feed

    @property
    def is_guest(self) -> bool:
        """Whether this is an upload into a script's feed, whose next night must not depend on one user's choices."""
        return self.record.source == ImportSource.CONSOLE and bool(self.feed.senders)


def get_sender(record: ContactImport) -> str:
    """Return an import's entry for `Feed.senders`. An upload has none."""
    if record.sync_id:
        return ActorKind.SCHEDULE.add_prefix(record.sync_id)
    if record.source == ImportSource.API:
        return record.created_by
    return COMMAND_LINE if record.source == ImportSource.COMMAND else ""


def list_feeds(record: ContactImport) -> list[Feed]:
    """Return the feeds with the same target as an import, oldest first."""
    feeds = Feed.objects.filter(tenant_id=record.tenant_id, target=record.target, target_list=record.target_list_id)
    return list(feeds.defer("accepted_risks").order_by("created_at", "id"))


def match_feed(record: ContactImport, header: Sequence[str]) -> FeedMatch:
    """Return the feed of an import whose file has the columns `header`.

    Raises:
        ContactDataError: The import names a feed that it cannot use.
    """
    feeds = list_feeds(record)
    for each in feeds:
        respell(each, header)
    finder = _Finder(record, header, feeds)
    if feed := finder.find():
        return FeedMatch(record, header, feed, is_new=False, others=[each for each in feeds if each != feed])

    name = record.settings.feed_name or suggest_feed_name(record)
    # A new feed's ID is the same in the preview and in the import, and so are the hashes of its rows.
    feed = Feed(id=record.id, tenant_id=record.tenant_id, name=name, target=record.target)
    feed.target_list_id = record.target_list_id
    return FeedMatch(record, header, feed, is_new=True, others=feeds, template=finder.find_template())


def may_get(feed: Feed, record: ContactImport) -> bool:
    """Return whether an import could turn out to be of this feed."""
    if record.settings.feed_name:
        return True
    if record.source == ImportSource.CONSOLE:
        return not any(map(ActorKind.SCHEDULE.matches, feed.senders))
    if record.sync_id or feed.sync_id:
        return feed.sync_id == record.sync_id
    return get_sender(record) in feed.senders or not feed.senders


class _Finder:
    def __init__(self, record: ContactImport, header: Sequence[str], feeds: list[Feed]) -> None:
        self._record = record
        self._names = fold_names(header)
        self._ignored = fold_names(record.settings.columns.keys() - record.settings.imported_columns)
        self._feeds = feeds
        self._usable = [feed for feed in feeds if may_get(feed, record)]
        if record.preview_digest:  # The settings that a preview has filled in could fit a feed which it passed over.
            self._usable = [feed for feed in self._usable if feed.created_at > record.created_at]

    def find(self) -> Feed | None:
        record = self._record
        for feed in self._feeds:
            if record.sync_id and feed.sync_id == record.sync_id:
                return feed
        if record.settings.feed_name or (record.preview_digest and record.feed_id):
            return self._find_chosen()
        if record.source == ImportSource.CONSOLE:
            return self._preselect()
        return self._find_for_script()

    def _may_lack_keys(self, feed: Feed) -> bool:
        record = self._record
        # A few keys from a web form must not pass for the CRM's table, whose next file could then end their opt-outs.
        return record.settings.is_json_lines and (feed.settings.is_json_lines or record.mode == ImportMode.FULL)

    def find_template(self) -> Feed | None:
        """Only a user, who then reviews the result, starts from a feed that merely resembles the file."""
        record = self._record
        candidates = self._feeds
        if not record.needs_review:
            candidates = [] if record.settings.feed_name else list(filter(self._is_variant_of, self._usable))
        with_id = [feed for feed in reversed(candidates) if fold_name(feed.settings.id_column or "") in self._names]
        return min(with_id, key=lambda feed: compare_header(feed, self._names), default=None)

    def _is_variant_of(self, feed: Feed) -> bool:
        """Return whether a script's file has only gained or only lost columns, or replaces the feed's full file."""
        record = self._record
        if record.mode == ImportMode.FULL and feed.last_full_at:
            return True
        known = fold_names([*feed.header, *record.settings.columns])
        has_only_gained = fold_names(feed.settings.imported_columns) <= self._names
        if has_only_gained or self._names <= known:
            return True
        return record.settings.is_json_lines and self._takes_no_others_column(feed)

    def _find_chosen(self) -> Feed | None:
        record = self._record
        named = record.feed or find_named_feed(record.tenant_id, record.settings.feed_name)  # It may get renamed.
        if named is None:
            return None
        if named not in self._feeds:
            raise ContactDataError(f"The feed “{named}” imports something else. Name another.")
        if named.sync_id:
            raise ContactDataError(f"The feed “{named}” belongs to a sync. Name another.")
        return self._feeds[self._feeds.index(named)]

    def _preselect(self) -> Feed | None:
        record = self._record
        fitting = [feed for feed in self._usable if self._fits(feed, may_lack_columns=False)]
        closest = self._list_closest([feed for feed in fitting if not self._is_read_otherwise(feed)])
        # The file's name and mode tell `members.csv` from `new-members.csv`, which has the same columns.
        if namesakes := [feed for feed in closest if is_namesake(feed, record)]:
            return namesakes[-1]
        if not record.settings.needs_mode:
            # A list's first file replaces it, and the later ones that add to it need the same filter.
            closest = [feed for feed in closest if feed.upload_mode in {"", record.mode} or feed.settings.only]
        closest = [feed for feed in closest if feed.upload_mode] or closest
        return closest[0] if len(closest) == 1 else None

    def _is_read_otherwise(self, feed: Feed) -> bool:
        """Return whether an upload's own mapping would change how files with another name are read."""
        given = self._record.settings
        if feed.senders or not given.id_column or is_namesake(feed, self._record):
            return False
        return any(list_overturned(feed.settings, given))

    def _find_for_script(self) -> Feed | None:
        fitting = [feed for feed in self._usable if self._fits(feed, may_lack_columns=self._may_lack_keys(feed))]
        if own := self._list_closest([feed for feed in fitting if feed.senders]):
            return own[0]  # The oldest, so that a feed which is named later takes no script's files away.
        uploaded = reversed(self._list_closest(fitting))
        return max(uploaded, key=lambda feed: feed.upload_mode == self._record.mode, default=None)

    def _list_closest(self, feeds: Sequence[Feed]) -> list[Feed]:
        """Return those of some feeds whose headers are the closest to the file's."""
        differences = [compare_header(feed, self._names) for feed in feeds]
        least = min(differences, default=None)
        return [feed for feed, difference in zip(feeds, differences, strict=True) if difference == least]

    def _fits(self, feed: Feed, *, may_lack_columns: bool) -> bool:
        given = self._record.settings
        needed = set()
        if not may_lack_columns:
            # The call may ignore a column by name, or give its field to a renamed one.
            dropped = self._ignored.union(feed.settings.optional_columns)
            refilled = {"", *given.columns.values()}
            needed = fold_names(name for name, key in feed.settings.columns.items() if key not in refilled) - dropped
        if feed.settings.id_column:
            needed.add(fold_name(feed.settings.id_column))
        if feed.settings.only:
            needed.add(fold_name(feed.settings.only.column))
        return needed <= self._names and self._takes_no_others_column(feed)

    def _takes_no_others_column(self, feed: Feed) -> bool:
        """Return whether no other feed imports one of the columns that the file has beyond those of `feed`."""
        further = self._names - fold_names(feed.header) - self._ignored
        # An optional key must not part a sender's lines from their feed, so other senders' columns do not count.
        is_own_lines = self._record.settings.is_json_lines and feed.settings.is_json_lines and bool(feed.senders)
        rivals = self._usable if is_own_lines else self._feeds
        return not any(further & fold_names(other.settings.imported_columns) for other in rivals)
