"""Detects two contracts that would mistake or destroy each other's files on a shared account (invariant I8)."""

import posixpath
from enum import StrEnum
from itertools import product

from exports.contracts import name_patterns
from exports.contracts.contract import Contract
from exports.transports.remote.terms import get_terms


class Overlap(StrEnum):
    """The harm that two contracts could do to each other. Each value tells the approver what to change."""

    RESPONSES = (
        "An acknowledgment or rejection for one could be taken for the other's. "
        "Add {key} to the file name, or give each partner its own folders."
    )
    OVERWRITES = "One could overwrite the other's file. Choose another file name or folder."


def compare_contracts(first: Contract, second: Contract) -> Overlap | None:
    """Return how the contracts of two destinations overlap, or None if they can be in force together."""
    if first.connection.account != second.connection.account or _share_sequence(first, second):
        return None
    for one, other in ((first, second), (second, first)):
        if one.proof.overwrites and _may_collide(_list_written(one), _list_written(other)):
            return Overlap.OVERWRITES
        if _may_collide(_list_responses(one), _list_responses(other) + _list_written(other)):
            return Overlap.RESPONSES
    return None


def _share_sequence(first: Contract, second: Contract) -> bool:
    """Return whether both draw their numbers from one sequence, which never gives out a name twice."""
    return (
        first.connection.location == second.connection.location
        and first.file_name == second.file_name
        and name_patterns.is_numbered(first.file_name)
    )


def _list_written(contract: Contract) -> list[str]:
    terms = get_terms(contract)
    names = [contract.file_name, *(control.get_name(contract.file_name) for control in terms.control_files)]
    return [posixpath.join(terms.delivery_folder, name) for name in names]


def _list_responses(contract: Contract) -> list[str]:
    return [response.path for response in get_terms(contract).list_responses(contract.file_name)]


def _may_collide(paths: list[str], other_paths: list[str]) -> bool:
    """Return whether a path pattern of each list can name the same file."""
    for path, other_path in product(paths, other_paths):
        folder, name = _split(path)
        other_folder, other_name = _split(other_path)
        if folder == other_folder and name_patterns.may_coincide(name, other_name):
            return True
    return False


def _split(path: str) -> tuple[str, str]:
    # Many servers ignore case, and most confine an account to its home folder, where "in" and "/in" are the same.
    return posixpath.split(posixpath.normpath(posixpath.join("/", path.lower())))
