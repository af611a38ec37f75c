"""Modules that the fork server imports once, so that the processes of `manage.py serve` share their memory.

A module listed here must not read Django's settings, open a connection or start a thread when it is imported.
"""

import gc
from importlib import import_module

from config.process_group import hide_process_memory

MODULES = (
    "celery.apps.beat",
    "celery.apps.worker",
    "celery.bin.celery",
    "celery.worker.consumer",
    "config.cache",
    "config.logs",
    "cryptography.x509",
    "django.contrib.admin",
    "django.contrib.postgres.fields",
    "django.core.management",
    "django.db.backends.postgresql.base",
    "django.db.migrations",
    "exports.contracts.contract",
    "exports.delivery.verdicts.evidence",
    "fido2.server",
    "jwt",
    "kombu.transport.redis",
    "paramiko",
    "phonenumbers",
    "prometheus_client",
    "pysequoia",
    "requests",
    "standardwebhooks",
    "yaml",
)

hide_process_memory()  # Before the fork, so that a child is protected by the time it receives its credentials.

for module in MODULES:
    import_module(module)

# The garbage collector writes to every object that it scans, which would copy the shared pages into each child.
gc.freeze()
