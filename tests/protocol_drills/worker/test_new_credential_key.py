"""Credentials can be re-encrypted with a new key while exports are running."""

import io
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Any

import pytest
from django.core.management import call_command

from exports.models import ExportJob
from exports.queue import dispatcher
from exports.states import Status
from exports.support.credentials import new_key
from tests.support.factories import ExportFactory, Recipient
from tests.support.processes import running_worker, worker_environment
from tests.support.queries import reload
from tests.support.roles import run_as

if TYPE_CHECKING:
    from pathlib import Path

    from config.dev.stack import Stack

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]


def are_delivered(jobs: list[ExportJob]) -> bool:
    run_as("dispatcher", dispatcher.run_once, 100)  # Those beyond the partner's limit get a second wake-up.
    return {reload(job).status for job in jobs} == {Status.COMPLETED}


@pytest.mark.soak
def test_old_credential_key_is_not_needed_after_reencryption(
    stack: Stack, spool: Path, recipient: Recipient, settings: Any
) -> None:
    old = settings.EXPORTS.credential_keys[0]
    new = new_key()
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(new, old))
    output = io.StringIO()
    for keys in (f"{new},{old}", new):
        environment = worker_environment(stack.broker.url(), spool, CREDENTIAL_KEYS=keys)
        with running_worker(environment, spool.parent / f"{len(keys)}.log") as worker:
            jobs = [ExportFactory.create(destination=recipient.destination) for _ in range(10)]
            run_as("dispatcher", dispatcher.run_once, 100)
            if keys != new:
                call_command("reencrypt_credentials", stdout=output)
            worker.until(partial(are_delivered, jobs))
    assert "You can remove the older keys" in output.getvalue()
