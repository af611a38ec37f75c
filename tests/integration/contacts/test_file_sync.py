"""Tests that set up file syncs in the console, and run them against real SFTP and HTTPS servers."""

import os
import threading
import time
from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from typing import Any
from urllib.parse import quote_plus

import pytest
from django.contrib.sessions.models import Session
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.errors import PartnerUnavailableError
from exports.models import ContactImport, PrivacyRequest, Sync, Tenant
from tests.support.console.pages import fields_of, signed_in, submit_form, text_of
from tests.support.constants import PASSWORD, UNUSED_HOST_KEY
from tests.support.contacts import import_text, preview_and_confirm, read_values, run_imports
from tests.support.factories import ContactFactory, ListFactory, UserFactory
from tests.support.gnupg import run_gnupg
from tests.support.roles import RoleClient
from tests.support.s3.gateway import Call, Gateway
from tests.support.s3.partner import Server
from tests.support.servers.file_server import FileServer, serve_files
from tests.support.servers.tls import make_certificate
from tests.support.sftp.servers import run_openssh

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

NEW = "/admin/imports/files/new/?engine="
YEARLY = "0 5 1 1 *"
STALLED = "No file has been imported since"


@pytest.fixture
def owner(tenant: Tenant) -> RoleClient:
    return signed_in(UserFactory.create(is_superuser=True, tenants=[tenant]))


