"""Two statements meet on a row: every order of their steps, every wait that is due and none that is not.

The first commits, and again rolls back; then the second goes on. After each schedule the answers, the rows and the
rules of the audit are checked.
"""

from tests.support.interleavings.bench import Connections
from tests.support.interleavings.orders import expect_all
from tests.support.interleavings.pairs import all_pairs


def test_two_at_once_end_as_one_after_the_other_and_keep_every_promise(bench: Connections) -> None:
    for pair in all_pairs():
        expect_all(bench, pair, "pairs")
