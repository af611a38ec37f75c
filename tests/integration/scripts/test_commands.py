"""The export commands check their input and the user's access, and leave a trace."""

import json

import pytest
from django.contrib.auth.models import Group

from exports.contacts.store import save_contacts
from exports.files import review
from exports.models import AuditEntry, CancellationRequest, ExportJob, Membership, Selection
from exports.sql import execute
from exports.states import Status
from tests.support import transitions
from tests.support.console.pages import EXPORTS, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ApiTestClientFactory, DestinationFactory, ExportFactory, HoldFactory
from tests.support.installation import manage, run_python
from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.queries import reload
from tests.support.rewinds import rewind_database
from tests.support.scripts import Script

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)
IN_BERLIN = {"conditions": [{"field": "city", "operator": "is", "values": ["Berlin"]}]}


@pytest.fixture
def select(tmp_path):
    def write(selection, encoding="utf-8"):
        path = tmp_path / "selection.json"
        path.write_text(selection if isinstance(selection, str) else json.dumps(selection), encoding=encoding)
        return f"--selection={path}"

    return write


def give_role(script, name):
    script.user.groups.set([Group.objects.get(name=name)])


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_terms_reach_the_partners_file(partner, local_worker, stack, spool, *, select, encoding):
    columns = ["external_id", {"format": "per_export", "header": "Code=A"}]
    shop = LetterShop(partner, local_worker, ANN_AND_BOB, columns=columns)
    script = Script(shop.destination, stack, spool)

    done = script.call(
        "start_export", "--id=1", "--value=Code=A=SPR27", select({"external_ids": ["bob", "zed"]}, encoding)
    )
    local_worker.run(ExportJob.objects.get())

    assert shop.read_files() == {"contacts-1.csv": b"external_id,Code=A\nbob,SPR27\n"}
    assert "match no contact: 1." in done.stderr


def test_id_belongs_to_one_partner_and_its_terms(script, shop):
    first = script.call("start_export", "--id=spring ü", "--name=Spring")
    other_terms = script.call("start_export", "--id=spring ü", "--name=Summer")
    assert script.call("start_export", "--id=spring ü", "--name=Spring").stdout == first.stdout
    assert (other_terms.returncode, ExportJob.objects.count()) == (1, 1)
    assert first.stdout.strip() in other_terms.stderr

    script.destination = DestinationFactory.create(tenant=shop.tenant, approved=True)
    assert script.call("start_export", "--id=spring ü", "--name=Spring").returncode == 0
    assert ExportJob.objects.count() == 2


@pytest.mark.parametrize(
    ("arguments", "said"),
    [
        ([], "--id is required"),
        (["--id="], "it is empty"),
        (["--id= "], "it is empty"),
        (["--id=\udcff"], "UTF-8"),
        (["--id=1", "--value=Code"], "expected HEADER=TEXT"),
        (["--id=1", "--value=Code=A"], "--value: "),
        (["--id=1", "--value=Code=A", "--value=Code=B"], "twice"),
        (["--id=1", f"--name={'x' * 101}"], "--name: "),
        (["--id=1", "--not-before=2027-01-31T09:00"], "--not-before: Include a UTC offset"),
        (["--id=1", "--timeout=-1"], "whole number"),
        (["--id=1", "--selection=missing.json"], "No such file"),
        (["--id=1", "--selection="], "cannot be read"),
    ],
)
def test_bad_option_starts_nothing(script, arguments, said):
    done = script.call("start_export", *arguments)

    assert done.returncode
    assert said in done.stderr
    assert not ExportJob.objects.exists()


