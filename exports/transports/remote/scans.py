"""Lists the delivered files on a partner's server after a database rewind. Nothing on the server is changed."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from exports.contracts.name_patterns import convert_name, parse_name
from exports.delivery.evidence import Found
from exports.transports.base import ScanResult
from exports.transports.remote.session import RemoteSession
from exports.transports.remote.terms import RemoteTerms

MAX_SCAN_SECONDS: Final = 60.0


class _Location(NamedTuple):
    folder: str
    name_pattern: str


def scan(session: RemoteSession, terms: RemoteTerms, file_name: str, predicted: Sequence[str]) -> ScanResult:
    """Find the data files of which the server has a trace. `file_name` is the pattern of their names."""
    locations = _list_locations(terms, file_name)
    names: set[str] = set()
    session.set_deadline(MAX_SCAN_SECONDS)
    folders = dict.fromkeys(location.folder for location in locations)
    listings = {folder: session.list_names(folder) for folder in folders}

    for folder, pattern in locations:
        # Some servers hide a folder's content, but still respond to a stat of a known name.
        known = _convert_names(predicted, file_name, pattern)
        results = session.stat_many(known, folder) | (listings[folder] or {})
        present = [name for name, result in results.items() if result.found is Found.PRESENT and result.is_file]
        # With {export} at its start, a data file's pattern also fits an acknowledgment such as ok-{name}.
        for other in locations:
            if other.folder == folder and other.name_pattern != pattern and pattern in other.name_pattern:
                present = [name for name in present if not parse_name(other.name_pattern, name)]
        names.update(_convert_names(present, pattern, file_name))

    errors = [f"The folder {folder} could not be listed." for folder, listing in listings.items() if listing is None]
    return ScanResult(names, " ".join(errors))


def _convert_names(names: Sequence[str], from_pattern: str, to_pattern: str) -> list[str]:
    """Rewrite the names that match one pattern in another pattern, and drop the others."""
    converted = [convert_name(name, from_pattern, to_pattern) for name in names]
    return [name for name in converted if name]


def _list_locations(terms: RemoteTerms, pattern: str) -> list[_Location]:
    """Return the locations to search on a partner's server.

    The search is not limited to data files. It includes control files, acknowledgment files and rejection
    files, because these may remain on the server after the partner has picked up the data file.
    """
    data = _Location(terms.delivery_folder, pattern)
    controls = [_Location(terms.delivery_folder, control.get_name(pattern)) for control in terms.control_files]
    responses = [_Location(response.folder, response.name) for response in terms.list_responses(pattern)]
    return [data, *controls, *responses]
