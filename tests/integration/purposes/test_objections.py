"""An objection changes the files, and notifies the partners, of exactly the purposes that it covers."""

from uuid import uuid4

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError
from django.db import connections
from django.test.utils import CaptureQueriesContext

from exports.contacts.store import save_contacts
from exports.models import AuditEntry, Contact, ContactImport, PrivacyNotice, PrivacyRequest
from exports.privacy.scopes import widen_requests
from exports.purposes import ALL_PURPOSES, MARKETING
from tests.support.console.pages import submit_form, text_of
from tests.support.contacts import import_text, run_imports
from tests.support.people import SEARCH, post, record_over_rest
from tests.support.privacy import ALIASES, process_requests
from tests.support.queries import reload
from tests.support.recovery import requeue
from tests.support.roles import RoleClient, run_as
from tests.support.worker import armed

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

FILE = b"external_id\nann\n"
POST, PHONE, SERVICE = "marketing_post", "marketing_phone", "service"


def choose_scope(names):
    if names in (["marketing"], []):
        return {"scope": "".join(names) or "all"}
    return {"scope": "chosen", "purposes": names}


def object_in_console(club, names):
    ann = Contact.objects.get(external_id="ann")
    form = {"request_id": uuid4(), "kind": "Objection", "external_id": "ann", "contacts": ann.id}
    assert club.sign_in_as("Privacy officers").post(SEARCH, form | choose_scope(names)).status_code == 302


def object_over_rest(club, names):
    return record_over_rest(club, external_id="ann", **({"purposes": names} if names else {}))


def object_by_command(club, names):
    options = ["--purposes", ",".join(names)] if names else []
    return import_text(club.tenant, FILE, *options, command="import_objections")


def object_by_upload(club, names):
    officer = club.sign_in_as("Privacy officers")
    file = SimpleUploadedFile("objections.csv", FILE)
    url = submit_form(officer, "/admin/imports/objections/new/", file=file, **choose_scope(names)).url
    run_imports()
    submit_form(officer, url, action="confirm")
    run_imports()


def object_by_rest_file(club, names):
    query = f"?purposes={','.join(names)}" if names else ""
    response = RoleClient().post(f"/api/v1/objection-files/{query}", FILE, "text/csv", headers=club.crm.headers)
    assert response.status_code == 201, response.content
    run_imports()


def change_scope(club, request, page, purposes, role="Privacy officers"):
    url = f"/admin/privacy-requests/{request.id}/{page}/"
    return club.sign_in_as(role).post(url, {"purposes": purposes, "reason": "She wrote again"})


@pytest.mark.parametrize(
    ("names", "concerned"),
    [
        ([], ["calls", "insurer", "mailing"]),
        (["marketing"], ["calls", "mailing"]),
        ([PHONE], ["calls"]),
        ([POST, SERVICE], ["insurer", "mailing"]),
        (["marketing_email"], []),
    ],
)
def test_objection_concerns_exactly_the_partners_of_its_purposes(club, names, concerned):
    assert club.list_left_out() == {}

    request = object_over_rest(club, names)

    assert club.take_notices() == [(name, "ann", request.purposes) for name in concerned]
    assert club.list_left_out() == {name: {"ann"} for name in concerned}
    assert PrivacyRequest.objects.get().status == "Completed"


@pytest.mark.parametrize("enter", [object_in_console, object_by_command, object_by_upload, object_by_rest_file])
@pytest.mark.parametrize(("names", "stored"), [([], ALL_PURPOSES), (["marketing"], MARKETING), ([PHONE], [PHONE])])
def test_every_entrance_records_the_scope(club, enter, names, stored):
    enter(club, names)
    assert PrivacyRequest.objects.get().purposes == list(stored)


def test_unclear_or_impossible_scopes_record_nothing(club):
    officer = club.sign_in_as("Privacy officers")
    form = {"request_id": uuid4(), "kind": "Objection", "external_id": "ann", "confirms_erasure": "on"}
    for values, error in [
        ({"scope": "chosen"}, "Tick at least one purpose."),
        ({"scope": "all", "purposes": PHONE}, "or untick these."),
        ({"scope": "marketing", "kind": "Erasure"}, "An erasure always covers all purposes."),
    ]:
        assert error in text_of(officer.post(SEARCH, form | values))
    for body in ({"purposes": []}, {"purposes": ["post"]}, {"purposes": ["marketing"], "kind": "Erasure"}):
        response = post(club, "privacy-requests/", **{"kind": "Objection", "external_id": "ann"} | body)
        assert (response.status_code, "purposes" in response.text) == (400, True)
    with pytest.raises(CommandError, match="Expected some of these"):
        object_by_command(club, ["post"])

    assert not PrivacyRequest.objects.exists()


