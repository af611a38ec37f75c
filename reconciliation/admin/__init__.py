"""Pages on which reconciliation staff settle and correct: there only where the process has their login (I10).

Writes use the `reconciliation` database alias. Authentication and permissions are those of the console.
"""


def register() -> None:
    """Add the pages to an export's; called when the app is ready, before addresses are first read."""
    from exports.admin.exports.action_page import register_action  # noqa: PLC0415 - only a process with the console needs them
    from reconciliation.admin.add_evidence import EVIDENCE  # noqa: PLC0415 - the same
    from reconciliation.admin.bulk import register_bulk_action  # noqa: PLC0415 - the same
    from reconciliation.admin.correct import CORRECT  # noqa: PLC0415 - the same
    from reconciliation.admin.reconcile import RECONCILE  # noqa: PLC0415 - the same

    for verb in (RECONCILE, CORRECT, EVIDENCE):
        register_action(verb)
    register_bulk_action()
