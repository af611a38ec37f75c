"""Replace time.sleep() with a version based on select().

The built-in version sleeps until a deadline on the monotonic clock, which does not work under libfaketime.
"""

import select
import time
from typing import SupportsIndex


def _sleep(seconds: float | SupportsIndex, /) -> None:
    select.select([], [], [], float(seconds))


time.sleep = _sleep