def test_rest_id_repeats_only_the_purposes_that_it_was_recorded_with(club):
    body = {"id": str(uuid4()), "kind": "Objection", "external_id": "ann"}
    assert post(club, "privacy-requests/", **body, purposes=[PHONE, POST]).status_code == 201
    change_scope(club, PrivacyRequest.objects.get(), "widen", [SERVICE])

    repeated = post(club, "privacy-requests/", **body, purposes=[POST, PHONE])

    assert (repeated.status_code, repeated.json()["purposes"]) == (200, [POST, PHONE, SERVICE])
    assert post(club, "privacy-requests/", **body, purposes=[PHONE]).status_code == 409
    assert post(club, "privacy-requests/", **body).status_code == 409


def test_repeated_row_widens_its_request_and_a_file_inherits_no_scope(club):
    club.list_left_out()
    object_by_command(club, [PHONE])
    assert club.list_notified() == ["calls"]

    assert "1 changed" in object_by_command(club, [POST])
    assert club.list_notified() == ["mailing"]
    assert "1 unchanged" in object_by_command(club, [PHONE])
    assert PrivacyRequest.objects.get().purposes == [POST, PHONE]

    object_by_command(club, [])
    assert PrivacyRequest.objects.get().purposes == list(ALL_PURPOSES)


def add_many_objectors(club):
    """Return a file of so many new members that its import waits."""
    names = [f"member-{number}" for number in range(25)]
    save_contacts(club.tenant.id, {name: {"email": f"{name}@example.org"} for name in names})
    return "\n".join(["external_id", *names, ""])


@pytest.mark.parametrize(
    ("first", "second", "is_held"),
    [
        (["--purposes", POST], ["--purposes", PHONE], True),
        ([], ["--purposes", PHONE], True),
        (["--purposes", POST], ["--purposes", "marketing"], False),
        (["--purposes", POST], [], False),
    ],
)
def test_same_file_takes_the_place_of_a_waiting_one_only_if_it_covers_as_much(club, first, second, is_held):
    rows = add_many_objectors(club)
    with pytest.raises(CommandError, match="Nothing was changed"):
        import_text(club.tenant, rows, *first, command="import_objections")

    import_text(club.tenant, rows, *second, "--confirm", command="import_objections")

    job = club.start("mailing")
    club.worker.run(job)
    files = [path.read_text().split() for path in (club.account.directory / "mailing").glob("*.csv")]
    assert files == ([] if is_held else [["external_id", "ann", "bob", "cem"]])


def test_file_that_widens_many_objections_waits_and_changes_nothing_until_it_is_confirmed(club):
    rows = add_many_objectors(club)
    import_text(club.tenant, rows, "--purposes", PHONE, "--confirm", command="import_objections")

    with pytest.raises(CommandError, match="Nothing was changed"):
        import_text(club.tenant, rows, command="import_objections")

    assert "leave out 25 of 28" in str(ContactImport.objects.get(status="Waiting").risks[0])
    assert all(request.purposes == [PHONE] for request in PrivacyRequest.objects.all())


def test_requests_with_the_same_purposes_are_widened_together(club):
    scopes = {"ann": [PHONE], "bob": [PHONE], "cem": [SERVICE]}
    for name, purposes in scopes.items():
        record_over_rest(club, external_id=name, purposes=purposes)
    requests = PrivacyRequest.objects.order_by("created_at")
    ids = [request.id for request in requests]

    with CaptureQueriesContext(connections["api"]) as queries:
        run_as("api", widen_requests, club.tenant.id, ids, [POST], "user:pia")

    assert [request.purposes for request in requests.all()] == [[POST, PHONE], [POST, PHONE], [POST, SERVICE]]
    assert AuditEntry.objects.filter(action="Widened objection").count() == 3
    assert len([query for query in queries if str(query["sql"]).startswith(("UPDATE", "INSERT"))]) == 4


def test_widening_notifies_only_those_to_whom_it_is_news(club):
    club.list_left_out()
    request = object_over_rest(club, [POST])
    assert club.list_notified() == ["mailing"]

    assert change_scope(club, request, "widen", [PHONE]).status_code == 302
    assert club.take_notices() == [("calls", "ann", [POST, PHONE])]
    assert club.list_left_out() == {"calls": {"ann"}, "mailing": {"ann"}}

    change_scope(club, request, "widen", list(ALL_PURPOSES))
    assert club.list_notified() == ["calls", "insurer", "mailing"]  # Only now must they delete her.
    entry = AuditEntry.objects.filter(action="Widened objection").earliest("recorded_at")
    assert entry.detail == "From marketing by post to marketing by post and marketing by phone"


