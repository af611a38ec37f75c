"""Builds control files: small files that are published after a data file to mark it as complete.

Their content depends only on the data file's metadata, so they can be recreated at any time.
"""

import hashlib
from typing import assert_never

from exports.contracts.connection import ProofTerms
from exports.contracts.delivery import ControlContent
from exports.delivery.evidence import AboutToPublish, LaterCheck, PartnerStatement, Published
from exports.delivery.facts import Case, ExpectedFile
from exports.delivery.proof_rules import (
    find_unsent_control_file,
    has_data_file_arrived,
    is_acknowledged,
    is_proved,
)
from exports.delivery.statements import find_differences


def render_control_file(content: ControlContent, data: ExpectedFile) -> bytes:
    match content:
        case ControlContent.EMPTY:
            return b""
        case ControlContent.CHECKSUM:
            return f"{data.sha256}  {data.name}\n".encode()
        case ControlContent.ROW_COUNT:
            assert data.rows is not None, "the caller loads the row count"  # noqa: S101 - a caller's bug
            return f"{data.rows}\n".encode()
        case ControlContent.SUMMARY:
            return f"name={data.name}\nbytes={data.size}\nsha256={data.sha256}\n".encode()
        case _:
            assert_never(content)


def list_files(terms: ProofTerms, data: ExpectedFile) -> tuple[ExpectedFile, ...]:
    """Return every file of a delivery in the order of publishing: the data file, then its control files."""
    files = [data]
    for control in terms.control_files:
        content = render_control_file(control.content, data)
        files.append(ExpectedFile(control.get_name(data.name), len(content), hashlib.sha256(content).hexdigest()))
    return tuple(files)


def are_control_files_in_doubt(case: Case | None) -> bool:
    """Return whether only the partner can tell that a delivery's control files have arrived.

    A saved yes does not settle that, even with a checksum, because it may come from a list that named only the data
    file. An acknowledgment does, provided that the control files went.
    """
    if case is None:
        return False
    if is_acknowledged(case):
        return find_unsent_control_file(case) is not None
    return not are_control_files_proved(case)


def are_control_files_proved(case: Case) -> bool:
    _data_file, *control_files = case.files
    return all(is_proved(case, file) for file in control_files)


def are_control_files_missing(case: Case | None) -> bool:
    """Return whether the partner's latest statement reports that a delivery's control files are missing.

    The report is ignored in any of these cases:

    - It describes another file than ours. A control file would tell the partner to load that one.
    - We have since checked the control files, or tried to deliver them. Even a try without a result may have succeeded.
    - A later export has taken the delivery's place. Our control file would repeat its own, or vouch for its data.
    """
    if case is None or case.is_superseded:
        return False
    for record in reversed(case.evidence):
        if isinstance(record, AboutToPublish | Published | LaterCheck):
            return False
        if isinstance(record, PartnerStatement):
            return record.lacks_control_files and not find_differences(record, case.files[0])
    return False


def is_beyond_repair(case: Case) -> bool:
    """Return whether a control file is unproved, and no report of the partner's would have it delivered."""
    return not are_control_files_proved(case) and (case.is_superseded or not has_data_file_arrived(case))
