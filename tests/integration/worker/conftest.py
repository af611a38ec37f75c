"""The tests of an attempt's parts stand in the world of the fault tests."""

from tests.support.plugins.fixtures import (
    _no_session_outlives_its_test,
    admin,
    count,
    empty_broker,
    impatient,
    lossy,
    proxy,
    pytest_configure,
    short,
    spool,
    waking,
    world,
)

__all__ = [
    "_no_session_outlives_its_test",
    "admin",
    "count",
    "empty_broker",
    "impatient",
    "lossy",
    "proxy",
    "pytest_configure",
    "short",
    "spool",
    "waking",
    "world",
]
