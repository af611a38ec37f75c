"""A set of contacts holds exactly the numbers that were added to it, wherever they lie."""

from hypothesis import example, given
from hypothesis import strategies as st

from exports.files.contact_set import PART_SIZE, ContactSet

SCATTERED = st.lists(st.integers(0, 2**47 - 1) | st.integers(PART_SIZE - 20, PART_SIZE + 20), max_size=50).map(sorted)
IN_A_ROW = st.builds(
    lambda first, count: list(range(first, first + count)), st.integers(0, 2 * PART_SIZE), st.integers(1, 400)
)


@example([[1, 1, 3]])
@given(st.lists(SCATTERED | IN_A_ROW, max_size=6))
def test_it_holds_what_was_added(blocks: list[list[int]]) -> None:
    held = ContactSet()
    for block in blocks:
        held.add(b"".join(b"%016x" % number for number in reversed(block)))

    found = {
        part * PART_SIZE + at * 8 + bit
        for part, members in held
        for at, byte in enumerate(members)
        if byte
        for bit in range(8)
        if byte >> bit & 1
    }
    assert found == {number for block in blocks for number in block}
