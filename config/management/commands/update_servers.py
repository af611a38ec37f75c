"""The command that updates the servers which were downloaded from conda-forge."""

from typing import Any

from django.core.management.base import CommandError

from config.embedded.builds import BROKER, GUIDE, POSTGRES
from config.embedded.installers import list_conda_prefixes, update_from_conda
from config.embedded.processes import DevstackError, ShutdownRequestedError, handle_stop_signals
from config.management.base import StandaloneCommand


class Command(StandaloneCommand):
    """Update the embedded servers that were downloaded from conda-forge, each within its major version.

    A running installation then restarts the updated servers by itself.
    """

    help = __doc__ or ""

    def handle(self, *_: Any, **__: Any) -> None:
        handle_stop_signals()
        try:
            self._update_all()
        except ShutdownRequestedError:
            raise CommandError("Interrupted. Run the command again.") from None
        except OSError as error:
            raise CommandError(str(error)) from error

    def _update_all(self) -> None:
        servers = []
        for requirement in (POSTGRES, BROKER):
            servers += [(requirement, prefix) for prefix in list_conda_prefixes(requirement.conda_package)]
        if not servers:
            self.report(f"No server was downloaded from conda-forge, so there is nothing to update. {GUIDE}")

        failures = []
        for requirement, prefix in servers:
            try:
                packages = update_from_conda(prefix, requirement.programs[0])
            except DevstackError as error:
                failures.append(f"{prefix} is unchanged. {error}")
                continue
            if packages:
                self.report(f"Updated {prefix}: {', '.join(packages)}")
            else:
                self.report(f"{prefix} is up to date.")
        if failures:
            raise CommandError("\n".join(failures))
