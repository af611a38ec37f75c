"""A partner with GnuPG: makes keys, and opens files that were encrypted for them."""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager

import pytest


class GnuPG:
    """A keyring of its own."""

    def __init__(self, home: str) -> None:
        self._home = home

    def run(self, *arguments: str, stdin: bytes = b"") -> bytes:
        command = ["gpg", "--homedir", self._home, "--batch", "--quiet", "--passphrase", "", *arguments]
        return subprocess.run(command, input=stdin, capture_output=True, check=True).stdout

    def make_key(self, name: str, lasts: str = "1y", *more: str) -> str:
        """Return the public key of a new pair."""
        self.run(*more, "--quick-gen-key", name, "future-default", "default", lasts)
        return self.run("--armor", "--export", name).decode()

    def decrypt(self, content: bytes) -> bytes:
        return self.run("--decrypt", stdin=content)


@contextmanager
def run_gnupg() -> Iterator[GnuPG]:
    """Provide a keyring, in a short path: its agent listens on a socket there."""
    if shutil.which("gpg") is None:
        if os.environ.get("REQUIRE_SERVERS") == "1":
            pytest.fail("REQUIRE_SERVERS=1, but gpg is not installed")
        pytest.skip("gpg is not installed")
    with tempfile.TemporaryDirectory(prefix="gpg", ignore_cleanup_errors=True) as home:
        yield GnuPG(home)
        subprocess.run(["gpgconf", "--homedir", home, "--kill", "all"], check=False)  # noqa: S607 - as installed
