"""Formatting of timestamps and counts for the console. Each timestamp has a tooltip with the UTC time."""

import csv
from collections.abc import Iterable
from datetime import datetime, timedelta

from django.db.models import Model, QuerySet
from django.http import HttpResponse
from django.template.defaultfilters import pluralize
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.safestring import SafeString

from exports.files.columns import escape_formula
from exports.support.dates import format_time, format_utc

MINUTE = timedelta(minutes=1)
HOUR = timedelta(hours=1)
DAY = timedelta(days=1)


def format_duration(duration: timedelta) -> str:
    """Return a duration in its largest useful unit, such as "2.1 s" or "3 h"."""
    if duration < timedelta(seconds=1):
        return f"{duration // timedelta(milliseconds=1)} ms"
    if duration < MINUTE:
        return f"{duration.total_seconds():.1f} s"
    if duration < HOUR:
        return f"{duration // MINUTE} min"
    if duration < 2 * DAY:
        return f"{duration // HOUR} h"
    return f"{duration.days} days"


def time_tag(at: datetime) -> SafeString:
    """Return HTML for a relative time, such as "5 min ago".

    When the page is printed, the exact time is also shown.
    """
    age = timezone.now() - at
    if abs(age) < MINUTE:
        text = "now"
    elif age > timedelta():
        text = f"{format_duration(age)} ago"
    else:
        text = f"in {format_duration(-age)}"
    return _wrap_time(at, text, is_relative=True)


def moment_tag(at: datetime) -> SafeString:
    """Format a time in the user's time zone, to the minute. Omit the date if it is today."""
    local = timezone.localtime(at)
    if local.date() == timezone.localdate():
        return _wrap_time(at, f"{local:%H:%M}")
    return _wrap_time(at, format_time(local))


def clock_tag(at: datetime, same_day_as: datetime | None = None) -> SafeString:
    """Format `at` as a local date and time, including seconds.

    The date is omitted if `at` and `same_day_as` fall on the same day.
    """
    local = timezone.localtime(at)
    if same_day_as is not None and timezone.localdate(same_day_as) == local.date():
        return _wrap_time(at, f"{local:%H:%M:%S}")
    return _wrap_time(at, f"{format_time(local)}:{local:%S}")


def _wrap_time(at: datetime, text: str, *, is_relative: bool = False) -> SafeString:
    return render_component("time", iso=at.isoformat(), utc=format_utc(at), text=text, is_relative=is_relative)


def render_component(name: str, **context: object) -> SafeString:
    """Render `components/<name>.html` without its final newline, so that it can be part of a sentence."""
    return SafeString(render_to_string(f"components/{name}.html", context).strip())


def render_active_badge(*, is_active: bool) -> SafeString:
    if is_active:
        return render_component("badge", label="Active", tone="green")
    return render_component("badge", label="Inactive", tone="grey")


def counted(count: int, noun: str) -> str:
    """Format a count with a regular noun, such as "1 export" or "1,200 exports"."""
    return f"{count:,} {noun}{pluralize(count)}"


def format_count(count: int, limit: int) -> str:
    """Format a count as text, such as "12". If the count reaches `limit`, use the form "1,000+"."""
    return f"{count:,}" if count < limit else f"{limit:,}+"


def format_row_count(rows: QuerySet[Model], limit: int) -> str:
    """Return the number of rows as text. Counting stops at `limit`."""
    return format_count(rows.order_by().values("pk")[:limit].count(), limit)


def render_csv(name: str, rows: Iterable[Iterable[object]]) -> HttpResponse:
    """Return a download of `rows`, the first of which is the header."""
    headers = {"Content-Disposition": f'attachment; filename="{name}"'}
    response = HttpResponse(content_type="text/csv; charset=utf-8", headers=headers)
    writer = csv.writer(response)
    for row in rows:
        writer.writerow(map(escape_formula, row))
    return response
