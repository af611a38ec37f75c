"""Estimates a file's size before it is built."""

import zlib
from typing import Final

from exports.contracts.file_format import Compression, Layout
from exports.files.source import ContactQuery
from exports.models.downloads import MAX_FILE_BYTES, MAX_FILE_MEGABYTES

MARGIN: Final = 1.1
"""The first rows are no fair sample, so only a file that exceeds the limit by this factor counts as too large."""


def find_size_problem(query: ContactQuery, rows: int) -> str:
    """Return why a file with this many rows is likely to be too large to store, or an empty string."""
    sample = query.first_rows
    if not sample:
        return ""
    contract = query.contract
    widths = [column.width or 0 for column in contract.columns]
    lines = [",".join((cell or "").ljust(width) for cell, width in zip(row, widths, strict=True)) for row in sample]
    content = "\r\n".join(lines).encode()
    if contract.compression is not Compression.NONE or contract.layout is Layout.WORKBOOK:
        content = zlib.compress(content)

    size = len(content) * rows / len(sample)
    if size <= MARGIN * MAX_FILE_BYTES:
        return ""
    return (
        f"The file would be about {size / MAX_FILE_BYTES:.1f} times as large as the limit of {MAX_FILE_MEGABYTES} MB. "
        "Compress it in the contract, or split the selection into several exports."
    )
