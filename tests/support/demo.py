"""Runs the demo in a temporary directory."""

import re
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from playwright.sync_api import Browser, Page

from config.dev.demo.plan import USERS
from config.embedded.directory import StackDirectory
from tests.support.servers.stack_process import RunningCommand


@dataclass(frozen=True)
class Demo:
    directory: Path
    url: str
    passwords: dict[str, str]

    @property
    def password(self) -> str:
        return self.passwords["root"]

    def sign_in(self, browser: Browser, username: str = "root") -> Page:
        """Sign in as one of the demo's users, and return the overview page."""
        page = browser.new_page(viewport={"width": 1280, "height": 800}, timezone_id="Europe/Berlin")
        page.goto(self.url)
        page.get_by_label("Username").fill(username)
        page.get_by_label("Password").fill(self.passwords[username])
        page.get_by_role("button", name="Sign in", exact=True).click()
        page.wait_for_url(self.url)
        return page


@contextmanager
def running_demo() -> Iterator[Demo]:
    """Start the demo, wait until its sample exports are ready, and yield a `Demo`. Delete its data afterwards."""
    directory = Path(tempfile.mkdtemp(prefix="contact-exports-demo-"))
    command = RunningCommand("manage.py", "demo", directory)
    try:
        command.read_until("Serving until Ctrl-C.")
        (url,) = set(re.findall(r"^Console +(\S+)", command.output, flags=re.MULTILINE))
        passwords = dict(re.findall(rf"^({'|'.join(USERS)}) +(\S+)", command.output, flags=re.MULTILINE))
        yield Demo(directory, url, passwords)
    finally:
        command.stop()
        StackDirectory(directory).remove()
