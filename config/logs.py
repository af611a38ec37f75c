"""Logging configuration: JSON lines, or readable text on a terminal.

Every log record includes the IDs that are bound to the current logging context.
"""

from __future__ import annotations

import logging
import re
import sys
from typing import Any

import structlog
from structlog.typing import Processor

SHARED_PROCESSORS: list[Processor] = [
    structlog.contextvars.merge_contextvars,
    structlog.stdlib.add_log_level,
    structlog.stdlib.add_logger_name,
    structlog.stdlib.ExtraAdder(),
    structlog.processors.TimeStamper(fmt="iso", utc=True),
]

LIBRARY_LOG_LEVELS = dict.fromkeys(("paramiko", "celery.app.trace", "celery.worker.strategy", "celery.beat"), "WARNING")
"""The minimum log levels for noisy libraries.

The INFO messages of these libraries are redundant or irrelevant to operators.
"""


def configure_structlog() -> None:
    logging.captureWarnings(capture=True)
    structlog.configure(
        processors=[
            structlog.stdlib.filter_by_level,
            *SHARED_PROCESSORS,
            structlog.stdlib.ProcessorFormatter.wrap_for_formatter,
        ],
        logger_factory=structlog.stdlib.LoggerFactory(),
        cache_logger_on_first_use=True,
    )


def logging_config(*, as_json: bool | None) -> dict[str, Any]:
    json_lines = not sys.stderr.isatty() if as_json is None else as_json
    return {
        "version": 1,
        "disable_existing_loggers": False,
        "formatters": {
            "structured": {
                "()": structlog.stdlib.ProcessorFormatter,
                "foreign_pre_chain": SHARED_PROCESSORS,
                "processors": [
                    structlog.stdlib.ProcessorFormatter.remove_processors_meta,
                    *_renderers(json_lines),
                    _redact_paths,
                ],
            }
        },
        "handlers": {"stderr": {"class": "logging.StreamHandler", "formatter": "structured"}},
        "root": {"handlers": ["stderr"], "level": "INFO"},
        "loggers": {name: {"level": level} for name, level in LIBRARY_LOG_LEVELS.items()},
    }


def _redact_paths(_logger: object, _method: str, line: str) -> str:
    """Redact secret link tokens and contact IDs from the URL paths in a log line.

    Contact IDs are redacted because they may be email addresses.
    """
    line = re.sub(r"(/account/link/\w+/|/unsubscribe/)[\w:%/-]+", r"\1[redacted]", line)
    # An ID can contain any printable character, so this extends to the end of the JSON string or of the line.
    return re.sub(r'(/api/v1/contacts/)(?:[^"\\\n]|\\.)+', r"\1[redacted]", line)


def _renderers(json_lines: bool) -> list[Processor]:  # noqa: FBT001 - one private caller
    if json_lines:
        # JSON escapes newlines in values, which prevents log injection.
        return [structlog.processors.format_exc_info, structlog.processors.JSONRenderer()]
    # If Rich is installed, the default formatter prints local variables, which include credentials and contacts.
    return [structlog.dev.ConsoleRenderer(exception_formatter=structlog.dev.plain_traceback)]
