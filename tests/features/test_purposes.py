"""An objection and an opt-out each keep a person from the partners of their purposes, and from no other."""

import pytest

from tests.support.constants import ALIASES
from tests.support.people import record_over_rest

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_objection_and_opt_out_cover_only_their_purposes(club):
    club.add_mark("do_not_call", "true", ["marketing_phone"], bob="yes")

    record_over_rest(club, external_id="ann", purposes=["marketing_post"])

    assert club.list_left_out() == {"mailing": {"ann"}, "calls": {"bob"}}
