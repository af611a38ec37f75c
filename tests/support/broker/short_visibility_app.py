"""The Celery application with a visibility timeout of two seconds instead of two minutes."""

from config.celery import app

__all__ = ["app"]

options = {"visibility_timeout": 2, "unacked_restore_interval": 1, "unacked_mutex_expire": 2}
app.conf.broker_transport_options = {**app.conf.broker_transport_options, **options}
