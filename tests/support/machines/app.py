"""The Celery application, with a short visibility timeout for tests.

If a worker dies, its messages are redelivered within seconds rather than minutes.
"""

from config.celery import app

if "visibility_timeout" in (options := app.conf.broker_transport_options):
    app.conf.broker_transport_options = {**options, "visibility_timeout": 15, "unacked_restore_interval": 1}
