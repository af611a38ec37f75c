"""`manage.py seed_demo PLAN ANSWER`: sets up what a JSON plan names, ready for exports at once."""

import json
from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.core.management.base import BaseCommand

from config.dev.demo.seed import seed
from config.dev.processes import write_private


class Command(BaseCommand):
    """PLAN has these keys; everything in it is created unless it exists.

    contacts_per_tenant: a number; tenants: {slug: name}; people: [{username, password, group}];
    clients: [{name, tenant}]; destinations: [{tenant, name, host, port, host_key, user, password, private_key,
    method, is_enabled, is_approved, columns}]; subscriptions, if any: [{tenant, to}], to a username or a
    webhook's address; schedules, if any: [names of destinations with a daily export, the first at once]. ANSWER gets
    destinations: {name: id}, tokens: {client: token}, secrets: {address: secret}, scheduled: {destination: export}.
    """

    help = __doc__ or ""
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        """Take the two files."""
        parser.add_argument("plan", type=Path, help="a JSON file")
        parser.add_argument(
            "answer", type=Path, help="where ids and tokens are written, readable by this account alone"
        )

    def handle(self, *_: Any, plan: Path, answer: Path, **__: Any) -> None:
        """Seed it; what an interruption left out is made by the next run."""
        write_private(answer, json.dumps(seed(json.loads(plan.read_text())), indent=1))
