"""Privacy tests run a real worker against a real partner."""

from tests.support.plugins.fixtures import _no_session_outlives_its_test, audited, waking, world
from tests.support.plugins.web import web_process

__all__ = ["_no_session_outlives_its_test", "audited", "waking", "web_process", "world"]
