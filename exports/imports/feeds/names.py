"""The names of feeds. Those of one tenant differ by more than case or spacing."""

import re
from itertools import chain, count
from typing import Final
from uuid import UUID

from exports.actor_names import ActorKind
from exports.contacts.naming import find_same_name
from exports.models import ContactImport, Feed, ImportSource
from exports.models.feeds import MAX_FEED_NAME_LENGTH

_MAX_STEM_LENGTH: Final = MAX_FEED_NAME_LENGTH - len(" (10000)")
_EXTENSIONS: Final = re.compile(r"(\.[a-z]{2,6}){1,2}$", re.IGNORECASE)


def read_feed_name(text: str) -> str:
    """Return a name that a user has given, or raise ValueError with a message for that user."""
    name = " ".join(text.split())
    if not (0 < len(name) <= MAX_FEED_NAME_LENGTH and name.isprintable()):
        raise ValueError(f"The name of a feed has 1 to {MAX_FEED_NAME_LENGTH} printable characters.")
    return name


def find_named_feed(tenant_id: UUID, name: str) -> Feed | None:
    feeds = Feed.objects.filter(tenant_id=tenant_id)
    stored = find_same_name(name, feeds.values_list("name", flat=True))
    return feeds.get(name=stored) if stored else None


def suggest_feed_name(record: ContactImport) -> str:
    """Return a free name for the feed that an import starts: that of its sync, its API client or its file."""
    if record.sync:
        stem = record.sync.name
    elif record.source == ImportSource.API:
        stem = ActorKind.CLIENT.remove_prefix(record.created_by)
    else:
        stem = read_stem(record.name)
    stem = stem[:_MAX_STEM_LENGTH].strip() or record.target.capitalize()
    taken = list(Feed.objects.filter(tenant_id=record.tenant_id).values_list("name", flat=True))
    names = chain([stem], (f"{stem} ({number})" for number in count(2)))
    return next(name for name in names if find_same_name(name, taken) is None)


def read_stem(file_name: str) -> str:
    """Return what stays the same from week to week, such as "new members" for `new-members-0104.csv`."""
    return " ".join(re.findall(r"[^\W\d_]+", _EXTENSIONS.sub("", file_name)))


def is_namesake(feed: Feed, record: ContactImport) -> bool:
    """Return whether an upload is named like the feed's last one."""
    return bool(feed.upload_mode) and read_stem(feed.upload_name).casefold() == read_stem(record.name).casefold()
