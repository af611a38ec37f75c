"""Creates the demo's history by delivering real exports and then backdating their timestamps."""

from pathlib import Path
from typing import Final

import psycopg

from config.dev.demo.partners import CATALOGUE, MAILING_HOUSE, NEWSLETTER
from config.dev.demo.samples import Demo

DAYS: Final = 21
TENANT_BY_PARTNER: Final = {MAILING_HOUSE: "nordwind", CATALOGUE: "nordwind", NEWSLETTER: "sonnenhof"}
TIMEOUT_SECONDS: Final = 180

_IN_PROGRESS: Final = """
    SELECT 1 FROM export_jobs WHERE id = ANY(%s::uuid[]) AND status IN ('Queued', 'Running', 'Delivering')"""


def add_history(demo: Demo, owner_url: str) -> None:
    """Add one delivered export per partner for each of the last `DAYS` days.

    The console is already open, so a user may cancel or hold some of them. Those keep their real time.
    """
    ids = []
    for day in range(DAYS):
        for partner, tenant in TENANT_BY_PARTNER.items():
            ids.append(demo.create_export(tenant, partner, f"day {day}"))
    with psycopg.connect(owner_url, autocommit=True) as owner:
        demo.wait_until(lambda: not owner.execute(_IN_PROGRESS, [ids]).fetchone(), TIMEOUT_SECONDS)
        owner.execute(Path(__file__).with_name("backdate.sql").read_bytes(), {"ids": ids, "days": DAYS})
