"""A copy of the Celery application with another broker URL and short timeouts."""

from collections.abc import Iterator
from contextlib import contextmanager

from celery import Celery

from config.celery import app, configure

SOCKET_TIMEOUT_SECONDS = 0.3


@contextmanager
def use_broker(url: str) -> Iterator[None]:
    """Publish this process's messages to the broker at `url` during the block."""
    other = Celery("contact-exports elsewhere", set_as_current=False)
    timeouts = {"socket_timeout": SOCKET_TIMEOUT_SECONDS, "socket_connect_timeout": SOCKET_TIMEOUT_SECONDS}
    options = configure()
    other.conf.update(
        options
        | {
            "broker_read_url": url,
            "broker_write_url": url,
            "broker_transport_options": options["broker_transport_options"] | timeouts,
        }
    )
    other.set_current()
    try:
        yield
    finally:
        other.close()
        app.set_current()
