"""Installs a database instrumentation wrapper for the whole life of a Django connection.

Reason: Django's `execute_wrapper()` lasts for one block. Every statement must be followed by its notifications, whoever
runs it; see `exports.database.notifier`. So must every statement be guarded by `exports.database.failover`.

Private API: the connection's `execute_wrappers` list.

Contract test: tests/protocol/database/test_notifier.py. Django is pinned to one feature release.
"""

from typing import Any

from django.db.backends.base.base import BaseDatabaseWrapper


def install_once[Wrapper](connection: BaseDatabaseWrapper, wrapper_class: type[Wrapper]) -> Wrapper:
    """Return the connection's wrapper of this class, creating it if necessary."""
    wrappers: list[Any] = connection.execute_wrappers
    for wrapper in wrappers:
        if isinstance(wrapper, wrapper_class):
            return wrapper
    installed = wrapper_class()
    wrappers.insert(0, installed)  # Not last, where the end of an `execute_wrapper()` block would remove it.
    return installed
