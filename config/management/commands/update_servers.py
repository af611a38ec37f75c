"""The command that updates the servers which were downloaded from conda-forge."""

from typing import Any

from django.core.management.base import CommandError

from config.embedded.builds import BROKER, GUIDE, POSTGRES, read_origin
from config.embedded.installers import list_conda_prefixes, update_from_conda
from config.embedded.processes import DevstackError, ShutdownRequestedError, handle_stop_signals
from config.local_installation import get_data_directory, load_run_settings
from config.management.base import StandaloneCommand
from config.postgres_programs import SERVERS_DIRECTORY
from exports.support.server_sources import Source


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
        except DevstackError as error:
            raise CommandError(str(error)) from error

    def _update_all(self) -> None:
        directory = get_data_directory("RUN_DIR")
        load_run_settings(directory)  # They can name a proxy and certificates.
        servers = []
        for requirement in (POSTGRES, BROKER):
            origin = read_origin(directory, requirement)
            in_use = None
            if origin and origin.program and origin.source is Source.CONDA:
                in_use = origin.program.parent.parent
            servers += [(requirement, prefix) for prefix in list_conda_prefixes(requirement.conda_package, in_use)]
        if not servers:
            self.report(f"Found no server from conda-forge, in {SERVERS_DIRECTORY} or for {directory}. {GUIDE}")

        failures = []
        for requirement, prefix in servers:
            try:
                packages = update_from_conda(prefix, requirement.programs[0])
            except (DevstackError, OSError) as error:
                failures.append(f"{prefix} is unchanged. {error}")
                continue
            if packages:
                self.report(f"Updated {prefix}: {', '.join(packages)}")
            else:
                self.report(f"{prefix} is up to date.")
        if failures:
            raise CommandError("\n".join(failures))
