"""Structured logging for gunicorn, whose master process does not load Django's settings."""

from __future__ import annotations

import logging.config

from gunicorn import glogging
from gunicorn.config import Config

from config.env import read_environment
from config.logs import logging_config


class Logger(glogging.Logger):
    """A `--logger-class` that writes gunicorn's error log in the application's format."""

    def setup(self, cfg: Config) -> None:
        """Send gunicorn's error log to the root log handler.

        Django configures the same handler in each gunicorn worker.
        """
        super().setup(cfg)  # type: ignore[no-untyped-call] # the library has no types
        environment, _ = read_environment()
        logging.config.dictConfig(logging_config(as_json=environment.log_json))
        self.error_log.handlers.clear()
        self.error_log.propagate = True
