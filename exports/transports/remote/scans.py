"""Lists the delivered files on a partner's server after a database rewind. Nothing on the server is changed."""

from collections.abc import Sequence
from typing import Final

from exports.contracts.name_patterns import convert_name
from exports.delivery.evidence import Found
from exports.transports.remote.session import RemoteSession
from exports.transports.remote.terms import RemoteTerms

MAX_SCAN_SECONDS: Final = 60.0


def scan(session: RemoteSession, terms: RemoteTerms, file_name: str, predicted: Sequence[str]) -> tuple[set[str], str]:
    locations = _list_locations(terms, file_name)
    names: set[str] = set()
    session.set_deadline(MAX_SCAN_SECONDS)
    listings = {folder: session.list_names(folder) for folder in dict(locations)}
    for folder, pattern in locations:
        # Some servers hide a folder's content, but still respond to a stat of a known name.
        known = list(filter(None, (convert_name(name, file_name, pattern) for name in predicted)))
        results = session.stat_many(known, folder) | (listings[folder] or {})
        present = [name for name, result in results.items() if result.found is Found.PRESENT and result.is_file]
        names.update(filter(None, (convert_name(name, pattern, file_name) for name in present)))
    errors = [f"The folder {folder} could not be listed." for folder, listing in listings.items() if listing is None]
    return names, " ".join(errors)


def _list_locations(terms: RemoteTerms, pattern: str) -> list[tuple[str, str]]:
    """Return the locations to search on a partner's server, as (folder, file name pattern) pairs.

    The search is not limited to data files. It includes control files, acknowledgment files and rejection
    files, because these may remain on the server after the partner has picked up the data file.
    """
    return [
        (terms.delivery_folder, pattern),
        *((terms.delivery_folder, control.get_name(pattern)) for control in terms.control_files),
        *((response.folder, response.name) for response in terms.list_responses(pattern)),
    ]