@pytest.fixture
def certificate(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("SSL_CERT_FILE", str(path := make_certificate(tmp_path)))
    return path


@pytest.fixture
def site(certificate: Path) -> Iterator[FileServer]:
    with serve_files(certificate) as server:
        yield server


def put(account: PartnerAccount, name: str, text: str, *, hours_ago: float) -> Path:
    path = account.directory / name
    path.write_text(text)
    os.utime(path, (modified_at := time.time() - 3600 * hours_ago, modified_at))
    return path


def notes(**by_id: str) -> str:
    return "id,notes\n" + "".join(f"{key},{text}\n" for key, text in by_id.items())


def set_up(user: RoleClient, engine: str, /, **values: object) -> str:
    """Add a sync, let its first run pause, and return that import's URL."""
    response = submit_form(user, f"{NEW}{engine}", **{"name": "CRM", "cron_line": YEARLY} | values)
    assert response.status_code == 302, text_of(response)
    run_imports()
    return str(response.url)


def describe_folder(account: PartnerAccount) -> dict[str, object]:
    server = {"host": account.host, "port": account.port, "user": account.username, "folder": "/"}
    return server | {"host_keys": account.host_key, "password": account.password, "pattern": "crm-*.csv"}


def confirm(user: RoleClient, url: str, action: str = "confirm") -> None:
    assert submit_form(user, url, action=action).status_code == 302
    run_imports()


def run_on_schedule() -> ContactImport:
    Sync.objects.update(next_run_at=timezone.now())
    run_imports()
    # A run that waits for another try gets its last one.
    retrying = ContactImport.objects.filter(status="Queued")
    if retrying.update(queued_at=timezone.now(), failing_since=timezone.now() - timedelta(hours=1)):
        run_imports()
    return ContactImport.objects.latest("created_at")


def read_attention(user: RoleClient) -> str:
    return text_of(user.get("/admin/attention/"))


def holds_exports() -> bool:
    return ContactImport.objects.filter(holds_exports=True).exists()


def test_full_sync_imports_the_newest_file_once_and_reports_a_missing_one(
    manager: RoleClient, tenant: Tenant, partner: PartnerAccount
) -> None:
    put(partner, "crm-31.csv", notes(a="old"), hours_ago=50)
    put(partner, "CRM-01.csv", notes(a="first"), hours_ago=26)
    put(partner, "other.csv", notes(a="other"), hours_ago=1)
    preview_and_confirm(manager, set_up(manager, "sftp", **describe_folder(partner)))
    assert read_values(tenant, "notes") == {"a": "first"}
    assert partner.password not in str(Sync.objects.values().get())

    assert [run_on_schedule().status for _ in range(2)] == ["Unchanged"] * 2
    assert read_attention(manager).count(STALLED) == 1
    assert "The newest file is still CRM-01.csv." in read_attention(manager)

    put(partner, "crm-02.csv", notes(a="second"), hours_ago=2)
    assert run_on_schedule().name == "CRM: crm-02.csv"
    assert read_values(tenant, "notes") == {"a": "second"}
    assert STALLED not in read_attention(manager)
    assert len(list(partner.directory.glob("*.csv"))) == 4

    Sync.objects.update(stale_after_hours=24)
    assert run_on_schedule().status == "Unchanged"
    assert STALLED not in read_attention(manager)


def test_merge_sync_imports_every_file_in_order_and_passes_a_broken_one(
    manager: RoleClient, tenant: Tenant, partner: PartnerAccount
) -> None:
    put(partner, "crm-8.csv", notes(a="8"), hours_ago=9)
    put(partner, "crm-9.csv", notes(a="9", b="9"), hours_ago=8)
    put(partner, "crm-10.csv", notes(a="10"), hours_ago=7)
    preview_and_confirm(manager, set_up(manager, "sftp", mode="merge", **describe_folder(partner)))
    assert read_values(tenant, "notes") == {"a": "10", "b": "9"}

    put(partner, "crm-9.csv", notes(a="9", b="9"), hours_ago=6)  # only touched
    put(partner, "crm-11.csv", "nonsense,only\nsecret,value\n", hours_ago=5)
    put(partner, "crm-12.csv", notes(c="12"), hours_ago=4)
    run_on_schedule()
    failed = run_on_schedule()
    assert (failed.status, str(failed.file), holds_exports()) == ("Failed", "crm-11.csv", True)
    assert read_values(tenant, "notes") == {"a": "10", "b": "9", "c": "12"}
    assert "secret" not in failed.detail

    assert "skipped for good" in text_of(manager.get(f"/admin/imports/{failed.id}/"))
    confirm(manager, f"/admin/imports/{failed.id}/", "dismiss")
    run_on_schedule()
    assert read_values(tenant, "notes") == {"a": "10", "b": "9", "c": "12"}
    assert not holds_exports()


def test_later_merge_does_not_make_up_for_a_failed_file(manager: RoleClient, partner: PartnerAccount) -> None:
    put(partner, "crm-1.csv", notes(a="1"), hours_ago=9)
    preview_and_confirm(manager, set_up(manager, "sftp", mode="merge", **describe_folder(partner)))
    broken = put(partner, "crm-2.csv", "nonsense,only\n1,2\n", hours_ago=8)
    run_on_schedule()

    broken.unlink()
    put(partner, "crm-3.csv", notes(a="3"), hours_ago=7)

    assert (run_on_schedule().status, holds_exports()) == ("Completed", True)


def test_file_that_is_being_written_is_not_imported_until_it_is_complete(
    manager: RoleClient, tenant: Tenant, partner: PartnerAccount, monkeypatch: pytest.MonkeyPatch
) -> None:
    put(partner, "crm-1.csv", notes(a="1", b="1"), hours_ago=9)
    preview_and_confirm(manager, set_up(manager, "sftp", **describe_folder(partner) | {"pattern": "*"}))
    put(partner, "crm-2.csv", notes(a="2"), hours_ago=0)
    put(partner, "crm-3.csv.filepart", notes(a="3"), hours_ago=-1)

    rest = [notes(a="2", b=""), notes(a="2", b="2")]

    def write_more(*_: object) -> None:
        put(partner, "crm-2.csv", rest.pop(0), hours_ago=1)

    with monkeypatch.context() as patch:
        patch.setattr("exports.imports.sources.files._wait_until_quiet", write_more)
        assert "crm-2.csv is still being written" in run_on_schedule().detail
    assert read_values(tenant, "notes") == {"a": "1", "b": "1"}
    assert STALLED not in read_attention(manager)

    run_on_schedule()
    assert read_values(tenant, "notes") == {"a": "2", "b": "2"}


def test_import_checks_apply_and_a_cancelled_file_is_skipped(
    manager: RoleClient, tenant: Tenant, partner: PartnerAccount
) -> None:
    put(partner, "crm-1.csv", notes(**{f"c{number}": "1" for number in range(50)}), hours_ago=9)
    preview_and_confirm(manager, set_up(manager, "sftp", **describe_folder(partner)))
    put(partner, "crm-2.csv", notes(c1="cut off"), hours_ago=8)

    waiting = run_on_schedule()
    assert (waiting.status, waiting.deleted, holds_exports()) == ("Waiting", 49, True)

    confirm(manager, f"/admin/imports/{waiting.id}/", "cancel")
    assert run_on_schedule().status == "Unchanged"
    assert len(read_values(tenant, "notes")) == 50


def test_host_key_is_verified_before_the_credential_is_asked_for(manager: RoleClient, partner: PartnerAccount) -> None:
    values = {name: value for name, value in describe_folder(partner).items() if name not in {"host_keys", "password"}}
    initial = fields_of(manager.get(f"{NEW}sftp"))
    assert ("password" in initial, initial["time_zone"]) == (False, "UTC")

    shown = submit_form(manager, f"{NEW}sftp", name="CRM", **values)

    assert (shown.status_code, shown.context["form"].errors) == (200, {}), "It is a step, not a mistake."
    assert "Verify the server's host key." in text_of(shown)
    assert partner.host_key in shown.content.decode().replace("&#x2B;", "+")
    assert "host_keys" not in fields_of(shown), "The key must not be preselected."
    assert not Sync.objects.exists()


def test_unreachable_server_holds_exports_until_it_answers(manager: RoleClient, partner: PartnerAccount) -> None:
    put(partner, "crm-1.csv", notes(a="1"), hours_ago=9)
    preview_and_confirm(manager, set_up(manager, "sftp", **describe_folder(partner)))
    location = Sync.objects.get().location

    Sync.objects.update(location=location | {"host_keys": [UNUSED_HOST_KEY]})
    assert "host key" in run_on_schedule().detail
    assert holds_exports()

    Sync.objects.update(location=location)
    assert (run_on_schedule().status, holds_exports()) == ("Unchanged", False)


@pytest.mark.soak_except("None-False")
@pytest.mark.parametrize(("hours_ago", "is_held"), [(None, False), (5, True)])
def test_broken_download_is_made_up_for_only_by_the_same_file(
    *,
    hours_ago: int | None,
    is_held: bool,
    manager: RoleClient,
    partner: PartnerAccount,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def break_off(*_: object) -> None:
        raise PartnerUnavailableError("The file cannot be read.")

    put(partner, "crm-1.csv", notes(a="1"), hours_ago=9)
    preview_and_confirm(manager, set_up(manager, "sftp", mode="merge", **describe_folder(partner)))
    put(partner, "crm-1.csv", notes(b="2"), hours_ago=8)
    with monkeypatch.context() as patch:
        patch.setattr("exports.transports.sftp.session.SftpSession.stream", break_off)
        assert run_on_schedule().status == "Failed"
    if hours_ago:
        put(partner, "crm-1.csv", notes(c="3"), hours_ago=hours_ago)

    assert (run_on_schedule().status, holds_exports()) == ("Completed", is_held)


@pytest.mark.soak_except("list")
@pytest.mark.parametrize("operation", ["list", "get"])
def test_stalled_server_does_not_keep_the_import_thread(
    operation: str, manager: RoleClient, moto: Server, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.imports.sources.files.MIN_QUIET_SECONDS", 0)
    monkeypatch.setattr("exports.imports.sources.files.MAX_STEP_SECONDS", 1)
    moto.client.create_bucket(Bucket=(bucket := f"stalled-{operation}"))
    moto.client.put_object(Bucket=bucket, Key="out/crm.csv", Body=notes(a="1").encode())
    keys = {name: getattr(moto.account, name) for name in ("access_key_id", "secret_access_key")}
    has_ended = threading.Event()

    def stall(call: Call) -> Any:
        return None if has_ended.wait(10) else call.forward()

    with Gateway(moto.account.endpoint) as gateway:
        gateway.inject(operation, stall)
        set_up(manager, "s3", bucket=bucket, prefix="out", pattern="*.csv", endpoint=gateway.endpoint, **keys)
        has_ended.set()

    assert ContactImport.objects.get().status == "Failed"


def test_query_of_an_address_is_stored_like_a_credential(manager: RoleClient, site: FileServer) -> None:
    site.publish("/all.csv?key=s3cret", notes(a="1"))
    preview_and_confirm(manager, set_up(manager, "https", url=f"{site.url}/all.csv?key=s3cret"))
    page = f"/admin/imports/files/{Sync.objects.get().id}/"
    assert "s3cret" not in str(Sync.objects.values().get()) + manager.get(page).content.decode()

    assert submit_form(manager, page, name="Nightly").url == "/admin/imports/"
    submit_form(manager, page, password="t0ken")
    run_imports()
    assert ContactImport.objects.latest("created_at").status == "Unchanged"
    assert b"Bearer t0ken" in site.received

    site.received.clear()
    submit_form(manager, page, url=f"{site.url}/other.csv")
    run_imports()
    assert (b"other.csv" in site.received, b"s3cret" in site.received) == (True, False)

    session = manager.session
    del session["account_authentication_methods"]
    session.save()
    assert "reauthenticate" in manager.post(page, {"url": f"{site.url}/all.csv?key=s3cret"})["Location"]
    assert "s3cret" not in str([each.get_decoded() for each in Session.objects.all()])


def test_stored_credential_is_not_sent_to_another_server(manager: RoleClient, partner: PartnerAccount) -> None:
    first = set_up(manager, "sftp", **describe_folder(partner))
    assert "No file in the folder matches “crm-*.csv”" in text_of(manager.get(first))
    url = f"/admin/imports/files/{Sync.objects.get().id}/"

    assert partner.password not in manager.get(url).content.decode()
    assert "Enter the credential again" in text_of(submit_form(manager, url, host="localhost"))
    assert submit_form(manager, url, name="Nightly").url == "/admin/imports/"
    assert submit_form(manager, url, pattern="*.csv").url != "/admin/imports/", "A new pattern needs a review."


def test_credential_is_not_stored_while_the_user_confirms_their_identity(
    manager: RoleClient, partner: PartnerAccount
) -> None:
    session = manager.session
    del session["account_authentication_methods"]
    session.save()

    response = manager.post(f"{NEW}sftp", describe_folder(partner) | {"private_key": "a-private-key"})

    stored = str([each.get_decoded() for each in Session.objects.all()])
    assert "reauthenticate" in response["Location"]
    assert quote_plus(partner.password) not in stored
    assert "a-private-key" not in stored
    resumed = manager.post(response["Location"], {"password": PASSWORD})
    assert fields_of(resumed)["pattern"] == "crm-*.csv"
    assert f'action="{NEW}sftp"' in resumed.content.decode()


def test_only_a_privacy_officer_sets_up_or_changes_a_sync_of_objections(
    manager: RoleClient, owner: RoleClient, tenant: Tenant, partner: PartnerAccount
) -> None:
    ContactFactory.create(tenant=tenant, external_id="a", email="ann@example.org")
    put(partner, "crm-1.csv", "email\nann@example.org\n", hours_ago=9)
    put(partner, "crm-2.csv", "email\nbob@example.org\n", hours_ago=8)
    values = describe_folder(partner) | {"into": "objections"}
    assert submit_form(manager, f"{NEW}sftp", name="CRM", **values).status_code == 400

    confirm(owner, set_up(owner, "sftp", **values))

    assert PrivacyRequest.objects.count() == 2
    sync = Sync.objects.get()
    for path in (f"files/{sync.id}/", f"syncs/{sync.id}/run/", f"syncs/{sync.id}/delete/"):
        assert manager.post(f"/admin/imports/{path}").status_code == 403


@pytest.mark.parametrize(("into", "scope"), [("marketing", "all marketing"), ("marketing_phone", "marketing by phone")])
def test_sync_gives_its_purposes_to_the_objections_of_every_file(
    owner: RoleClient, partner: PartnerAccount, into: str, scope: str
) -> None:
    put(partner, "crm-1.csv", "email\nann@example.org\n", hours_ago=9)
    confirm(owner, set_up(owner, "sftp", **describe_folder(partner) | {"into": into}))
    page = f"/admin/imports/files/{Sync.objects.get().id}/"
    assert submit_form(owner, page, name="Renamed", into="objections").status_code == 302
    put(partner, "crm-2.csv", "email\nbob@example.org\n", hours_ago=8)

    assert run_on_schedule().status == "Completed"

    assert [request.scope for request in PrivacyRequest.objects.all()] == [scope, scope]
    assert f"Objections to {scope}" in text_of(owner.get("/admin/imports/"))


def test_files_are_fetched_from_a_bucket(
    manager: RoleClient, tenant: Tenant, moto: Server, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.imports.sources.files.MIN_QUIET_SECONDS", 0)
    moto.client.create_bucket(Bucket=(bucket := "crm-files"))
    for key, text in {"out/crm-9.csv": "9", "out/crm-10.csv": "10", "out/old/crm-11.csv": "a subfolder"}.items():
        moto.client.put_object(Bucket=bucket, Key=key, Body=notes(a=text).encode())
    account = {name: getattr(moto.account, name) for name in ("endpoint", "access_key_id", "secret_access_key")}

    preview_and_confirm(manager, set_up(manager, "s3", bucket=bucket, prefix="out", pattern="*.csv", **account))

    assert read_values(tenant, "notes") == {"a": "10"}
    assert run_on_schedule().status == "Unchanged"


def test_register_is_fetched_over_https_with_the_confirmed_mapping(
    manager: RoleClient, tenant: Tenant, site: FileServer, certificate: Path
) -> None:
    register = ListFactory.create(tenant=tenant, kind="id")
    with serve_files(certificate) as storage:
        site.redirect("/register", f"{storage.url}/1.csv")
        storage.publish("/1.csv", "Since,Member\n2020,a\n")
        first = set_up(manager, "https", into=register.id, url=f"{site.url}/register", password="t0ken")
        preview_and_confirm(manager, first, column_1="external_id")
        assert run_on_schedule().status == "Unchanged"
        storage.publish("/1.csv", "Since,Member\n2020,a\n2021,b\n")
        assert run_on_schedule().added == 1

    register.refresh_from_db()
    assert register.size == 2
    assert b"Bearer t0ken" in site.received
    assert b"t0ken" not in storage.received
    assert "filled by the sync" in text_of(submit_form(manager, f"/admin/lists/{register.id}/delete/"))


def test_web_server_that_returns_an_older_file_undoes_nothing(
    manager: RoleClient, tenant: Tenant, site: FileServer
) -> None:
    site.publish("/all.csv", notes(a="Tuesday"), last_modified="Tue, 24 Dec 2024 02:00:00 GMT")
    preview_and_confirm(manager, set_up(manager, "https", url=f"{site.url}/all.csv"))

    site.publish("/all.csv", notes(a="Monday"), last_modified="Mon, 23 Dec 2024 02:00:00 GMT")
    assert (run_on_schedule().status, read_values(tenant, "notes")) == ("Unchanged", {"a": "Tuesday"})

    site.publish("/all.csv", notes(a="unknown"), last_modified="Tue, 01 Jan 1980 00:00:01 GMT")
    assert (run_on_schedule().status, holds_exports()) == ("Completed", False)


def test_https_failures_name_their_cause_and_change_nothing(
    manager: RoleClient, tenant: Tenant, site: FileServer, settings: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = "/all.csv?key=s3cret"
    site.publish(path, notes(a="1"))
    preview_and_confirm(manager, set_up(manager, "https", url=site.url + path))

    def fails_with(message: str) -> None:
        record = run_on_schedule()
        assert (record.status, message in record.detail, "s3cret" in record.detail) == ("Failed", True, False), (
            record.detail
        )

    site.publish(path, notes(a="2"), missing_bytes=5)
    fails_with("cut off")
    site.redirect(path, "https://169.254.169.254/latest/")
    fails_with("which is not allowed")
    site.redirect(path, path)
    fails_with("redirects too often")
    site.responses.clear()
    fails_with("returned the status 404")
    site.publish(path, notes(a="2"))
    monkeypatch.setattr("exports.imports.sources.files.MAX_FILE_BYTES", 5)
    fails_with("larger than")
    monkeypatch.delenv("SSL_CERT_FILE")
    fails_with("certificate")
    settings.EXPORTS = replace(settings.EXPORTS, sync_allowed_networks=())
    fails_with("EXPORT_SYNC_ALLOWED_NETWORKS")
    assert read_values(tenant, "notes") == {"a": "1"}


@pytest.mark.soak_except("https")
@pytest.mark.parametrize("engine", ["https", "sftp", "s3"])
def test_sync_cannot_read_from_a_network_that_was_opened_for_partners(
    engine: str, manager: RoleClient, site: FileServer, partner: PartnerAccount, settings: Any
) -> None:
    bucket = {"bucket": "crm", "pattern": "*", "access_key_id": "AKIAEXAMPLE", "secret_access_key": "example"}
    servers: dict[str, dict[str, Any]] = {
        "https": {"url": f"{site.url}/status"},
        "sftp": describe_folder(partner),
        "s3": bucket | {"endpoint": site.url},
    }
    submit_form(manager, f"{NEW}{engine}", name="CRM", **servers[engine])
    settings.EXPORTS = replace(settings.EXPORTS, sync_allowed_networks=())

    run_imports()

    assert settings.EXPORTS.allowed_networks
    assert "EXPORT_SYNC_ALLOWED_NETWORKS" in ContactImport.objects.get(status="Failed").detail
    assert not site.received


@pytest.mark.parametrize("header", ["Kunde,Draht", "id,phone"])
def test_new_sync_starts_from_the_settings_of_an_upload(
    header: str, manager: RoleClient, tenant: Tenant, partner: PartnerAccount
) -> None:
    mapping = ("--id-column=Kunde", "--map=Draht=phone", "--default-country=DE", "--as-of=2025-01-01T00:00:00Z")
    import_text(tenant, "Kunde,Draht\na,030 1234567\n", *mapping)
    put(partner, "crm-1.csv", "", hours_ago=2)
    put(partner, "crm-2.csv", f"{header}\na,030 7654321\n", hours_ago=1)

    preview_and_confirm(manager, set_up(manager, "sftp", mode="merge", **describe_folder(partner)))

    assert read_values(tenant, "phone", normalized=True) == {"a": "+49307654321"}


def test_symbolic_link_is_followed_or_named_as_the_cause(manager: RoleClient, tenant: Tenant, tmp_path: Path) -> None:
    target = tmp_path / "monday.csv"
    target.write_text(notes(a="1"))
    os.utime(target, (0, time.time() - 3_600))
    with run_openssh(tmp_path / "sshd") as crm:
        (crm.root / "latest.csv").symlink_to(target)
        (crm.root / "folder.csv").symlink_to(tmp_path)
        server = crm.terms.model_dump(include={"host", "port", "user", "folder", "host_keys"})
        first = set_up(manager, "sftp", pattern="*.csv", private_key=crm.secret.private_key, **server)
        preview_and_confirm(manager, first)
        assert read_values(tenant, "notes") == {"a": "1"}

        target.unlink()
        assert "latest.csv is a symbolic link whose target cannot be read" in run_on_schedule().detail
    assert holds_exports()


def test_encrypted_file_is_refused_as_such(manager: RoleClient, partner: PartnerAccount) -> None:
    with run_gnupg() as gnupg:
        gnupg.make_key("crm")
        ways = (["-e", "-r", "crm"], ["-e", "-r", "crm", "--armor"], ["-c", "--passphrase", "s3cret"])
        files = [gnupg.run(*options, stdin=notes(a="1").encode()) for options in ways]

    for encrypted in files:
        path = partner.directory / "crm-1.csv"
        path.write_bytes(encrypted)
        os.utime(path, (0, time.time() - 3_600))

        assert "encrypted with PGP" in text_of(manager.get(set_up(manager, "sftp", **describe_folder(partner))))
