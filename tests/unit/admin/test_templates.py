"""Rules for the source of the console's templates."""

import re
from pathlib import Path

TEMPLATES = Path(__file__).parents[3] / "templates"


def test_no_console_form_lets_the_browser_restore_its_inputs() -> None:
    """After Back, a browser loads the page again and restores inputs by position, although the rows may have changed.

    The account pages are exempt, because password managers fill them in.
    """
    forms = [
        (path.name, tag)
        for directory in ("admin", "components")
        for path in (TEMPLATES / directory).rglob("*.html")
        for tag in re.findall(r"<form\b[^>]*>", path.read_text(encoding="utf-8"))
    ]

    assert forms
    assert [(name, tag) for name, tag in forms if 'autocomplete="off"' not in tag] == []