def test_narrowing_returns_the_person_and_dismisses_needless_notices_until_it_is_widened(club):
    club.list_left_out()
    club.agree("insurer", notices_to="")
    club.agree("calls", notices_to="")
    request = object_over_rest(club, [])
    assert club.list_notified() == ["mailing"]
    assert club.receive("insurer") == {"bob", "cem"}

    assert change_scope(club, request, "narrow", [SERVICE]).status_code == 302

    notices = PrivacyNotice.objects.all()
    statuses = {notice.destination.name: notice.status for notice in notices}
    assert statuses == {"mailing": "Sent", "calls": "NeedsAttention", "insurer": "Dismissed"}
    assert AuditEntry.objects.get(action="Narrowed objection").detail.endswith("to all marketing: She wrote again")
    assert club.list_notified() == []

    club.agree("insurer", notices_to="/insurer/notices")
    change_scope(club, request, "widen", [SERVICE])
    assert club.list_notified() == ["insurer", "mailing"]  # Both must delete her now.
    change_scope(club, request, "narrow", [SERVICE])
    assert club.list_left_out() == {"calls": {"ann"}, "mailing": {"ann"}}


def test_purpose_that_was_taken_back_is_news_when_it_is_covered_again(club):
    club.list_left_out()
    request = object_over_rest(club, [POST, PHONE])
    assert club.list_notified() == ["calls", "mailing"]
    change_scope(club, request, "narrow", [POST])
    assert club.list_notified() == []

    change_scope(club, request, "widen", [POST])

    assert club.list_notified() == ["mailing"]


def test_narrowing_is_as_guarded_as_lifting(club):
    objection = object_over_rest(club, [PHONE, POST])
    erasure = record_over_rest(club, "Erasure", external_id="bob")
    officer = club.sign_in_as("Privacy officers")

    assert change_scope(club, objection, "narrow", [PHONE], "Contact managers").status_code == 403
    assert officer.post(f"/admin/privacy-requests/{objection.id}/narrow/", {"purposes": PHONE}).status_code == 400
    assert "it must keep a purpose" in text_of(change_scope(club, objection, "narrow", [PHONE, POST]))
    assert "Only an objection" in text_of(change_scope(club, erasure, "narrow", [SERVICE]))

    stored = dict(PrivacyRequest.objects.values_list("kind", "purposes"))
    assert stored == {"Objection": [POST, PHONE], "Erasure": list(ALL_PURPOSES)}


def test_erasure_after_a_narrow_objection_covers_everything(club):
    club.list_left_out()
    objection = object_over_rest(club, [PHONE])
    club.take_notices()

    ann = Contact.objects.get(external_id="ann")
    club.sign_in_as("Privacy officers").post(f"/admin/privacy-requests/{objection.id}/erase/", {"contacts": ann.id})

    assert club.list_notified() == ["calls", "insurer", "mailing"]
    assert club.receive("insurer") == {"bob", "cem"}


@pytest.mark.parametrize(("purpose", "sent"), [(POST, {"bob", "cem"}), (PHONE, {"ann", "bob", "cem"})])
def test_objection_between_build_and_authorization_stops_only_a_file_that_it_covers(club, purpose, sent):
    job = club.start("mailing")

    with armed("authorize.before", lambda: PrivacyRequest.objects.exists() or object_over_rest(club, [purpose])):
        club.worker.run(job)
    if "ann" not in sent:
        requeue(reload(job))
        club.worker.run(job)

    assert club.load("mailing", job) == sent
    assert club.list_notified() == []


def test_partner_that_gains_a_covered_purpose_hears_of_the_objection(club):
    club.receive("insurer")
    object_over_rest(club, ["marketing"])
    process_requests()
    PrivacyRequest.objects.update(process_at=None)

    club.agree("insurer", purposes=[SERVICE, POST])

    assert club.list_notified() == ["insurer"]
    assert club.receive("insurer") == {"bob", "cem"}


def test_pages_say_what_an_objection_covers(club):
    request = object_over_rest(club, ["marketing"])
    officer = club.sign_in_as("Privacy officers")

    page = text_of(officer.get(f"/admin/privacy-requests/{request.id}/"))
    contact = text_of(officer.get(f"/admin/contacts/{request.contact_ids[0]}/"))

    assert "left it out of files for all marketing" in page
    assert "Covers All marketing · Widen · Narrow" in page
    assert "keeps this contact out of exports for all marketing" in contact
    assert "insurer Yes" in contact
    assert "mailing No A privacy request leaves the contact out." in contact
