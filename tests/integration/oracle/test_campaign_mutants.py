"""Tests of the oracle for campaigns: each plants a fault, which the oracle must report."""

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import Any, NamedTuple
from unittest.mock import patch

import pytest
from psycopg import sql

from exports.contacts.conditions import OneRowPer
from exports.files import recent_files
from exports.files.campaign_terms import compose_rank
from exports.files.conditions import Fields, compose_field_key, compose_merge_key
from tests.support.oracle.campaigns.simulation import run_campaign_oracle
from tests.support.oracle.driver import Servers

pytestmark = [pytest.mark.mutants, pytest.mark.django_db(transaction=True, databases="__all__")]

MAX_HISTORIES = 40
"""A run ends at the first violation. The limit leaves room for further histories if the first no longer has one."""
REPEATED = r"I11: .* were sent recently"
OTHER_ROWS = r"I11: the file has \[|I13: the file has \d+ rows"
MISCOUNTED = r"I13: the step sent_recently left out"


class Fault(NamedTuple):
    """A planted fault, the seed of a history that shows it, and the reports that it may cause."""

    plant: AbstractContextManager[Any]
    seed: int
    reports: tuple[str, ...]


@contextmanager
def _change_search(old: str, new: str) -> Iterator[None]:
    assert old in recent_files._FILES
    with patch.object(recent_files, "_FILES", recent_files._FILES.replace(old, new)):
        yield


def _keep_placeholders(rule: OneRowPer, fields: Fields) -> sql.Composable:
    return compose_field_key(fields[rule.field]) if rule.field in fields else compose_merge_key(rule, fields)


FAULTS = {
    "a file stops counting before the partner is asked to delete it": Fault(
        _change_search("state = 'Asked'", "state IN ('Asked', 'Open')"),
        seed=1,
        reports=(REPEATED, MISCOUNTED),
    ),
    "a replacement's file does not count": Fault(
        _change_search("AND j.status IN", "AND j.replaces_job_id IS NULL AND j.status IN"),
        seed=1,
        reports=(REPEATED, MISCOUNTED),
    ),
    "a placeholder leaves out all who share it": Fault(
        patch("exports.files.sent_contacts.compose_merge_key", _keep_placeholders),
        seed=18,
        reports=(OTHER_ROWS, MISCOUNTED),
    ),
    "a limit ignores the cents": Fault(
        patch("exports.files.source.compose_rank", lambda *terms: sql.SQL("trunc({})").format(compose_rank(*terms))),
        seed=14,
        reports=(OTHER_ROWS,),
    ),
}


@pytest.mark.parametrize("fault", FAULTS.values(), ids=FAULTS)
def test_oracle_finds_a_planted_fault(servers: Servers, fault: Fault) -> None:
    with fault.plant, pytest.raises(AssertionError, match=f"^({'|'.join(fault.reports)})") as raised:
        run_campaign_oracle(servers, range(fault.seed, fault.seed + MAX_HISTORIES))
    print(raised.value.__notes__[-1])  # noqa: T201 - with -s, shows the seed of the history that gave the report
