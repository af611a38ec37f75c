"""Keeps database connections open between Celery tasks.

By default, Celery ignores `CONN_MAX_AGE` and reconnects for each task. Each new connection repeats
authentication, query planning and the check for a database rewind (such as a restore from backup).
To reuse connections, this module sets Celery's undocumented `CELERY_DB_REUSE_MAX` setting.

tests/integration/budgets/test_session_counts.py checks that the setting still works.
requirements/base.in sets an upper bound on the Celery version.
"""

import sys
from typing import Final

PERSISTENT_CONNECTION_SETTINGS: Final = {"CELERY_DB_REUSE_MAX": sys.maxsize}
