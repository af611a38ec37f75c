"""Keeps two exports with the term "not sent recently" from both sending a person."""

from exports.files.recent_files import find_sent_contacts
from exports.files.sent_contacts import SentContacts
from exports.models import DeletionCause, StoredFile
from exports.sql import lock_by_name
from exports.support.failpoints import failpoint


def lock_and_check(left_out: SentContacts) -> bool:
    """Return whether a file has left out every file that counts by now.

    Call this in the transaction that authorizes its delivery. The lock lasts until that commits, so of two exports, the
    second sees the first one's file.
    """
    lock_by_name(f"exports.recent-files:{left_out.search.tenant_id}")
    current = find_sent_contacts(left_out.search)
    failpoint("authorize.listed")
    if not current.attempt_ids <= left_out.attempt_ids:
        return False
    if not current.blocked_ids:
        return True
    # This export may send their people, so they must stay unfetched even if the refusal ends.
    StoredFile.objects.filter(job_id__in=current.blocked_ids).delete_content(DeletionCause.SUPERSEDED)
    return lock_and_check(left_out)  # One may have been fetched meanwhile.
