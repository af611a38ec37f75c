"""Console pages for reconciliation staff.

These pages exist only in processes that have the reconciler role (invariant I10). They write through
the `reconciliation` database alias. They use the same authentication and permissions as the rest of the
console.
"""

# Processes without the console must not import it.
lazy from exports.admin.exports.action_page import register_action
lazy from reconciliation.admin.bulk import register_bulk_action
lazy from reconciliation.admin.correct import CorrectView, LateAnswerView
lazy from reconciliation.admin.reconcile import ReconcileView


def register() -> None:
    """Register the console pages for reconciling and correcting outcomes.

    Call this before the URLconf is loaded.
    """
    for action in (ReconcileView, CorrectView, LateAnswerView):
        register_action(action)
    register_bulk_action()
