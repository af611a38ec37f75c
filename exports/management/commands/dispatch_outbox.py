"""Publish wake-ups from the outbox until told to stop."""

import json
from typing import Any

from exports.conf import get_settings
from exports.operations.prometheus import serve_counters
from exports.periodic import PeriodicCommand, stop_on_signal
from exports.queue import dispatcher


class Command(PeriodicCommand):
    """The dispatcher process; SIGTERM and SIGINT end it after the batch in hand."""

    help = __doc__ or ""

    def handle(self, *_: Any, once: bool, **__: Any) -> None:
        """Dispatch one batch, or until told to stop."""
        if once:
            self.stdout.write(json.dumps({"published": dispatcher.run_once(get_settings().dispatch_batch).published}))
            return
        serve_counters()
        dispatcher.run(stop_on_signal())
