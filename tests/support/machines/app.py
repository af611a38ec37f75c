"""The Celery application, configured to redeliver a dead worker's messages after seconds instead of minutes."""

from config.celery import app

if "visibility_timeout" in (options := app.conf.broker_transport_options):
    app.conf.broker_transport_options = {**options, "visibility_timeout": 15, "unacked_restore_interval": 1}
