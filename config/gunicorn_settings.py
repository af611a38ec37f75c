"""Gunicorn settings. The master process does not load Django's settings."""

from config.env import read_environment
from config.logs import logging_config

_environment, _ = read_environment()

logconfig_dict = logging_config(as_json=_environment.log_json)
logconfig_dict["loggers"] |= {
    "gunicorn.error": {"propagate": True},
    # Django already logs each request, and links the entry to the request's ID.
    "gunicorn.access": {"level": "WARNING"},
}
