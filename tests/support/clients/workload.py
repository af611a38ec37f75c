"""Clients at work from a seed: what each export is asked, by whom, and when something goes wrong meanwhile."""

from __future__ import annotations

import hashlib
import random
import uuid
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Lock

from exports.models import CancellationRequest, CreationRequest, ExportJob, TermsChange
from tests.support.clients.checker import CHANGED, CREATED, Answer, Row, Seen, Snapshot
from tests.support.clients.deployment import Deployment
from tests.support.clients.http import Client, Wish, ask

AT_ONCE = 5
"""Enough clients for the web process's four threads. More would only queue, and time out on a busy machine."""
TROUBLE_EVERY = 8
"""Exports between two things that go wrong, on average."""
LIKELY = {"read": 0.7, "cancel": 0.4, "edit": 0.3, "replace": 0.2}
"""How often an export is asked this; a second time half as often."""
Step = tuple[int, Wish | None]
"""Which client asks what; nothing: something goes wrong."""
API, CONSOLE = 0, 1


def make_plan(seed: int, count: int, places: Sequence[str]) -> list[Step]:
    """Return what happens in order: the same for the same seed, but for the ids of the destinations."""
    chance = random.Random(seed)  # noqa: S311 - a plan, not a secret
    plan: list[tuple[float, Step]] = []
    for number in range(count):
        gap, job = chance.choice((1.0, 1.0, 20.0)), ""
        verbs = [verb for verb, likely in LIKELY.items() for part in (1, 2) if chance.random() < likely / part]
        for turn, verb in enumerate(("create", *chance.sample(verbs, len(verbs)))):
            client, place, version = chance.choice((API, CONSOLE)), chance.choice(places), chance.choice((1, 1, 2))
            request = str(uuid.UUID(int=chance.getrandbits(128), version=4))
            if verb == "create":  # the console makes an id of its own from the form's
                job = request if client == API else str(uuid.uuid5(uuid.UUID(request), f"{place} None None"))
            wish = Wish(verb, job, request if verb != "read" else "", place, version)
            if verb == "replace":
                wish = Wish(verb, request, request, job)
            plan.append((number + turn * chance.expovariate(1 / gap), (client, wish)))
        if chance.random() < 1 / TROUBLE_EVERY:
            plan.append((number, (API, None)))
    return [step for _, step in sorted(plan, key=lambda planned: planned[0])]


def carry_out(plan: Sequence[Step], clients: Sequence[Client], running: Deployment) -> list[Answer]:
    """Take one step after the other, several at once; return every answer."""
    steps, lock, answers, struck = iter(plan), Lock(), list[Answer](), Counter[str]()

    def work(_: int) -> None:
        while True:
            with lock:
                running.go_on()
                step = next(steps, None)
            if step is None:
                return
            if step[1] is None:
                struck[running.strike()] += 1
            else:
                ask(clients[step[0]], step[1], answers)

    with ThreadPoolExecutor(AT_ONCE) as pool:
        list(pool.map(work, range(AT_ONCE)))
    print(dict(struck))  # noqa: T201 - what was met
    return answers


def take_snapshot(inboxes: dict[str, Path]) -> Snapshot:
    """Return what the database and the partner's directories hold, by destination."""
    exports = {
        str(job.id): Row(Seen.in_row(vars(job)), job.delivery_key, bytes(job.expected_file_sha256 or b"").hex())
        for job in ExportJob.objects.iterator()
    }
    records = [(row.id, row.outcome, row.recorded_at) for row in CancellationRequest.objects.iterator()]
    records += [(row.reason, CHANGED, row.recorded_at) for row in TermsChange.objects.iterator()]
    records += [(row.job_id, CREATED, row.recorded_at) for row in CreationRequest.objects.iterator()]
    files = {
        (place, file.stem.removeprefix("contacts-")): hashlib.sha256(file.read_bytes()).hexdigest()
        for place, inbox in inboxes.items()
        for file in inbox.glob("contacts-*.csv")
    }
    return Snapshot(exports, {str(name): (word, at.timestamp()) for name, word, at in records}, files)
