"""Further random examples for tests/integration/contacts/test_changed_cells.py."""

import pytest

from exports.models import ImportMode, Tenant
from tests.support.random_nights import NightlyCrm, compare_random_nights
from tests.support.scale import SCALE, SEED

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "auditor"])


@pytest.mark.soak_except("merge-False-True-first", "merge-True-False-first")
@pytest.mark.parametrize(
    "seed",
    [
        pytest.param(SEED + 1, id="first"),
        *(pytest.param(SEED + n, marks=pytest.mark.soak) for n in range(2, 1 + 4 * SCALE)),
    ],
)
@pytest.mark.parametrize(
    ("mode", "is_json_lines", "ignores_column"),
    [(ImportMode.FULL, False, False), (ImportMode.MERGE, False, True), (ImportMode.MERGE, True, False)],
)
def test_any_night_gives_the_same_preview_and_contacts_as_parsing_whole_rows(
    tenant: Tenant, seed: int, mode: ImportMode, *, is_json_lines: bool, ignores_column: bool
) -> None:
    compare_random_nights(tenant, NightlyCrm(seed, is_json_lines=is_json_lines, ignores_column=ignores_column), mode)
