"""A script starts an export, and can be killed and run again."""

import signal

import pytest

from exports.models import ExportJob
from tests.support.constants import ALIASES
from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.scripts import Script

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]


def test_killed_script_sends_one_file_when_it_runs_again(partner, local_worker, stack, spool):
    shop = LetterShop(partner, local_worker, ANN_AND_BOB, columns=["external_id"])
    script = Script(shop.destination, stack, spool)
    terms = ("--id=scheduled__2027-01-04T06:00:00+00:00", "--name=Spring appeal")

    with script.waiting(*terms) as first:
        first.send(signal.SIGKILL)
        assert first.wait() == -signal.SIGKILL
    with script.waiting(*terms) as second:
        for job in ExportJob.objects.all():
            local_worker.run(job)
        assert second.wait() == 0

    assert shop.read_files() == {"contacts-1.csv": b"external_id\nann\nbob\n"}
    assert f"Export {ExportJob.objects.get().id} was delivered to Letter shop." in second.read_output()
