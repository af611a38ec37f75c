"""The `seed_demo` management command."""

import json
from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.core.management.base import BaseCommand

from config.dev.demo.seed import seed
from config.embedded.processes import write_private


class Command(BaseCommand):
    """Create the sample data described in a JSON plan. Existing objects are kept, so the command can be repeated.

    Keys of the plan:
        contacts_per_tenant: A number.
        tenants: {slug: name}
        people: [{username, password, group}]
        clients: [{name, tenant}]
        destinations: [{tenant, name, host, port, host_key, user, password, private_key, method, is_enabled,
            is_agreed, columns, contract}], where `contract` is optional and overrides the default terms.
            With the `kind` `download` or `link`, the keys from `host` to `method` are omitted.
            With any other `kind`, `credential` has the fields of that transport's credential, and the
            server's terms are in `contract`.
        lists: Optional. [{tenant, name, kind}]. Each list gets every 30th contact.
        objections: Optional. [{tenant, external_id, purposes, reference}]
        subscriptions: Optional. [{tenant, to}], where `to` is a username or a webhook URL.
        schedules: Optional. The names of destinations that get a daily export, starting immediately.

    Keys of the output:
        destinations: {name: ID}
        tokens: {client name: token}
        secrets: {webhook URL: secret}
        scheduled: {destination name: export ID}
    """

    help = __doc__ or ""
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("plan", type=Path, help="a JSON file")
        parser.add_argument("output", type=Path, help="the file for IDs and tokens; created with mode 0600")

    def handle(self, *_: Any, plan: Path, output: Path, **__: Any) -> None:
        write_private(output, json.dumps(seed(json.loads(plan.read_text())), indent=1))
