"""What keeps a file from being published twice, or told wrongly, when a server fails in the worst moment."""

import asyncio
import itertools
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import asyncssh
import pytest

from exports.delivery import delivery_connection, final_names, temporary_files
from exports.delivery.preflight import EarlierFile
from exports.delivery.verdicts.evidence import AboutToPublish, Published, Reply
from exports.delivery.verdicts.proof_rules import Conclusion, Proof
from exports.states import HoldCause
from exports.stop_signal import StopSignal
from tests.support.sftp.flaky_server import Behaviour, Files, collect_files_immediately, run_flaky_server
from tests.support.sftp.partner import DeliveryRecorder, Export, TestPartner


@pytest.fixture(autouse=True)
def _hurry(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(delivery_connection, "BACKOFF_SECONDS", (0.0, 0.05))
    monkeypatch.setattr(final_names, "MIN_RENAME_WAIT_SECONDS", 0.3)
    monkeypatch.setattr(final_names, "MAX_VISIBILITY_DELAY_SECONDS", 0.5)
    monkeypatch.setattr(temporary_files, "MAX_VISIBILITY_DELAY_SECONDS", 0.5)
    monkeypatch.setattr(temporary_files, "STAT_INTERVAL_SECONDS", 0.05)


@pytest.fixture
def behaviour() -> Behaviour:
    return Behaviour()


@pytest.fixture
def partner(tmp_path: Path, behaviour: Behaviour) -> Iterator[TestPartner]:
    with run_flaky_server(tmp_path, behaviour) as running:
        yield running


def test_a_frozen_worker_finds_nothing_to_rename_after_its_replacement(partner: TestPartner) -> None:
    """The original stands still right before its rename; its replacement is delivered and taken away meanwhile."""
    original = Export(partner)
    replacement = original.replace()
    temporary: list[str] = []

    def replace_meanwhile(record: AboutToPublish) -> bool:
        temporary.extend(file.temporary for file in record.files)
        earlier = tuple(EarlierFile(name, "/", time.monotonic() + 3600) for name in temporary)
        assert replacement.deliver(earlier).conclusion is Conclusion.COMPLETED
        (partner.root / replacement.file.name).unlink()
        return True

    original.recorder = DeliveryRecorder(may_publish=replace_meanwhile)
    assert original.deliver().conclusion is Conclusion.OUTCOME_UNKNOWN
    assert partner.names() == []


@pytest.mark.parametrize(("may_remove", "folder"), [(False, "/"), (True, None)])
def test_a_replacement_waits_where_it_cannot_remove_what_could_still_be_published(
    partner: TestPartner,
    *,
    may_remove: bool,
    folder: str | None,
) -> None:
    export, stop = Export(partner.agree(may_remove=may_remove)).replace(), StopSignal()
    harmless_at = time.monotonic() + 0.5
    delivery = export.plan()
    assert delivery.prepare(stop, [EarlierFile(".contacts.part", folder, harmless_at)]) is None
    assert time.monotonic() >= harmless_at
    delivery.close()


def test_nothing_is_published_while_a_control_file_is_not_complete(partner: TestPartner, behaviour: Behaviour) -> None:
    """The second file cannot be written: the first, which lies complete, is not renamed either."""
    delivery = Export(partner.agree(control_files=[{"suffix": ".ready"}])).plan()
    opened = itertools.count()

    async def refuse_second(request: str, _files: Files) -> None:
        if request == "open" and next(opened):
            delivery.request_shutdown()  # else it would try until its deadline
            raise asyncssh.SFTPFailure("No space left on device")

    behaviour.before = refuse_second
    assert delivery.prepare(StopSignal()) is None
    verdict = delivery.run()
    delivery.close()
    assert verdict.conclusion is Conclusion.NOT_DELIVERED
    assert "No space left on device" in verdict.reason
    assert not behaviour.published
    assert partner.names() == []


def test_what_lies_complete_is_not_sent_again_when_a_control_file_is_refused(
    partner: TestPartner, behaviour: Behaviour
) -> None:
    seen: list[str] = []

    async def refuse_second(request: str, _files: Files) -> None:
        seen.append(request)
        if request == "open" and seen.count("open") == len(["data", "control"]):
            raise asyncssh.SFTPFailure("Try again")

    behaviour.before = refuse_second
    Export(partner.agree(control_files=[{"suffix": ".ready"}]), content=b"short").deliver_completely()
    assert seen.count("write") == 1


def test_nothing_is_renamed_without_the_record(partner: TestPartner, behaviour: Behaviour) -> None:
    export = Export(partner, recorder=DeliveryRecorder(may_publish=lambda _: False))
    assert export.deliver().conclusion is Conclusion.NOT_DELIVERED
    assert not behaviour.published
    assert partner.names() == []


def test_a_rename_that_is_still_under_way_is_not_repeated(partner: TestPartner, behaviour: Behaviour) -> None:
    """The server links the final name, stands still while the line breaks, and removes the temporary name later."""

    async def halve(request: str, files: Files) -> None:
        if request != "rename":
            return
        temporary = next(partner.root.glob(".*.part"))
        final = partner.root / temporary.name[1:].split(".csv.")[0]
        final.with_suffix(".csv").hardlink_to(temporary)
        files.connection.abort()
        await asyncio.sleep(1)
        temporary.unlink(missing_ok=True)
        raise asyncssh.SFTPConnectionLost("its client is gone")

    behaviour.before = halve
    export = Export(partner)
    assert export.deliver().conclusion is Conclusion.COMPLETED
    assert behaviour.requests.count("rename") == 1
    assert export.delivered == export.content


@pytest.mark.parametrize(("shortest", "upload"), [(0.3, 0.0), (0.0, 0.3)])
def test_a_rename_that_the_server_does_late_is_waited_for_and_not_repeated(
    partner: TestPartner, behaviour: Behaviour, monkeypatch: pytest.MonkeyPatch, shortest: float, upload: float
) -> None:
    """For as long as the upload took: a server that renames by copying needs about that."""
    monkeypatch.setattr(final_names, "MIN_RENAME_WAIT_SECONDS", shortest)

    async def be_late(request: str, files: Files) -> None:
        if request == "write":
            await asyncio.sleep(upload / 4)
        if request == "rename":
            files.connection.abort()
            await asyncio.sleep(0.15)

    behaviour.before = be_late
    Export(partner).deliver_completely()
    assert behaviour.requests.count("rename") == 1


def test_a_rename_between_two_looks_is_not_taken_for_a_lost_file(partner: TestPartner, behaviour: Behaviour) -> None:
    """The temporary name is looked at first: the server renames right after that look."""
    looks = itertools.count()

    async def drop(request: str, files: Files) -> None:
        if request == "rename":
            await files.drop()

    async def rename(request: str, _files: Files) -> None:
        if request == "lstat" and behaviour.breaks and next(looks) == 0:
            temporary = next(partner.root.glob(".*.part"))
            temporary.rename(partner.root / f"{temporary.name[1:].split('.csv.')[0]}.csv")

    behaviour.before, behaviour.after = drop, rename
    Export(partner).deliver_completely()
    assert behaviour.requests.count("rename") == 1


def test_a_rename_that_never_arrived_is_sent_again_under_a_new_record(
    partner: TestPartner, behaviour: Behaviour
) -> None:
    renames = itertools.count()

    async def drop_first(request: str, files: Files) -> None:
        if request == "rename" and next(renames) == 0:
            await files.drop()

    behaviour.before = drop_first
    export = Export(partner)
    export.deliver_completely()
    announced = [each for each in export.recorder.evidence if isinstance(each, AboutToPublish)]
    assert len(announced) == behaviour.requests.count("rename") == 2


def test_an_accepted_rename_is_never_sent_again(partner: TestPartner, behaviour: Behaviour) -> None:
    """The line breaks right after the answer, and the partner has taken the file when we look."""

    async def take_and_drop(request: str, files: Files) -> None:
        if request == "lstat" and behaviour.published:
            for path in partner.root.glob("contacts-*"):
                path.unlink()
            if behaviour.breaks == 0:
                await files.drop()

    behaviour.before = take_and_drop
    export = Export(partner)
    assert export.deliver().proof is Proof.TAKEN
    assert behaviour.requests.count("rename") == 1


def test_an_accepted_rename_that_left_the_old_name_is_not_sent_again(
    partner: TestPartner, behaviour: Behaviour
) -> None:
    """The partner has taken the file, and everything looks as if nothing had happened."""
    export = Export(partner)

    async def leave_old_name(request: str, _files: Files) -> None:
        if request == "rename":
            (announced,) = export.recorder.evidence
            assert isinstance(announced, AboutToPublish)
            (partner.root / export.file.name).rename(partner.root / announced.files[0].temporary)

    behaviour.after = leave_old_name
    assert export.deliver().conclusion is Conclusion.OUTCOME_UNKNOWN
    assert behaviour.requests.count("rename") == 1


@pytest.mark.parametrize("offered", [True, False])
def test_a_rename_is_repeated_at_a_partner_that_takes_files_only_if_it_is_one_step(
    partner: TestPartner, behaviour: Behaviour, monkeypatch: pytest.MonkeyPatch, *, offered: bool
) -> None:
    if not offered:
        monkeypatch.setattr("exports.delivery.session.POSIX_RENAME", "not offered")
    renames = itertools.count()

    async def drop_first(request: str, files: Files) -> None:
        if "rename" in request and next(renames) == 0:
            await files.drop()

    behaviour.before = drop_first
    export = Export(partner.agree(immediate_pickup=True))
    with collect_files_immediately(partner.root) as taken:
        verdict = export.deliver()
    assert verdict.conclusion is (Conclusion.COMPLETED if offered else Conclusion.OUTCOME_UNKNOWN)
    assert taken.total() == offered
    assert ("rename" in behaviour.requests) is not offered


def test_a_full_disk_makes_the_others_wait_until_this_export_is_through(
    partner: TestPartner, behaviour: Behaviour
) -> None:
    refusals = itertools.count()

    async def refuse_some(request: str, _files: Files) -> None:
        if request == "write" and next(refusals) < 5:
            raise asyncssh.SFTPFailure("No space left on device")

    behaviour.before = refuse_some
    export = Export(partner)
    export.deliver_completely()
    assert {cause for cause, _ in export.recorder.holds} == {HoldCause.REFUSED}
    assert "No space left on device" in export.recorder.holds[0][1]
    assert export.recorder.ended_holds == 1


def test_a_partner_that_takes_files_when_they_are_closed_is_held_for_a_person(
    partner: TestPartner, behaviour: Behaviour
) -> None:
    async def take(request: str, _files: Files) -> None:
        if request == "close":
            for path in partner.root.iterdir():
                path.unlink()

    behaviour.after = take
    export = Export(partner)
    assert export.deliver().conclusion is Conclusion.OUTCOME_UNKNOWN
    (hold,) = export.recorder.holds
    assert hold[0] is HoldCause.PAUSED
    assert "write files directly" in hold[1]
    assert not behaviour.published


def test_a_file_that_is_deleted_when_it_is_closed_was_refused_for_its_size(
    partner: TestPartner, behaviour: Behaviour
) -> None:
    """As a server does whose user is over the quota: it accepts everything and keeps nothing."""
    closes = itertools.count()

    async def delete_long(request: str, _files: Files) -> None:
        if request == "close" and next(closes) < 3:
            for path in partner.root.iterdir():
                if path.stat().st_size > 1:
                    path.unlink()

    behaviour.after = delete_long
    export = Export(partner)
    export.deliver_completely()
    assert "Our quota may be exceeded" in export.recorder.holds[0][1]


def test_writing_directly_creates_nothing_before_the_record(partner: TestPartner, behaviour: Behaviour) -> None:
    opened_before = []

    def look(_: AboutToPublish) -> bool:
        opened_before.append(behaviour.requests.count("open"))
        return True

    export = Export(partner.agree(publishing="direct"), recorder=DeliveryRecorder(may_publish=look))
    export.deliver_completely()
    assert opened_before == [0]
    assert export.delivered == export.content


def test_a_direct_write_that_breaks_off_is_not_repeated(partner: TestPartner, behaviour: Behaviour) -> None:
    async def drop(request: str, files: Files) -> None:
        if request == "write":
            await files.drop()

    behaviour.before = drop
    export = Export(partner.agree(publishing="direct"))
    assert export.deliver().conclusion is Conclusion.OUTCOME_UNKNOWN
    assert behaviour.requests.count("open") == 1


def test_a_server_that_tells_no_sizes_gets_files(partner: TestPartner, monkeypatch: pytest.MonkeyPatch) -> None:
    async def lstat(self: Files, path: bytes) -> asyncssh.SFTPAttrs:
        found: Any = asyncssh.SFTPServer.lstat(self, path)
        return asyncssh.SFTPAttrs(permissions=found.st_mode)

    monkeypatch.setattr(Files, "lstat", lstat)
    Export(partner).deliver_completely()
    Export(partner.agree(may_read=True)).deliver_completely()


def test_what_a_refused_rename_left_as_it_was_is_not_delivered(partner: TestPartner, behaviour: Behaviour) -> None:
    async def refuse(request: str, _files: Files) -> None:
        if request == "rename":
            raise asyncssh.SFTPOpUnsupported("renaming is switched off")

    behaviour.before = refuse
    export = Export(partner)
    verdict = export.deliver()
    assert verdict.conclusion is Conclusion.NOT_DELIVERED
    (published,) = [each for each in export.recorder.evidence if isinstance(each, Published)]
    assert published.files[0].response.reply is Reply.REFUSED
    assert partner.names() == []
