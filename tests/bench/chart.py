"""Draws the comparisons with plain tools as an SVG bar chart."""

import math
from collections.abc import Sequence
from html import escape
from typing import NamedTuple

from tests.bench.results import PartResult, find_figure


class Comparison(NamedTuple):
    """`measure` is a pattern for `find_figure()`. The figure is a ratio of speeds if `is_speed`, or else of times."""

    task: str
    tool: str
    part: str
    measure: str
    is_speed: bool


COMPARISONS = (
    Comparison("First import", "COPY into an indexed table", "imports", "first import of * contacts", is_speed=False),
    Comparison("Nightly import, 1% changed", "the same COPY", "imports", "daily * changed", is_speed=False),
    Comparison("Nightly import and export", "a Python script", "imports", "upload, import and export", is_speed=True),
    Comparison("Building a file", r"psql \copy", "build", "* contacts", is_speed=True),
    Comparison("Compressing and encrypting", "gzip | gpg", "packing", "* with gzip and PGP", is_speed=True),
    Comparison("SFTP upload", "sftp", "upload", "* MiB", is_speed=True),
    Comparison("SFTP upload", "sftp with our cipher, AES-GCM", "upload", "* with AES-GCM", is_speed=True),
    Comparison("S3 upload", "boto3's upload_file", "bucket", "* MiB", is_speed=True),
)

WIDTH = 720
MARGIN = 16
HEADER_HEIGHT = 68
ROW_HEIGHT = 44
AXIS_X = 480
MAX_BAR_WIDTH = 175
FASTER_COLOR = "#2563eb"
SLOWER_COLOR = "#d97706"


def find_speeds(results: Sequence[PartResult]) -> dict[Comparison, float]:
    """Return our speed as a multiple of the tool's, for each comparison that was measured."""
    speeds = {}
    for comparison in COMPARISONS:
        if figure := find_figure(results, comparison.part, comparison.measure):
            speeds[comparison] = figure.value if comparison.is_speed else 1 / figure.value
    return speeds


def draw_chart(speeds: dict[Comparison, float]) -> str:
    """Return the SVG. Its scale is logarithmic, so that half and twice the speed get bars of the same length."""
    height = HEADER_HEIGHT + ROW_HEIGHT * len(speeds) + MARGIN
    max_doublings = max([1.0, *(abs(math.log2(speed)) for speed in speeds.values())])
    elements = [
        f'<rect width="{WIDTH}" height="{height}" fill="white"/>',
        f'<text x="{MARGIN}" y="28" font-weight="bold">Speed relative to plain tools (logarithmic scale)</text>',
        f'<text x="{AXIS_X - 8}" y="56" text-anchor="end">← slower</text>',
        f'<text x="{AXIS_X + 8}" y="56">faster →</text>',
    ]
    for row, (comparison, speed) in enumerate(speeds.items()):
        width = round(MAX_BAR_WIDTH * abs(math.log2(speed)) / max_doublings)
        elements += _draw_row(comparison, speed, HEADER_HEIGHT + ROW_HEIGHT * row, width)
    elements.append(f'<path d="M{AXIS_X} 42V{height - MARGIN}" stroke="black"/>')

    size = f'width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}"'
    opening = f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" font-size="14">'
    return "\n".join([opening, *elements, "</svg>\n"])


def _draw_row(comparison: Comparison, speed: float, top: int, width: int) -> list[str]:
    if speed >= 1:
        bar = f'x="{AXIS_X}" fill="{FASTER_COLOR}"'
        label = f'x="{AXIS_X + width + 6}"'
    else:
        bar = f'x="{AXIS_X - width}" fill="{SLOWER_COLOR}"'
        label = f'x="{AXIS_X - width - 6}" text-anchor="end"'
    return [
        f'<text x="{MARGIN}" y="{top + 16}">{escape(comparison.task)}</text>',
        f'<text x="{MARGIN}" y="{top + 32}" font-size="12" fill="#555">against {escape(comparison.tool)}</text>',
        f'<rect {bar} y="{top + 8}" width="{width}" height="22"/>',
        f'<text {label} y="{top + 24}">{speed:.2f}</text>',
    ]
