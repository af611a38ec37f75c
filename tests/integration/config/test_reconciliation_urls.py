"""The reconciliation pages exist only in a process that has the reconciler's database role."""

import os
import subprocess
import sys

import pytest

from exports.support.program import BASE_DIR

PRINT_URL_NAMES = """
import django; django.setup()
from django.contrib import admin
print(" ".join(str(p.name) for g in admin.site.urls[0] for p in getattr(g, "url_patterns", [])))
"""


@pytest.mark.soak_except("True")
@pytest.mark.parametrize("has_role", [True, False])
def test_reconciliation_urls_require_a_configured_reconciler_role(*, has_role: bool) -> None:
    environment = {**os.environ, "DJANGO_SETTINGS_MODULE": "config.settings.local", "EXPORT_ROLE": "api"}
    if not has_role:
        del environment["RECONCILIATION_DATABASE_URL"]
    command = [sys.executable, "-c", PRINT_URL_NAMES]
    done = subprocess.run(
        command, env=environment, cwd=BASE_DIR, capture_output=True, text=True, check=True, timeout=60
    )

    names = {name.removeprefix("exports_exportjob_") for name in done.stdout.split()}
    assert {"cancel", "terms", "replace"} <= names
    assert names.isdisjoint({"reconcile", "correct", "answer"}) is not has_role
