"""The Celery application with remote control, through which a test can make a worker stop consuming."""

from config.celery import app

__all__ = ["app"]

app.conf.worker_enable_remote_control = True
