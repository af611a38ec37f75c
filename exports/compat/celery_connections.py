"""Keeps database connections open between tasks, through Celery's undocumented setting `CELERY_DB_REUSE_MAX`.

By default, Celery ignores `CONN_MAX_AGE` and reconnects for each task, which repeats authentication, query planning
and the check for a database rewind.

Contract test: tests/integration/budgets/test_session_counts.py. Upper bound: celery in requirements/base.in.
"""

import sys
from typing import Final

PERSISTENT_CONNECTION_SETTINGS: Final = {"CELERY_DB_REUSE_MAX": sys.maxsize}
