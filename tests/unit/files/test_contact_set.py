"""Tests for the bitmap that records which contacts a file contains.

They cover scattered and consecutive contact numbers, and bitmaps that are stored in several parts.
"""

from hypothesis import example, given
from hypothesis import strategies as st

from exports.files.contact_set import PART_SIZE, ContactSet

SCATTERED = st.lists(st.integers(0, 2**47 - 1) | st.integers(PART_SIZE - 20, PART_SIZE + 20), max_size=50).map(sorted)
CONSECUTIVE = st.builds(
    lambda first, count: list(range(first, first + count)), st.integers(0, 2 * PART_SIZE), st.integers(1, 400)
)


@example([[1, 1, 3]])
@given(st.lists(SCATTERED | CONSECUTIVE, max_size=6))
def test_bitmap_contains_exactly_the_added_numbers(blocks: list[list[int]]) -> None:
    contacts = ContactSet()
    for block in blocks:
        contacts.add(b"".join(b"%016x" % number for number in reversed(block)))

    found = {
        part * PART_SIZE + index * 8 + bit
        for part, members in contacts
        for index, byte in enumerate(members)
        if byte
        for bit in range(8)
        if byte >> bit & 1
    }
    assert found == {number for block in blocks for number in block}


@given(st.lists(st.integers(0, 3 * PART_SIZE) | st.just(63)))
def test_words_give_the_same_bitmap_as_numbers(numbers: list[int]) -> None:
    by_word, by_number = ContactSet(), ContactSet()
    for number in numbers:
        index, bit = divmod(number, 64)
        by_word.add_word(index, -(2**63) if bit == 63 else 2**bit)
        by_number.add(b"%016x" % number)

    assert list(by_word) == list(by_number)
