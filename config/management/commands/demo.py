"""The command behind `make demo` and `make dev`."""

import sys
from argparse import ArgumentParser
from contextlib import nullcontext
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from django.core.management.base import CommandError

from config.dev.demo.warm_up import warm_up
from config.embedded.processes import DevstackError, ShutdownRequestedError, handle_stop_signals
from config.management.base import StandaloneCommand, add_directory_argument
from exports.support.program import advise_on_packages
lazy from config.dev.demo.run import run_demo  # It takes seconds, which the warm-up can use.


class Command(StandaloneCommand):
    """Start a demo installation with sample data, run sample exports, and serve until SIGINT or SIGTERM."""

    help = __doc__ or ""

    def add_arguments(self, parser: ArgumentParser) -> None:
        add_directory_argument(parser, "DEMO_DIR")
        parser.add_argument("--once", action="store_true", help="exit after the sample exports")
        parser.add_argument("--reload", action="store_true", help="reload the console when its source code changes")

    def handle(self, *_: Any, directory: Path, once: bool, reload: bool, **__: Any) -> None:
        """Run the demo. Exit with status 1 if it cannot start or a sample export has an unexpected outcome."""
        if find_spec("moto") is None:  # `make run` does not install it, and only a child process imports it.
            raise CommandError(f"The demo needs moto. To get it, {advise_on_packages()}.")

        handle_stop_signals()
        try:
            with nullcontext() if directory.exists() else warm_up():
                succeeded = run_demo(directory, self.report, once=once, reload=reload)
        except ShutdownRequestedError:
            sys.exit(130)  # The conventional status after Ctrl-C.
        except (DevstackError, OSError) as error:
            raise CommandError(str(error)) from error
        if not succeeded:
            raise CommandError("A sample export had an unexpected outcome.")
