"""Random contracts and campaigns. This module imports no application code.

The contracts are plain, because the main simulation covers columns, formats and safety checks.
"""

from collections.abc import Sequence
from random import Random
from typing import Any

from tests.support.oracle.campaigns.rules import Campaign, Limit, NotSent
from tests.support.oracle.terms import (
    DOWNLOAD_TERMS,
    ID,
    ONE_ROW_RULES,
    Column,
    Group,
    Mailing,
    Terms,
    draw_groups,
    draw_terms,
)

PLAIN_TERMS: dict[str, Any] = {
    "is_delta": False,
    "key": ID,
    "postal_layout": (),
    "other_columns": (Column("amount"),),
    "not_on_list": "",
    "takes_code": False,
    "file_name": "people-{key}.csv",
    "encoding": "utf-8",
    "packaging": "none",
    "preferred_layout": "csv",
    "reports_rejections": True,
    "send_empty": True,
    "check_size_change": False,
    "max_contacts": None,
    "max_invalid_percent": 100,
}
RULES = [*ONE_ROW_RULES, *(rule for rule in ONE_ROW_RULES if rule[0] == "household")]
PERIODS = (1, 2, 3, 7)
"""The days of "not sent recently". They are short, so that many files lie on the boundary."""


def draw_contracts(rng: Random) -> list[Terms]:
    """Return the terms of two SFTP partners, and of one that takes downloads."""
    return [
        draw_terms(
            rng,
            **PLAIN_TERMS | kind,
            filters=_draw_conditions(rng, share=0.15),
            one_row_per=rng.choice(RULES) if rng.random() < 0.2 else None,
        )
        for kind in ({}, {}, DOWNLOAD_TERMS)
    ]


def draw_campaign(rng: Random, contracts: Sequence[Terms], partner: int, ids: Sequence[str], today: int) -> Campaign:
    terms = contracts[partner]
    mailing = Mailing(
        groups=_draw_conditions(rng, share=0.2),
        ids=frozenset(rng.choices(ids, k=12)) if rng.random() < 0.1 else None,
        one_row_per=rng.choice(RULES) if rng.random() < 0.6 and not terms.one_row_per else None,
    )
    partners = rng.sample(range(len(contracts)), rng.choice((1, 2, 3, 3)))
    not_sent = NotSent(tuple(sorted(partners)), rng.choice(PERIODS))
    # The oracle could not know the sample in a download that nobody fetches.
    prefer = rng.choice(("amount", "last_gift") if terms.is_download else ("amount", "last_gift", ""))
    limit = Limit(rng.choice((1, 2, 3, 4, 8)), prefer, lowest=bool(prefer) and rng.random() < 0.5)
    # Most have a limit, because nobody would be left after a few whole files.
    chosen = rng.choice([*[(not_sent, limit)] * 4, (not_sent, None), (None, limit)])
    return Campaign(partner, today, mailing, *chosen)


def _draw_conditions(rng: Random, *, share: float) -> tuple[Group, ...]:
    """Perhaps return a group. Anniversaries count from the planned day, which `Condition` takes to be today."""
    groups = draw_groups(rng, int(rng.random() < share))
    return tuple(group for group in groups if not any("anniversary" in each.operator for each in group))
