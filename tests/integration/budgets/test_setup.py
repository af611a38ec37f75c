"""`manage.py setup` on an empty database avoids the work that once took most of its time."""

import re

import pytest

from tests.support.database.scratch import scratch_database
from tests.support.installation import run_python

TRACED_SETUP = """
import sys
from django.db.models.signals import class_prepared
from config import cli

def report(sender, **_):
    print("Rendered", sender._meta.label)

class_prepared.connect(report)
sys.argv = ["manage.py", "setup", "--verbosity=2"]
cli.main()
"""


@pytest.mark.soak
def test_setup_renders_each_model_of_the_baseline_once(admin_url: str) -> None:
    with scratch_database(admin_url) as database:
        setup = run_python(database.environment | {"PUBLIC_URL": "http://localhost"}, "-c", TRACED_SETUP)

    assert setup.returncode == 0, setup.stderr
    (baseline,) = [step for step in setup.stdout.split("Applying ") if step.startswith("exports.0001_baseline")]
    rendered = re.findall(r"Rendered (\S+)", baseline)
    assert "exports.Tenant" in rendered
    assert len(rendered) == len(set(rendered))

    assert "one-time link" in setup.stdout
