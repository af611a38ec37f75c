"""Helpers for schedules that select contacts by an anniversary."""

from datetime import date
from typing import Any
from uuid import uuid4

from pydantic import TypeAdapter

from exports.contacts.conditions import Conditions
from exports.files.selections import build_selection, save_selection
from exports.models import Schedule, Selection
from tests.support.factories import ScheduleFactory
from tests.support.letter_shop import LetterShop, run_queued_exports

TERMS: dict[str, Any] = {"columns": ["external_id"], "file_name": "c_{yyyy}{mm}{dd}_{nnn}.csv"}
ON_THE_DAY = {"field": "birthday", "operator": "anniversary_within_days", "values": ["0"]}


def born_on(**days: date) -> dict[str, dict[str, str]]:
    return {name: {"birthday": f"1984-{day:%m-%d}"} for name, day in days.items()}


def select(shop: LetterShop, *conditions: dict[str, Any]) -> Selection | None:
    if not conditions:
        return None
    selection, _ = build_selection(shop.tenant.id, uuid4(), TypeAdapter(Conditions).validate_python(conditions), None)
    save_selection(selection)
    return selection


def add_schedule(shop: LetterShop, *conditions: dict[str, Any], **values: Any) -> Schedule:
    """Add a schedule, which is disabled unless `values` has its `next_run_at`."""
    values = {"next_run_at": None} | values
    return ScheduleFactory.create(destination=shop.destination, selection=select(shop, *conditions), **values)


def receive(shop: LetterShop) -> dict[str, list[str]]:
    run_queued_exports(shop.worker)
    return {name: content.decode().split()[1:] for name, content in shop.read_files().items()}