@pytest.mark.parametrize(
    ("content", "said"),
    [
        ("", "cannot be read as JSON"),
        ("null", "--selection: "),
        ("{}", "--selection: Give `conditions`"),
        ('{"limit": {"rows": 1}, "limit": {"rows": 2}}', "duplicate key"),
        ('{"selection": {"external_ids": ["ann"]}}', "--selection → selection: Unknown field"),
        ('{"conditions": [{"field": "city", "operator": "iz"}]}', "--selection → conditions → 0 → operator: "),
        ('{"conditions": [{"field": "town", "operator": "empty"}]}', "town"),
        ("[" * 100_000, "cannot be read as JSON"),
        (" " * 2**20 + "{}", "larger than"),
    ],
    ids=range(9),
)
@pytest.mark.parametrize("mode", ["--id=1", "--check"])
def test_bad_selection_does_not_send_everyone(script, select, content, said, mode):
    done = script.call("start_export", mode, select(content))

    assert done.returncode == 1
    assert said in done.stderr
    assert not ExportJob.objects.exists()


def test_check_that_takes_too_long_says_so(script, monkeypatch):
    monkeypatch.setattr(review, "MAX_PREVIEW_SECONDS", 0.5)
    monkeypatch.setattr(review, "read_statistics", lambda _: execute("SELECT pg_sleep(10)"))

    done = script.call("start_export", "--check")

    assert done.returncode == 1
    assert "--check: The contacts could not be counted in time." in done.stderr


def test_download_partner_is_refused(script, shop):
    script.destination = DestinationFactory.create(tenant=shop.tenant, kind="download", approved=True)
    give_role(script, "Downloaders")

    for mode in ("--id=1", "--check"):
        assert "takes downloads" in script.call("start_export", mode).stderr
    assert not ExportJob.objects.exists()


@pytest.mark.parametrize("loss", ["role", "membership", "account"])
def test_commands_need_the_users_access(script, shop, loss):
    sent, waiting = shop.export(), shop.start_export()
    give_role(script, "Export viewers" if loss == "role" else "Downloaders")
    if loss == "membership":
        Membership.objects.all().delete()
    if loss == "account":
        script.user.is_active = False
        script.user.save()

    for command, argument in [
        ("start_export", "--id=1"),
        ("start_export", "--check"),
        ("cancel_export", waiting.id),
        ("export_recipients", sent.id),
    ]:
        done = script.call(command, argument)
        assert (done.returncode, done.stdout) == (1, ""), command
    assert (ExportJob.objects.count(), reload(waiting).status) == (2, Status.QUEUED)


def test_another_tenants_export_is_not_found(script):
    job = ExportFactory.create()

    assert "has no export" in script.call("cancel_export", job.id).stderr
    assert script.call("list_exports").stdout == ""
    assert reload(job).status == Status.QUEUED


def test_audit_log_names_the_user_the_command_and_the_export(script, shop):
    give_role(script, "Downloaders")
    job_id = script.call("start_export", "--id=run 7").stdout.strip()
    shop.worker.run(ExportJob.objects.get())
    script.call("export_recipients", job_id)
    script.call("cancel_export", job_id, "--reason=Wrong list")
    script.call("start_export", "--check")
    script.call("start_export", "--id=refused", "--value=Code=A")

    page = shop.sign_in_as("Export auditors").get("/admin/audit-log/", {"actor": "nightly"})

    for line in (
        "nightly Ran a command Letter shop start_export 'Letter shop' --id 'run 7'",
        "nightly Started export Letter shop",
        "nightly Ran a command Letter shop export_recipients",
        "nightly Downloaded the recipients of an export Letter shop",
        "nightly Ran a command Letter shop cancel_export",
        "nightly Tried to cancel export Letter shop Wrong list",
        "nightly Ran a command No export start_export 'Letter shop' --id refused",
        "nightly Ran a command No export start_export 'Letter shop' --check",
    ):
        assert line in text_of(page)
    assert job_id not in text_of(page)
    assert page.text.count(f'"{EXPORTS}{job_id}/change/"') == 6


