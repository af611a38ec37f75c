"""Says how a mapping differs from that of its feed."""

from collections.abc import Iterator
from typing import Final, NamedTuple

from exports.choices import DateOrder
from exports.import_settings import ImportSettings


class _Option(NamedTuple):
    """An inherited attribute of `ImportSettings`. Like None, its `default` means that nobody has chosen a value."""

    name: str
    label: str
    default: str | None = None


_OPTIONS: Final = (
    _Option("id_column", "the ID column"),
    _Option("date_order", "the date format", default=DateOrder.YMD),
    _Option("decimal_separator", "the number format", default=""),
    _Option("default_country", "the default country", default=""),
    _Option("tag_separator", "the tag separator"),
    _Option("null_marker", "what is read as empty"),
)


def list_overturned(before: ImportSettings, after: ImportSettings) -> Iterator[str]:
    """Yield a phrase for each choice in `before` that `after` makes differently. An absent column is no choice."""
    for name, key in before.columns.items():
        if key and after.columns.get(name, key) != key:
            yield f"where “{name}” goes"
    for option in _OPTIONS:
        old_value = getattr(before, option.name)
        if old_value not in {None, option.default} and getattr(after, option.name) != old_value:
            yield option.label
