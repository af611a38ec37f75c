"""Extract code blocks, inline code and commands from the documentation."""

import re
from collections.abc import Iterable
from pathlib import Path

from exports.support.program import BASE_DIR

DOCS = BASE_DIR / "docs"
PAGES = [BASE_DIR / "README.md", BASE_DIR / "CONTRIBUTING.md", BASE_DIR / "SECURITY.md", *sorted(DOCS.rglob("*.md"))]
_CODE_BLOCK = re.compile(r"^```(\w+)\n(.*?)^```$", re.DOTALL | re.MULTILINE)
_COMMAND = re.compile(r"(?:manage\.py|(?<!runpip )contact-exports) ([a-z][^`\n#)]*)")


def find_code_blocks(page: Path, language: str) -> list[str]:
    """Return the contents of a page's unindented code blocks in the given language."""
    return [body for name, body in _CODE_BLOCK.findall(page.read_text()) if name == language]


def get_example(page_name: str, text: str, language: str = "python") -> str:
    """Search a documentation page for the code block that contains `text`, and return that block.

    Exactly one block must match.
    """
    (example,) = [body for body in find_code_blocks(DOCS / page_name, language) if text in body]
    return example


def find_inline_code(page: Path) -> list[str]:
    """Return the text of each inline code span on a documentation page."""
    return re.findall(r"`([^`\n]+)`", _CODE_BLOCK.sub("", page.read_text()))


def find_commands(page: Path) -> set[str]:
    """Return the management commands that a documentation page mentions, with their arguments."""
    return {command.strip() for command in _COMMAND.findall(page.read_text())}


def format_table(header: Iterable[str], rows: Iterable[Iterable[str]]) -> str:
    header = list(header)
    lines = []
    for cells in (header, ["---"] * len(header), *rows):
        escaped = [cell.replace("|", r"\|") for cell in cells]
        lines.append(f"| {' | '.join(escaped)} |")
    return "\n".join(lines)


def replace_block(text: str, name: str, content: str) -> str:
    """Return `text` with `content` between the markers `<!-- begin NAME -->` and `<!-- end NAME -->`."""
    match = re.search(rf"<!-- begin {name} -->(.*?)<!-- end {name} -->", text, re.DOTALL)
    assert match, f"The page has no markers for {name!r}."
    # Without the blank lines, MkDocs would treat the markers as part of a table.
    return f"{text[: match.start(1)]}\n\n{content}\n\n{text[match.end(1) :]}"
