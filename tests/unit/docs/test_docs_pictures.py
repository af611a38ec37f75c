"""The README's pictures exist, are small and have alternative text."""

import re

from config.dev.processes import PROJECT
from tests.support.browser.screenshots import MAX_BYTES, SCREENSHOTS


def test_readme_shows_every_picture_with_alternative_text() -> None:
    shown = re.findall(r"!\[(.+?)\]\((.+?)\)", (PROJECT / "README.md").read_text())
    assert {PROJECT / path for _, path in shown} == set(SCREENSHOTS.iterdir())
    for text, path in shown:
        content = (PROJECT / path).read_bytes()
        assert len(text) > 20
        assert content.startswith(b"\x89PNG")
        assert len(content) <= MAX_BYTES