@pytest.mark.parametrize(("state", "outcome"), [({}, "CanceledWhileQueued"), ({"running": True}, "StopRequested")])
def test_cancellation_in_time_exits_with_0(script, shop, state, outcome):
    job = ExportFactory.create(destination=shop.destination, **state)

    done = script.run("cancel_export", job.id, "--reason=Wrong list", "--json")

    assert (done.returncode, json.loads(done.stdout)["outcome"]) == (0, outcome)
    assert CancellationRequest.objects.values_list("requested_by", "reason").get() == ("user:nightly", "Wrong list")
    assert script.call("cancel_export", job.id).returncode == 0


@pytest.mark.parametrize("state", ["delivering", "completed", "unknown"])
def test_late_cancellation_exits_with_6(script, shop, state):
    job = ExportFactory.create(destination__tenant=shop.tenant, **{state: True})

    done = (script.run if state == "completed" else script.call)("cancel_export", job.id)

    assert (done.returncode, done.stdout) == (6, "TooLate\n")


def test_cancellation_names_a_replacement_that_would_still_be_sent(script, shop):
    original = ExportFactory.create(destination=shop.destination, failed=True)
    replacement = ExportFactory.create(original=original)

    done = script.run("cancel_export", original.id)

    assert done.returncode == 5
    assert str(replacement.id) in done.stderr
    give_role(script, "Reconciliation staff")
    assert script.call("cancel_export", replacement.id).returncode == 0
    assert script.call("cancel_export", original.id).returncode == 1


def test_list_filters_and_says_when_it_is_cut(script, shop):
    sent, waiting = shop.export(name="Spring\tappeal"), shop.start_export(name="Summer")
    transitions.cancel(shop.start_export())

    listed = script.run("list_exports", "--status=Completed", "--status=Queued", "--json")
    assert json.loads(listed.stdout) == shop.crm.get("").json()["results"][1:]

    line = script.call("list_exports", "--name=spring", "--partner=Letter shop").stdout
    assert line.split("\t")[::2] == [str(sent.id), "Completed", "Spring␉appeal\n"]
    cut = script.call("list_exports", "--limit=2")
    assert (cut.stdout.splitlines()[-1][:36], "More exports match" in cut.stderr) == (str(waiting.id), True)


def test_recipients_are_those_of_the_consoles_download(script, shop):
    give_role(script, "Contact managers")
    job = shop.export()
    download = shop.sign_in_as("Contact managers").get(f"{EXPORTS}{job.id}/recipients/?format=csv")

    assert script.run("export_recipients", job.id).stdout.splitlines() == download.getvalue().decode().splitlines()
    unsent = script.call("export_recipients", shop.start_export().id)
    assert (unsent.returncode, unsent.stdout) == (1, "")


def test_check_predicts_the_waterfall_and_creates_nothing(script, shop, select):
    save_contacts(shop.tenant.id, {f"b{number}": {"city": "Berlin"} for number in range(23)})
    give_role(script, "Downloaders")

    checked = script.run("start_export", "--check", "--json", select(IN_BERLIN))
    over_rest = shop.crm.post({"destination_id": str(shop.destination.id), "selection": IN_BERLIN, "check": True})

    assert (checked.returncode, over_rest.status_code) == (0, 200)
    assert json.loads(checked.stdout) | {"unknown_ids": []} == over_rest.json()
    assert not ExportJob.objects.exists()
    assert not Selection.objects.exists()
    counted = AuditEntry.objects.filter(action="Counted contacts", detail="Export to Letter shop, by City")
    assert {entry.actor for entry in counted} == {"user:nightly", "client:crm"}
    assert script.call("start_export", "--check", select(IN_BERLIN)).stdout.endswith(" 23  Rows in the file\n")
    sent = shop.crm.get(f"{shop.export(selection=IN_BERLIN).id}/").json()
    assert over_rest.json()["waterfall"] == sent["waterfall"]


