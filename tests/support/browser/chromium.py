"""Locates the browser for tests and screenshots."""

import shutil


def find_chromium() -> str | None:
    """Return the path of Chromium, preferring the headless shell, which starts three times faster."""
    names = ("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")
    return next(filter(None, map(shutil.which, names)), None)
