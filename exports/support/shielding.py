"""Lets a helper process finish its work while its parent drains."""

import signal
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def shield_children() -> Iterator[None]:
    """Make the processes that this thread starts within the block immune to SIGTERM. SIGKILL still ends them.

    Some platforms send SIGTERM to every process of a service, whatever its process group. A child inherits the signal
    mask, so it is protected from its first instruction. A signal for this process is at most delayed by the block.
    """
    previous = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, previous)
