"""The `dispatch_outbox` management command."""

import json
from typing import Any

from django.core.management.base import BaseCommand, CommandParser

from exports.conf import get_settings
from exports.operations.prometheus import serve_counters
from exports.queue import dispatcher
from exports.support.periodic import stop_on_signal


class Command(BaseCommand):
    """Publish outbox messages to the broker. On SIGTERM or SIGINT, finish the current batch and exit."""

    help = __doc__ or ""
    requires_system_checks = ()

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("--once", action="store_true", help="publish one batch and exit")

    def handle(self, *_: Any, once: bool, **__: Any) -> None:
        if once:
            batch = dispatcher.run_once(get_settings().dispatch_batch)
            self.stdout.write(json.dumps({"published": batch.published}))
            return
        serve_counters()
        dispatcher.run(stop_on_signal())
