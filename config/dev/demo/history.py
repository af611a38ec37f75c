"""Creates the demo's history by delivering real exports and then backdating their timestamps."""

from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Final

import psycopg

from config.embedded.processes import DevstackError, wait_until

DAYS: Final = 21
TIMEOUT_SECONDS: Final = 180

_HAS_HISTORY: Final = "SELECT 1 FROM export_jobs WHERE created_at < now() - interval '7 days' LIMIT 1"
_UNDELIVERED: Final = "SELECT 1 FROM export_jobs WHERE id = ANY(%s::uuid[]) AND status <> 'Completed'"


def add_history(owner_url: str, partners: Sequence[str], create_export: Callable[[str], str]) -> None:
    """Fill the demo's history with one delivered export per partner for each of the last `DAYS` days.

    Do nothing if the demo already has an export older than a week. `create_export` takes a partner's name
    and returns the ID of a new export.
    """
    with psycopg.connect(owner_url, autocommit=True) as owner:
        if owner.execute(_HAS_HISTORY).fetchone():
            return
        ids = [create_export(partner) for _day in range(DAYS) for partner in partners]
        if not wait_until(lambda: not owner.execute(_UNDELIVERED, [ids]).fetchone(), TIMEOUT_SECONDS):
            raise DevstackError("The exports of the demo's history were not delivered. See the worker's log.")
        owner.execute(Path(__file__).with_name("backdate.sql").read_bytes(), {"ids": ids, "days": DAYS})
