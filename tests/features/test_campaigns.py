"""An operator works through the supporters, the best first, and sends nobody twice."""

import pytest

from exports.models import ExportJob
from tests.support.campaigns import Charity
from tests.support.console.pages import EVERYONE, EXPORTS, submit_form, text_of
from tests.support.constants import ALIASES

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_second_appeal_has_the_best_households_that_the_first_left(partner, local_worker):
    charity = Charity(partner, local_worker)
    operator = charity.sign_in_as("Export operators")
    shop = charity.destination.id
    terms = {"sent_to": shop, "sent_days": 30, "max_rows": 2, "limit_by": "total", "merge_by": "postal-household"}

    files = []
    for name in ("Spring", "Summer"):
        form = f"{EXPORTS}start/?destination={shop}"
        started = submit_form(operator, form, confirmed="yes", name=name, **EVERYONE | terms)
        assert started.status_code == 302  # Nothing asks about the same people, because they are others.
        job = ExportJob.objects.latest("created_at")
        operator.post(f"{EXPORTS}{job.id}/send_now/")
        local_worker.run(job)
        files.append(charity.receive(job))

    assert files == [["ann", "dee"], ["bob", "cy"]]
    page = text_of(operator.get(started.url))
    assert "Not sent to Letter shop in the last 30 days" in page
    assert "At most 2 rows, with the highest Total" in page
