"""Tests for the helpers that switch database roles.

Application code must run under the same database role as in production, not as the schema owner.
"""

from concurrent.futures import ThreadPoolExecutor

import pytest
from django.db import connection

from exports.models import Tenant
from exports.support import failpoints
from tests.support.roles import role, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


def get_current_user() -> str:
    with connection.cursor() as cursor:
        cursor.execute("SELECT session_user")
        (name,) = cursor.fetchone()
    connection.close()
    return str(name)


def test_nested_role_switch_restores_the_previous_database_role() -> None:
    with role("worker"):
        assert run_as("api", get_current_user) == "exports_api"
        assert get_current_user() == "exports_worker"
    assert get_current_user() == "exports_owner"


def test_new_thread_inherits_the_database_role() -> None:
    with role("worker"), ThreadPoolExecutor(1) as pool:
        assert pool.submit(get_current_user).result() == "exports_worker"


def test_failpoint_callback_runs_as_the_schema_owner() -> None:
    users = []
    failpoints.arm("example", lambda: users.append(get_current_user()))
    run_as("worker", failpoints.failpoint, "example")
    failpoints.disarm()
    assert users == ["exports_owner"]


def test_role_switching_helper_rejects_a_lazy_queryset() -> None:
    with pytest.raises(TypeError, match="lazy result"):
        run_as("worker", Tenant.objects.all)
