"""docs/conformance.md covers the whole reference, and cites only tests that exist.

The paths of its code are checked with those of all other pages, in test_documentation.py.
"""

import re

from exports.support.program import BASE_DIR
from tests.support.docs.pages import DOCS

PAGE = (DOCS / "conformance.md").read_text()


def find_items(section: str) -> dict[str, str]:
    """Return the text of each item in a section, by its heading."""
    _, *items = PAGE.partition(f"\n## {section}\n")[2].partition("\n## ")[0].split("\n### ")
    return {item.partition("\n")[0]: item for item in items}


def find_cited_tests(text: str) -> list[tuple[str, str]]:
    """Return the file and the name of each test in the bullets of `text`."""
    bullets = re.findall(r"^- `(tests/\S+)`:(.*(?:\n  .*)*)", text, re.MULTILINE)
    return [(file, name) for file, names in bullets for name in re.findall(r"`(\w+)`", names)]


def test_every_item_of_the_reference_has_code_and_a_test() -> None:
    checklist, matrix = find_items("The review checklist"), find_items("The test matrix")

    assert [int(heading.partition(".")[0]) for heading in checklist] == list(range(1, 17))
    assert len(matrix) == 18, "the matrix's 17 groups, and the race itself"
    items = checklist | matrix
    assert [heading for heading, text in items.items() if "\nCode: `" not in text or not find_cited_tests(text)] == []


def test_every_cited_test_exists_in_its_file() -> None:
    cited = find_cited_tests(PAGE)

    assert [name for _, name in cited] == re.findall(r"`(test_\w+)`", PAGE), "a test is cited without its file"
    assert [(file, name) for file, name in cited if f"\ndef {name}(" not in (BASE_DIR / file).read_text()] == []


def test_make_test_covers_every_item_of_the_reference() -> None:
    items = find_items("The review checklist") | find_items("The test matrix")

    assert [heading for heading, text in items.items() if "\n- `tests/protocol/" not in text] == []
