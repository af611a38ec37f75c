"""A partner whose server keeps one kind of request waiting, so that a real process stays in that step."""

import asyncio
import threading
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from config.dev.partner import PartnerAccount
from tests.support.factories import Recipient, RecipientFactory
from tests.support.sftp.flaky_server import PASSWORD, Behaviour, FlakyFiles, run_flaky_server


@dataclass(frozen=True)
class GatedPartner:
    account: PartnerAccount
    recipient: Recipient
    reached: threading.Event
    """Set by the server when the first request waits."""
    opened: threading.Event
    """Set by the test to let all requests pass."""
    published: Counter[str]
    """How often each file name was published."""


@contextmanager
def run_gated_partner(account: PartnerAccount, root: Path, request: str, **terms: Any) -> Iterator[GatedPartner]:
    """Run the partner. A delivery's first `lstat` precedes its authorization, and its first `write` follows it."""
    reached = threading.Event()
    opened = threading.Event()

    async def wait_at_gate(name: str, _files: FlakyFiles) -> None:
        if name == request:
            reached.set()
            await asyncio.to_thread(opened.wait, 300)

    behaviour = Behaviour(before=wait_at_gate)
    with run_flaky_server(root, behaviour) as server:
        (host_key,) = server.terms.host_keys
        account = replace(account, port=server.terms.port, host_key=host_key, password=PASSWORD, directory=root)
        recipient = RecipientFactory.create(account=account, terms=terms)
        try:
            yield GatedPartner(account, recipient, reached, opened, behaviour.published)
        finally:
            opened.set()
