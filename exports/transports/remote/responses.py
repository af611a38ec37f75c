"""Reads a partner's acknowledgment and rejection files."""

import hashlib
import re
from collections.abc import Sequence
from typing import Final

from exports.delivery.evidence import Acknowledged, Binding, Found, StatResult
from exports.delivery.facts import Case, ExpectedFile
from exports.transports.remote.session import RemoteSession
from exports.transports.remote.terms import RemoteTerms, ResponseFile

MAX_RESPONSE_BYTES: Final = 16_384
"""The size limit for reading a partner's acknowledgment or rejection file.

A file within the limit is searched for SHA-256 hashes. The content of a larger file is ignored.
"""

_HASH: Final = re.compile(rb"(?<![0-9A-Za-z])[0-9A-Fa-f]{64}(?![0-9A-Za-z])")


def read_hashes(session: RemoteSession, file: ResponseFile, stat: StatResult, sent: Sequence[ExpectedFile]) -> set[str]:
    """Return the SHA-256 hashes that appear in a response. Its content is never stored, as it may quote contacts.

    Some partners respond by moving the exported file. If the response is one of the files `sent`, return its hash.
    """
    hashes_of_same_size = {sent_file.sha256 for sent_file in sent if sent_file.size == stat.size}
    if hashes_of_same_size:
        response_hash = session.inspect(file.name, file.folder).sha256
        if response_hash in hashes_of_same_size:
            return {response_hash}

    content = session.read(file.name, file.folder, MAX_RESPONSE_BYTES) or b""
    return {found.decode().lower() for found in _HASH.findall(content)}


def inspect_response(session: RemoteSession, file: ResponseFile) -> StatResult:
    """Check whether a response exists, with its SHA-256 if it can be read."""
    result = session.inspect(file.name, file.folder)
    if result.found is not Found.PRESENT or result.sha256 or not result.is_file:
        return result
    content = session.read(file.name, file.folder, MAX_RESPONSE_BYTES)
    if content is None:
        return result
    return result.model_copy(update={"sha256": hashlib.sha256(content).hexdigest()})


def is_folder_yet_to_be_created(session: RemoteSession, folder: str) -> bool:
    """Return whether only a response's own folder is missing. A partner may create it with its first response."""
    return session.lacks_folder(folder) and not session.lacks_folder("")


def find_earlier_acknowledgment(session: RemoteSession, terms: RemoteTerms, case: Case) -> Acknowledged | None:
    """Look for the acknowledgment of a file that a replacement would repeat (invariant I8).

    The result is evidence for the original. Polls cannot be relied on for it, because they skip failed exports.
    """
    if not case.earlier_files:
        return None
    for file in terms.list_responses(case.files[0].name):
        if not file.accepted or file.disappears or file.path in case.stale_responses:
            continue
        stat = session.stat_many([file.name], file.folder)[file.name]
        if stat.found is not Found.PRESENT or not stat.is_file:
            continue
        hashes = read_hashes(session, file, stat, case.earlier_files)
        # An acknowledgment without a hash may mean any of the earlier files.
        meant = [earlier for earlier in case.earlier_files if not hashes or earlier.sha256 in hashes]
        if meant and not session.is_broken:
            binding = Binding.ATTEMPT if meant == [case.original] else Binding.KEY
            return Acknowledged(binding=binding, name=file.name)
    return None
