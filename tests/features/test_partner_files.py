"""A partner's contract is printed as a file, edited and applied, and counts once a second person has approved it."""

import io

import pytest
from django.core.management import call_command

from exports.actions.change_contract import ApprovalResult
from exports.models import DestinationContract
from tests.support.contracts import approve, finish_test
from tests.support.factories import UserFactory
from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")


def test_edited_partner_file_changes_the_next_file(partner, local_worker, tmp_path):
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)
    UserFactory.create(tenants=[shop.tenant], role="Export administrators", username="ada")
    tenant = f"--tenant={shop.tenant.slug}"
    printed = io.StringIO()
    run_as("api", call_command, "export_partner", "Letter shop", tenant, stdout=printed)
    file = tmp_path / "partner.toml"
    file.write_text(printed.getvalue().replace('delimiter = ","', 'delimiter = ";"'))

    run_as("api", call_command, "apply_partner", file, tenant, "--author=ada")
    version = DestinationContract.objects.latest("created_at")
    finish_test(version)
    assert approve(version) is ApprovalResult.RECORDED
    shop.export()

    assert shop.read_files() == {"contacts-1.csv": b"external_id;email\nann;ann@example.org\nbob;bob@example.org\n"}