def test_check_does_not_tell_one_contact_from_none_without_access_to_contacts(script, shop, select):
    client = ApiTestClientFactory.create(tenants=[shop.tenant], scopes=["create"])
    answers = []
    for external_id in ("ann", "nobody"):
        selection = {"external_ids": [external_id]}
        done = script.call("start_export", "--check", select(selection))
        body = {"destination_id": str(shop.destination.id), "selection": selection, "check": True}
        answers.append((done.returncode, done.stdout, done.stderr, client.post(body).json()))

    assert answers[0] == answers[1]
    assert "fewer than 10  Rows in the file" in answers[0][1]
    assert answers[0][3]["is_rounded"]


def test_check_gives_each_reason_for_a_hold_or_a_rejection(script, shop, select):
    give_role(script, "Downloaders")
    HoldFactory.create(destination=shop.destination, reason="Their server moves.")
    HoldFactory.create(frozen=True, reason="Acme's leak")

    held = script.run("start_export", "--check", select(IN_BERLIN))
    shop.destination.is_enabled = False
    shop.destination.save()
    rejected = script.run("start_export", "--check")

    assert held.returncode == 5
    assert held.stdout.splitlines()[-3:] == [
        "It would wait: Their server moves.",
        "It would wait: All exports are on hold.",
        "It would wait: No contacts are selected.",
    ]
    assert rejected.returncode == 4
    assert "It would not be sent: The partner is disabled." in rejected.stdout


def test_check_of_a_partner_without_a_contract_says_that_it_would_wait(script, shop):
    script.destination = DestinationFactory.create(tenant=shop.tenant)

    done = script.call("start_export", "--check", "--json")

    assert (done.returncode, json.loads(done.stdout)["waterfall"]) == (5, None)


def test_exit_code_says_whether_a_partner_file_differs(script, shop, tmp_path):
    give_role(script, "Export administrators")
    tenant, path = f"--tenant={shop.tenant.slug}", tmp_path / "partner.toml"
    path.write_text(manage(script.environment, "export_partner", "Letter shop", tenant))
    check = ("manage.py", "apply_partner", path, tenant, "--author=nightly", "--exit-code")

    assert run_python(script.environment, *check, "--check").returncode == 0
    path.write_text(path.read_text().replace("contacts-{", "people-{"))
    differs = run_python(script.environment, *check, "--check")
    assert (differs.returncode, "people-{" in differs.stdout) == (1, True)
    assert run_python(script.environment, *check).returncode == 2
    assert shop.destination.contracts.count() == 1


def test_stop_after_a_restore_does_not_promise_that_nothing_was_sent(approved_destination, stack, spool):
    script = Script(approved_destination, stack, spool)
    job = ExportFactory.create(destination=approved_destination, running=True)
    rewind_database()

    done = script.call("cancel_export", job.id)

    assert (done.returncode, done.stdout) == (6, "StopRequested\n")


def test_moved_export_is_not_started_again_for_its_new_partner(script, shop):
    script.destination = DestinationFactory.create(tenant=shop.tenant, approved=True)
    job_id = script.call("start_export", "--id=run").stdout.strip()
    move = {"destination_id": str(shop.destination.id), "expected_version": 1}
    assert shop.crm.post(move, f"{job_id}/terms/").status_code == 200
    shop.worker.run(ExportJob.objects.get())
    assert "was delivered to Letter shop." in script.call("start_export", "--id=run", "--wait").stderr

    script.destination = shop.destination
    refused = script.call("start_export", "--id=run")

    assert (refused.returncode, job_id in refused.stderr, ExportJob.objects.count()) == (1, True, 1)


def test_check_foresees_a_value_that_the_encoding_lacks(partner, local_worker, stack, spool):
    shop = LetterShop(partner, local_worker, {"ann": {"city": "東京"}}, columns=["city"], encoding="windows-1252")

    assert Script(shop.destination, stack, spool).call("start_export", "--check").returncode == 4
    assert reload(shop.export()).status == Status.FAILED


def test_check_foresees_a_column_without_its_field(script, shop):
    script.destination = DestinationFactory.create(tenant=shop.tenant, approved=True, terms={"columns": ["points"]})

    done = script.call("start_export", "--check")

    assert done.returncode == 4
    assert "points" in done.stdout
