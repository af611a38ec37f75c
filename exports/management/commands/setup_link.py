"""Print the link to the setup page, where the first user and tenant are created."""

from typing import Any

from django.core.management import BaseCommand
from django.urls import reverse

from exports.actions.team import make_setup_token
from exports.conf import get_settings


class Command(BaseCommand):
    """Prints the link to the first-run setup page.

    The command is safe to run at every startup. Once a user exists, it prints nothing to standard output.
    """

    help = "Print a one-time link that creates the first user and tenant. The link is valid for 24 hours."

    def handle(self, *_: Any, **__: Any) -> None:
        token = make_setup_token()
        if token is None:
            self.stderr.write("This installation is already set up. Invite more users on the Team page.")
        else:
            self.stdout.write(get_settings().public_url.rstrip("/") + reverse("setup", args=[token]))
