"""Tests that the broker waits long enough before it redelivers a message.

The wait must exceed the longest time that a worker can take to claim an export.
"""

from config.celery import configure
from exports.background import broker
from exports.database.lost_response import REREAD_TIMEOUT_SECONDS
from exports.database.roles import DEFAULTS
from exports.database.sessions import RESPONSE_MARGIN_SECONDS
from exports.states import Role
from exports.worker.writes import CLAIM_TIMEOUT_SECONDS


def test_visibility_timeout_exceeds_the_maximum_time_to_claim_an_export() -> None:
    statement = float(DEFAULTS[Role.WORKER]["statement_timeout"].removesuffix("s"))
    slowest_response = statement + RESPONSE_MARGIN_SECONDS
    slowest_claim = CLAIM_TIMEOUT_SECONDS + slowest_response + REREAD_TIMEOUT_SECONDS + slowest_response
    pause = broker.REDELIVERY_PAUSE_SECONDS[1]
    options = configure()["broker_transport_options"]
    assert options["visibility_timeout"] > slowest_claim + pause
