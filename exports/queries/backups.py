"""The age of the last backup, which `manage.py backup` records."""

from datetime import datetime, timedelta
from typing import Final

from django.utils import timezone

from exports.conf import BACKUP_EVERY_SECONDS, get_settings
from exports.models import BackgroundJob
from exports.sql import execute

MAX_BACKUP_AGE: Final = timedelta(seconds=BACKUP_EVERY_SECONDS, hours=3)
"""Allows for a slow backup, and for one retry."""


def find_last_backup() -> datetime | None:
    """Return when the data of the last complete archive was read."""
    return BackgroundJob.objects.filter(name="backup").values_list("succeeded_at", flat=True).first()


def find_overdue_backup() -> datetime | None:
    """Return since when a daily backup has been overdue, or None if none is."""
    if not get_settings().daily_backups:
        return None

    counted_from = find_last_backup()
    if counted_from is None:
        # The first backup is due from the installation or its last upgrade.
        [(counted_from,)] = execute("SELECT max(applied) FROM django_migrations", prepare=False)

    deadline = counted_from + MAX_BACKUP_AGE
    if deadline < timezone.now():
        return deadline
    return None
