"""Wake-ups run in this process against a real partner, as in the fault tests."""

from tests.support.plugins.fixtures import spool, waking, world

__all__ = ["spool", "waking", "world"]
