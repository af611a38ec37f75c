"""A destination closed as the console closes it."""

from exports.actions.change_destination import change_destination
from exports.models import Destination


def close(destination: Destination) -> None:
    """Close it to exports: those that wait are refused."""
    assert change_destination(destination, name=destination.name, is_enabled=False, using="api")
