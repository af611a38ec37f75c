"""A partner's own file can be read back, whatever the console has let it hold."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from exports.actions.partner_format import PartnerFile, PartnerFileError
from exports.models import Destination
from tests.support.console.pages import fields_of, sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ScheduleFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

PARTNERS = "/admin/exports/destination/"
APPLY = f"{PARTNERS}apply-file/"


def create_partner(tenant, conditions=0, local_part="first.last"):
    filters = [
        {"field": "email", "operator": "none_of", "values": [f"{local_part}{k}.{n}@example.org" for n in range(1_000)]}
        for k in range(conditions)
    ]
    return DestinationFactory.create(tenant=tenant, approved=True, terms={"filters": filters})


def download(administrator, partner):
    return administrator.get(f"{PARTNERS}{partner.id}/file/").text


def upload(administrator, text):
    return submit_form(administrator, APPLY, file=SimpleUploadedFile("partner.toml", text.encode()))


def test_file_with_all_the_conditions_and_values_that_are_allowed_is_applied(tenant):
    administrator = sign_in_with_all_roles(tenant)
    partner = create_partner(tenant, conditions=20)
    text = download(administrator, partner).replace(partner.name, "Copy", 1)

    preview = upload(administrator, text)
    administrator.post(APPLY, fields_of(preview) | {"confirmed": "yes"})

    assert len(text) > 700_000
    assert Destination.objects.filter(name="Copy").exists()


def test_partner_is_copied_although_its_file_is_too_large_to_upload(tenant):
    administrator = sign_in_with_all_roles(tenant)
    partner = create_partner(tenant, conditions=15, local_part="x" * 55)

    assert "larger than 1 MiB" in text_of(upload(administrator, download(administrator, partner)))
    assert submit_form(administrator, f"{PARTNERS}{partner.id}/copy/", name="Copy").status_code == 302


def test_names_with_a_tab_are_valid_in_their_own_file(tenant):
    administrator = sign_in_with_all_roles(tenant)
    partner = create_partner(tenant)
    submit_form(administrator, f"{PARTNERS}{partner.id}/settings/", name="Print shop\tBerlin", reason="Renamed")
    ScheduleFactory.create(destination=partner, name="Monday\tmorning", window_hours=12)

    text = download(administrator, partner)

    assert "Print shop\tBerlin" in text
    assert "The file changes nothing" in text_of(upload(administrator, text))


@pytest.mark.parametrize("quote", ['"', "'", '"""', "'''"])
def test_dots_in_values_and_comments_are_not_taken_for_a_key(tenant, quote):
    text = download(sign_in_with_all_roles(tenant), create_partner(tenant)).replace("filters = []\n", "")
    values = ", ".join(f"{quote}a.b.c.d.e.f.g.h.i{n}@example.org{quote}" for n in range(300))
    text += f'\n[[contract.filters]] # {"." * 80}\nfield = "email"\noperator = "none_of"\nvalues = [{values}]\n'

    assert len(PartnerFile.parse(text).contract.filters[0].values) == 300


@pytest.mark.parametrize(
    "line",
    ["{key} = 1", "[{key}]", 'a = {{ b = "#", {key} = 1 }}', 'a = {{ b = """x"""", {key} = 1 }}', '"=".",".{key} = 1'],
)
def test_long_key_is_refused_with_its_line(line):
    text = 'name = """\n"""\n' + line.format(key=".".join(["a", '"b"'] * 5))

    with pytest.raises(PartnerFileError, match="The key in line 3 is too long"):
        PartnerFile.parse(text)
