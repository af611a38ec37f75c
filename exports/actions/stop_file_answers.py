"""Checks and completes what a partner file says about stop files. A file that says nothing is still accepted."""

from collections.abc import Iterator, Sequence
from typing import Final

from exports.actions.partner_format import PartnerFile
from exports.contracts.contract import Contract
from exports.files.conditions import Fields
from exports.files.opt_outs import NO_STOP_FILE, find_selected_opt_outs, is_unanswered, selects_opt_outs
from exports.files.selections import list_valid_conditions
from exports.models import Schedule

UNANSWERED: Final = (
    "{path}: A condition selects opt-outs. Add is_stop_file = true if the partner must not contact these people, "
    "or else is_stop_file = false. Until then, other opt-out fields leave people out."
)


def find_false_stop_files(file: PartnerFile, fields: Fields) -> Iterator[str]:
    if file.contract.is_stop_file and not selects_opt_outs(file.contract.filters, fields):
        yield f"contract.is_stop_file: {NO_STOP_FILE}"
    for index, terms in enumerate(file.schedules or ()):
        if terms.is_stop_file and not selects_opt_outs(terms.conditions, fields):
            yield f"schedules.{index}.is_stop_file: {NO_STOP_FILE}"


def keep_contract_answer(contract: Contract, before: Contract | None, fields: Fields) -> Contract:
    """Keep the partner's answer about the same opt-outs, which an older copy of its file must not undo."""
    if contract.is_stop_file is not None or before is None:
        return contract
    if find_selected_opt_outs(contract.filters, fields) != find_selected_opt_outs(before.filters, fields):
        return contract
    return contract.model_copy(update={"is_stop_file": before.is_stop_file})


def keep_schedule_answers(schedules: Sequence[Schedule], current: Sequence[Schedule], fields: Fields) -> None:
    """Like `keep_contract_answer()`, but change a file's unsaved `schedules` in place."""
    for new in schedules:
        if new.selection is None or new.selection.is_stop_file is not None:
            continue
        for old in current:
            if old.name != new.name or old.selection is None or old.selection.is_stop_file is None:
                continue
            if _find_selected(old, fields) == _find_selected(new, fields):
                new.selection.rules["is_stop_file"] = old.selection.is_stop_file


def list_missing_answers(contract: Contract, schedules: Sequence[Schedule], fields: Fields) -> Iterator[str]:
    if is_unanswered(contract.filters, fields, is_stop_file=contract.is_stop_file):
        yield UNANSWERED.format(path="contract")
    for index, schedule in enumerate(schedules):
        selection = schedule.selection
        if selection and is_unanswered(list_valid_conditions(selection), fields, is_stop_file=selection.is_stop_file):
            yield UNANSWERED.format(path=f"schedules.{index}")


def _find_selected(schedule: Schedule, fields: Fields) -> set[str]:
    return find_selected_opt_outs(list_valid_conditions(schedule.selection), fields)
