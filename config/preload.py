"""Modules that are imported once, before `manage.py serve` forks its processes.

The processes then share the memory of these modules. Importing a module listed here must not read Django's
settings, open a connection or start a thread.
"""

import gc
import signal
from importlib import import_module

from config.process_group import hide_process_memory

MODULES = (
    "celery.app.amqp",
    "celery.apps.beat",
    "celery.apps.worker",
    "celery.backends.base",
    "celery.bin.celery",
    "celery.worker.components",
    "celery.worker.consumer",
    "config.cache",
    "config.logs",
    "cronsim",
    "cryptography.x509",
    "django.contrib.admin",
    "django.contrib.postgres.fields",
    "django.core.management",
    "django.db.backends.postgresql.base",
    "django.db.migrations",
    "django.views.debug",
    "exports.contacts.matching.details",
    "exports.contacts.matching.near",
    "exports.contacts.matching.rules",
    "exports.contracts.contract",
    "exports.database.grants",
    "exports.database.sessions",
    "exports.delivery.evidence",
    "exports.delivery.proof_rules",
    "exports.files.safety",
    "exports.import_settings",
    "exports.transports.sftp.terms",
    "fido2.server",
    "jwt",
    "kombu.transport.redis",
    "paramiko",
    "phonenumbers",
    "prometheus_client",
    "pyroaring",
    "pysequoia",
    "requests",
    "standardwebhooks",
    "yaml",
)

hide_process_memory()  # Before the fork, so that a child is protected by the time it receives its credentials.

# Some platforms send SIGTERM to every process. Without the fork server, `serve` could not wait for its children to
# drain. The fork server exits by itself after them. A child unblocks the signal, and then gets one that came too early.
signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})

for module in MODULES:
    import_module(module)

# The garbage collector writes to every object that it scans, which would copy the shared pages into each child.
gc.freeze()
