"""A destination closed as the console closes it."""

from exports.actions.change_destination import change_destination
from exports.models import Destination
from tests.support.routing import run_as


def close(destination: Destination) -> None:
    """Close it to exports: those that wait are refused."""
    assert run_as("api", change_destination, destination, name=destination.name, is_enabled=False)
