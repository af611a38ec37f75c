"""The shortcut for a street with only a name and a number reads it as the general rules do."""

import random

from exports.contacts.matching.addresses import _read_any_street, _read_simple_street
from exports.contacts.matching.text import index_spellings, load_words
from tests.support.scale import SCALE, SEED

ORDINARY_WORDS = ["mill", "hauptstrasse", "goethe", "mc", "road", "nostr", "ulweg", "bis", "th", "a", "m"]


def list_known_words() -> list[str]:
    words: list[str] = []
    for table in load_words("addresses").values():
        if isinstance(table, dict):
            words += index_spellings(table)
        else:
            words += table
    return words


def test_shortcut_agrees_with_the_general_rules_for_every_known_word() -> None:
    generator = random.Random(SEED)  # noqa: S311 - test data
    vocabulary = list_known_words() + ORDINARY_WORDS
    shortcuts = 0
    for word in vocabulary * SCALE:
        ordinary = generator.choice(ORDINARY_WORDS)
        for words in ([word], [word, "mill"], ["mill", word], [ordinary, generator.choice(vocabulary), word]):
            name = generator.choice([" ", "-", ". "]).join(words) + generator.choice(["", "", ".", " -"])
            number = generator.choice(["1", "2e", "12", "40b", "07", "10115"])
            for line in (f"{number} {name}", f"{name} {number}"):
                if street := _read_simple_street(line):
                    assert street == _read_any_street(f"{line},"), line
                    shortcuts += 1

    assert shortcuts > len(vocabulary)
