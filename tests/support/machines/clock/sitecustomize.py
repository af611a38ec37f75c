"""Replace time.sleep() with a version based on select().

The built-in version does not work under libfaketime, because it sleeps until a deadline on the
monotonic clock.
"""

import select
import time
from typing import SupportsIndex


def _sleep(seconds: float | SupportsIndex, /) -> None:
    select.select([], [], [], float(seconds))


time.sleep = _sleep
