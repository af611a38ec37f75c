"""Runs GnuPG as a partner would, to generate keys and decrypt files."""

import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager

from tests.support.dependencies import skip_or_fail


class GnuPG:
    """Runs gpg commands against a private keyring."""

    def __init__(self, home: str) -> None:
        self._home = home

    def run(self, *arguments: str, stdin: bytes = b"") -> bytes:
        command = ["gpg", "--homedir", self._home, "--batch", "--quiet", "--passphrase", "", *arguments]
        return subprocess.run(command, input=stdin, capture_output=True, check=True).stdout

    def make_key(self, name: str, lifetime: str = "1y", *options: str) -> str:
        """Generate a key pair and return its armored public key."""
        self.run(*options, "--quick-gen-key", name, "future-default", "default", lifetime)
        return self.run("--armor", "--export", name).decode()

    def decrypt(self, content: bytes) -> bytes:
        return self.run("--decrypt", stdin=content)


@contextmanager
def run_gnupg() -> Iterator[GnuPG]:
    """Yield a `GnuPG` with a temporary keyring.

    The keyring's directory has a short path, because the path of gpg-agent's Unix socket is limited in length.
    """
    if shutil.which("gpg") is None:
        skip_or_fail("gpg is not installed")
    with tempfile.TemporaryDirectory(prefix="gpg", ignore_cleanup_errors=True) as home:
        yield GnuPG(home)
        subprocess.run(["gpgconf", "--homedir", home, "--kill", "all"], check=False)  # noqa: S607 - found on PATH
