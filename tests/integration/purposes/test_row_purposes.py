"""In a file of objections with a column `purposes`, each row has its own."""

import json

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError

from exports.models import ContactImport
from tests.support.console.pages import find_link, submit_form, text_of
from tests.support.contacts import import_text, run_imports
from tests.support.privacy import ALIASES

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

HEADER = "external_id,Purposes"


def import_objections(club, lines, *options):
    return import_text(club.tenant, "\n".join([*lines, ""]), *options, command="import_objections")


def test_each_row_has_its_own_purposes_and_an_empty_cell_those_of_the_call(club):
    rows = [HEADER, "ann,marketing_phone", "bob,", 'cem,"Marketing_Post, marketing_email"', "cem,marketing_phone"]
    import_objections(club, rows, "--purposes", "service")
    assert club.list_left_out() == {"calls": {"ann", "cem"}, "mailing": {"cem"}, "insurer": {"bob"}}

    later = [HEADER, "ann,service", "bob,marketing_post", "cem,marketing_post"]
    assert "2 changed, 1 unchanged" in import_objections(club, later)
    assert club.list_left_out() == {"calls": {"ann", "cem"}, "mailing": {"bob", "cem"}, "insurer": {"ann", "bob"}}


def test_json_lines_have_a_list_of_purposes_even_after_a_file_without_the_key(club):
    lines = [
        {"external_id": "ann", "purposes": ["marketing_post", "marketing_phone"]},
        {"external_id": "nobody"},
        {"external_id": "bob", "purposes": ["marketing_phone"]},
    ]
    for line in lines:
        import_text(club.tenant, json.dumps(line), name="objections.jsonl", command="import_objections")
    assert club.list_left_out() == {"calls": {"ann", "bob"}, "mailing": {"ann"}}


def test_unknown_purpose_makes_the_file_wait_once_and_then_covers_all(club):
    rows = [HEADER, "ann,marketing_post;telephone", "bob,marketing_phone"]
    with pytest.raises(CommandError, match="Nothing was changed"):
        import_objections(club, rows)
    assert "Rows with an unknown purpose: 1 (line 2)." in ContactImport.objects.get().detail

    import_objections(club, rows, "--confirm")
    import_objections(club, [*rows, "cem,marketing_post"])

    assert club.list_left_out() == {"calls": {"ann", "bob"}, "mailing": {"ann", "cem"}, "insurer": {"ann"}}


def test_feed_that_ignored_the_column_does_so_until_it_is_mapped(club):
    import_objections(club, [HEADER, "nobody,letters"], "--map", "Purposes=")
    import_objections(club, [f"{HEADER},Note", "ann,letters,new column"])
    import_objections(club, [HEADER, "bob,marketing_post"], "--map", "Purposes=purposes")
    import_objections(club, [HEADER, "cem,marketing_post"])

    assert club.list_left_out() == {"calls": {"ann"}, "mailing": {"ann", "bob", "cem"}, "insurer": {"ann"}}


def test_upload_previews_the_column_and_its_mapping_page_keeps_it(club):
    officer = club.sign_in_as("Privacy officers")
    file = SimpleUploadedFile("objections.csv", f"{HEADER}\nann,marketing_phone\n".encode())
    url = submit_form(officer, "/admin/imports/objections/new/", file=file).url
    run_imports()
    preview = officer.get(url)
    assert "Each row has its own purposes. Those with an empty cell cover all purposes." in text_of(preview)

    submit_form(officer, find_link(preview, "Change mapping"))
    run_imports()
    submit_form(officer, url, action="confirm")
    run_imports()
    assert club.list_left_out() == {"calls": {"ann"}}
