"""Renders a test client's response in Chromium, for reviewing a page without starting a server."""

import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from django.apps import apps


def find_chromium() -> str | None:
    """Return the path of a Chromium, preferring the headless shell, which starts three times faster."""
    names = ("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")
    return next(filter(None, map(shutil.which, names)), None)


def screenshot(response: Any, path: str, *, width: int = 1280, height: int = 800, dark: bool = False) -> None:
    """Save a PNG of an HTML response at `path`."""
    chromium = find_chromium()
    assert chromium, "Chromium is not installed"
    static = Path(apps.get_app_config("exports").path, "static").as_uri()
    with tempfile.TemporaryDirectory() as directory:
        page = Path(directory, "page.html")
        page.write_text(response.content.decode().replace('="/static/', f'="{static}/'), encoding="utf-8")
        options = [
            "--headless",
            "--no-sandbox",
            "--disable-gpu",
            "--hide-scrollbars",
            "--allow-file-access-from-files",
            f"--blink-settings=preferredColorScheme={int(not dark)}",
            f"--window-size={width},{height}",
            f"--screenshot={path}",
        ]
        subprocess.run([chromium, *options, page.as_uri()], check=True, capture_output=True, timeout=90)
