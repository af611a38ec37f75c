"""A pytest plugin that replaces the `proof_rules` module with a mutated copy.

The path of the copy is read from the environment variable EXPORT_TEST_VERDICT_TABLE.
"""

import importlib.util
import os
import sys

import exports.delivery.verdicts

_spec = importlib.util.spec_from_file_location(
    "exports.delivery.verdicts.proof_rules", os.environ["EXPORT_TEST_VERDICT_TABLE"]
)
assert _spec is not None
assert _spec.loader is not None
_table = importlib.util.module_from_spec(_spec)
sys.modules["exports.delivery.verdicts.proof_rules"] = exports.delivery.verdicts.proof_rules = _table  # type: ignore[attr-defined] # as an import does
_spec.loader.exec_module(_table)
