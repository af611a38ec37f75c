"""Waits for a file that was just written: some servers show it late, and a virus scanner may lock it for a moment.

Deliveries, control files, notices and the connection test all follow these rules, so that they agree about a server.
"""

import time
from collections.abc import Callable, Iterator
from typing import Final

from exports.delivery.evidence import Found, Reply, ServerResponse, StatResult
from exports.transports.remote.retries import get_backoff
from exports.transports.sftp.client.packets import UNSUPPORTED
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.terms import SftpTerms

MAX_VISIBILITY_DELAY_SECONDS: Final = 5.0
"""How long to wait for a new name to appear before treating the file as missing."""
STAT_INTERVAL_SECONDS: Final = 0.5
MAX_RETRIES: Final = 4
"""How often a refused request is repeated before the refusal is no longer taken for a lock: for eight seconds in all.

A delivery then holds the partner's other exports, and goes on until its deadline. Other work gives up.
"""


def wait_until_visible(look: Callable[[], StatResult]) -> StatResult:
    """Call `look` until the file is no longer absent or the time is up, and return its last result."""
    deadline = time.monotonic() + MAX_VISIBILITY_DELAY_SECONDS
    while True:
        result = look()
        if result.found is not Found.ABSENT or time.monotonic() >= deadline:
            return result
        time.sleep(STAT_INTERVAL_SECONDS)


def is_permanent(refusal: ServerResponse) -> bool:
    """Return whether a retry is pointless. SFTP 3 has no status for a lock, so even "permission denied" may be one."""
    return refusal.code == UNSUPPORTED


def is_retryable_refusal(response: ServerResponse) -> bool:
    return response.reply is Reply.REFUSED and not is_permanent(response)


def is_unrenamed(*, final: StatResult, temporary: StatResult) -> bool:
    """Return whether the checks of both names show that a rename has had no effect, so that it may be repeated.

    A file under the final name may be this one: from an earlier try, or from a rename that copied it and then failed.
    Once the partner had collected it, a retry would publish it again.
    """
    return final.found is Found.ABSENT and temporary.found is Found.PRESENT


def pace_tries() -> Iterator[int]:
    """Yield 0 for a first try, and then the number of each retry after the pause that a delivery would make."""
    yield 0
    for retries in range(MAX_RETRIES):
        time.sleep(get_backoff(retries))
        yield retries + 1


def retry_refused(request: Callable[[], ServerResponse], only_if: Callable[[], bool] = lambda: True) -> ServerResponse:
    """Repeat a request while it is refused, and return the last response. An unanswered one is never repeated."""
    for _ in pace_tries():
        response = request()
        if not is_retryable_refusal(response) or not only_if():
            break
    return response


def retry_rename(
    session: SftpSession, terms: SftpTerms, temporary: str, final: str, rename: Callable[[], ServerResponse]
) -> ServerResponse:
    """Repeat a refused `rename`, but like a delivery only while the server shows that the file is unpublished."""

    def is_unpublished() -> bool:
        return is_unrenamed(
            final=session.stat_many([final])[final],
            temporary=session.stat_many([temporary], terms.temporary_folder)[temporary],
        )

    return retry_refused(rename, only_if=is_unpublished)
