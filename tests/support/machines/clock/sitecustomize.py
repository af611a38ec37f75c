"""Reimplement time.sleep() with select(), because libfaketime breaks sleeping until a monotonic deadline."""

import select
import time
from typing import SupportsIndex


def _sleep(seconds: float | SupportsIndex, /) -> None:
    select.select([], [], [], float(seconds))


time.sleep = _sleep
