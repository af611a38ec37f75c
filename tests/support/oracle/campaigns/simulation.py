"""Runs random histories of campaigns with "not sent recently" and limits, and judges who is in each file."""

from collections import Counter
from collections.abc import Callable, Iterable
from concurrent.futures import Future
from random import Random
from typing import NamedTuple
from uuid import UUID

from tests.support.oracle.campaigns.choices import draw_campaign, draw_contracts
from tests.support.oracle.campaigns.driver import CampaignDriver
from tests.support.oracle.campaigns.rules import (
    Audience,
    Campaign,
    Contacts,
    Download,
    File,
    Recall,
    Standing,
    find_audience,
    find_standings,
)
from tests.support.oracle.crm import Crm, Habits, Record
from tests.support.oracle.driver import Outcome, Result, Servers
from tests.support.oracle.partner import check_full_file, parse
from tests.support.oracle.spelling import LOCALES
from tests.support.oracle.store import Store
from tests.support.oracle.terms import ID, Selected, Selection, Terms

STEPS_PER_HISTORY = 50
OUTCOMES = (*Outcome, *[Outcome.DELIVERED] * 4, Outcome.UNKNOWN_ARRIVED, Outcome.UNKNOWN_LOST)


class Order(NamedTuple):
    """An export that was created, and what will happen to its file."""

    job_id: UUID
    campaign: Campaign
    outcome: Outcome


class Charity:
    """A tenant that sends campaigns to three partners. `list_steps` names the methods that are steps."""

    def __init__(self, product: CampaignDriver, rng: Random, log: Callable[[str], None], counts: Counter[str]) -> None:
        self.product = product
        self.rng = rng
        self.log = log
        self.counts = counts
        crm = Crm(rng, _draw_habits(rng))
        self.store = Store(product, crm, rng, log, counts)
        # No record changes its name, so that every objection has a certain match.
        self.events = [
            *(crm.edit, crm.move, crm.add_relative, crm.duplicate, crm.delete, crm.restore),
            *(crm.merge, crm.merge_into_existing, crm.renumber, crm.reuse_id),
        ]
        self.contracts = draw_contracts(rng)
        self.files: list[File] = []
        self.today = 0
        for index, terms in enumerate(self.contracts):
            log(f"partner {index}: {terms}")
            product.add_partner(terms)

    def list_steps(self) -> dict[Callable[[], None], int]:
        """Return the steps that are possible now, with their weights."""
        table: list[tuple[Callable[[], None], int, object]] = [
            (self.export, 12, True),
            (self.export_after_a_wait, 1, True),
            (self.export_two_at_once, 3, True),
            (self.replace_failed, 1, self._list_replaceable("Failed")),
            (self.replace_unknown, 5, self._list_replaceable("OutcomeUnknown")),
            (self.reconcile, 2, self._list_unknown()),
            (self.correct, 2, self._list_misrecorded()),
            (self.recall, 3, self._list_recallable()),
            (self.download, 3, self._list_downloads()),
            (self.let_days_pass, 3, True),
            (self.change_contacts, 5, True),
            (self.record_objection, 4 if self._list_waiting() else 1, len(self.store.requests) < 2),
            (self.lift_objection, 2, self.store.requests),
        ]
        return {step: weight for step, weight, is_possible in table if is_possible}

    # Exports

    def export(self) -> None:
        self._run(self._order(self.rng.randrange(len(self.contracts))))

    def export_after_a_wait(self) -> None:
        order = self._order(self.rng.randrange(len(self.contracts)))
        self.let_days_pass()
        self._run(order)

    def export_two_at_once(self) -> None:
        """Run one export while another is built but not yet authorized, or while it is being delivered."""
        slow, fast = map(self._order, self.rng.sample(range(len(self.contracts)), 2))
        has_upload = not (self.contracts[slow.campaign.partner].is_download or slow.outcome is Outcome.FAILED)
        is_delivering = has_upload and self.rng.random() < 0.5
        moment = "delivery.after_close" if is_delivering else "authorize.before"
        self.log(f"the second runs at the first's {moment}")
        runs: list[Future[Result]] = []

        def overtake() -> None:
            if not runs:  # A second build comes here again.
                runs.append(self.product.run_meanwhile(fast.campaign.partner, fast.job_id, fast.outcome))

        slow_result = self.product.run(slow.campaign.partner, slow.job_id, slow.outcome, [(moment, overtake)])
        fast_result = runs[0].result(timeout=0)
        if is_delivering:
            file = self._judge(slow, slow_result)
            file.status = "Delivering"
            self._judge(fast, fast_result)
            file.status = slow.outcome.status
        else:
            self._judge(fast, fast_result)
            self._judge(slow, slow_result)

    def replace_failed(self) -> None:
        self._replace(self.rng.choice(self._list_replaceable("Failed")))

    def replace_unknown(self) -> None:
        """Replace the last such export, whose file is the likeliest to count for all but its replacement."""
        self._replace(self._list_replaceable("OutcomeUnknown")[-1])

    def _replace(self, original: File) -> None:
        self.log(f"replace {original}")
        if job_id := self.product.create_replacement(original.id):
            self._run(Order(job_id, original.campaign, self.rng.choice(OUTCOMES)))
            self.counts["replacements"] += 1

    def _order(self, partner: int) -> Order:
        campaign = draw_campaign(self.rng, self.contracts, partner, list(self.store.live), self.today)
        outcome = Outcome.DELIVERED if self.contracts[partner].is_download else self.rng.choice(OUTCOMES)
        order = Order(self.product.create_campaign(campaign), campaign, outcome)
        self.log(f"{order}")
        return order

    def _run(self, order: Order) -> None:
        self._judge(order, self.product.run(order.campaign.partner, order.job_id, order.outcome, []))

    def _judge(self, order: Order, result: Result) -> File:
        """Check an export against the files whose sending began before its own, and add it to them."""
        job_id, campaign, outcome = order
        terms = self.contracts[campaign.partner]
        assert result.status == outcome.status, f"I14: {outcome} was recorded as {result.status}"
        self._note_blocked_downloads()
        standings = find_standings(self.files, campaign)
        contacts = Contacts(list(self.store.live.values()), self.store.latest, self.store.find_excluded())
        audience = find_audience(campaign, terms, contacts, standings)
        file = File(job_id, campaign, self.today, outcome.status, audience, [], has_arrived=outcome.arrives)
        self.log(f"earlier files: {[each.name for each in standings.values()]}")
        if terms.is_download:
            file.records, file.download = audience.favourites, Download.WAITING
        elif result.content is not None:
            file.records = _read_file(result.content, file, terms)
            self._check_repeated_sample(file)
        self.log(f"file {len(self.files)}: {[each.id for each in file.records]}")
        _check_waterfall(result, audience)

        for earlier, standing in standings.items():
            if standing is Standing.BLOCKED:  # The new export deletes it.
                earlier.download = Download.GONE
        self.files.append(file)
        self._count(file, {standing for earlier, standing in standings.items() if earlier.records})
        return file

    def _check_repeated_sample(self, file: File) -> None:
        """Check that a replacement has the same sample as its original, if it draws from the same contacts."""
        for earlier in self.files:
            is_same_draw = earlier.campaign is file.campaign and earlier.audience.candidates == file.audience.candidates
            if is_same_draw and file.campaign.is_sample and earlier.records:
                assert set(file.records) == set(earlier.records), "I8: a replacement drew another sample"
                self.counts["repeated samples"] += 1

    def _count(self, file: File, standings: Iterable[Standing]) -> None:
        """Count the files in which each rule had something to decide, and those that met each kind of earlier file."""
        campaign, audience = file.campaign, file.audience
        is_cut = audience.size < len(audience.candidates)
        facts = {
            "files": True,
            "empty files": not audience.size,
            "files with not sent recently": campaign.not_sent,
            "files that left out a recipient": audience.sent_before,
            "files that left out a relative": audience.relatives,
            "files with a limit": campaign.limit,
            "files cut by rank": is_cut and not campaign.is_sample,
            "files cut at random": is_cut and campaign.is_sample,
        }
        self.counts.update(label for label, is_true in facts.items() if is_true)
        self.counts.update(each.name for each in standings)

    # What becomes of earlier files

    def reconcile(self) -> None:
        """Reconcile an unknown outcome by guessing."""
        file = self.rng.choice(self._list_unknown())
        file.status = self.product.reconcile(file.id, is_delivered=self.rng.random() < 0.5)
        self.log(f"reconciled {file}")

    def correct(self) -> None:
        file = self.rng.choice(self._list_misrecorded())
        file.status, file.is_corrected = self.product.correct(file.id, is_delivered=file.has_arrived), True
        self.log(f"corrected {file}")

    def recall(self) -> None:
        file = self.rng.choice(self._list_recallable()[-3:])
        file.recall = self.rng.choice([*Recall, Recall.ASKED])
        self.log(f"recall {file}")
        self.product.recall(file.id, file.recall)

    def download(self) -> None:
        """Ask for a file that nobody has fetched. It must not arrive if a later campaign took it for unfetchable."""
        self._note_blocked_downloads()
        file = self.rng.choice(self._list_downloads())
        self.log(f"download {file}")
        content = self.product.download(file.id, is_recipient=True)
        if file.download is Download.GONE or file.is_blocked:
            assert content is None, "I11: a download that does not count was fetched"
            return
        assert content is not None, "I13: a download was refused without a cause"
        _read_file(content, file, self.contracts[file.campaign.partner])
        file.download = Download.FETCHED

    def let_days_pass(self) -> None:
        days = self.rng.choice((1, 1, 2, 4))
        self.today += days
        self.log(f"it is day {self.today}")
        self.product.let_days_pass(days)
        for file in self._list_waiting():
            file.download = Download.GONE

    def _note_blocked_downloads(self) -> None:
        """Whom a request excludes is the application's word here. `Store.find_excluded()` judges that."""
        excluded = self.product.list_excluded()
        objectors = {(key, request.person) for request in self.store.requests for key in request.settled}
        for file in self._list_waiting():
            file.is_blocked = any(each.id in excluded or (each.id, each.person) in objectors for each in file.records)

    def _list_replaceable(self, status: str) -> list[File]:
        newest = {each.campaign: each for each in self.files}
        return [each for each in newest.values() if each.status == status and not each.recall]

    def _list_unknown(self) -> list[File]:
        return [each for each in self.files if each.status == "OutcomeUnknown"]

    def _list_misrecorded(self) -> list[File]:
        wrong = [each for each in self.files if each.status == ("Failed" if each.has_arrived else "Completed")]
        return [each for each in wrong if not each.is_corrected]

    def _list_recallable(self) -> list[File]:
        return [each for each in self.files if each.status != "Failed" and not (each.download or each.recall)]

    def _list_downloads(self) -> list[File]:
        return [each for each in self.files if each.download not in (None, Download.FETCHED) and each.day == self.today]

    def _list_waiting(self) -> list[File]:
        return [each for each in self.files if each.download is Download.WAITING]

    # Contacts

    def change_contacts(self) -> None:
        self.store.change(self.events, [record.person for file in self.files[-3:] for record in file.records])

    def record_objection(self) -> None:
        """Let a recipient object, preferably one in a download that nobody has fetched."""
        files = self._list_waiting() or self.files
        self.store.record_objection({record.person for file in files for record in file.records})

    def lift_objection(self) -> None:
        self.store.lift(self.store.requests[0])


def _draw_habits(rng: Random) -> Habits:
    """Return habits without slips, which would only split households."""
    return Habits(
        nameless_share=rng.choice((0, 0, 0.2)),
        has_placeholders=rng.random() < 0.5,
        has_invisible_characters=False,
        country=rng.choice(list(LOCALES)),
        notation_share=0.5,
        slip_share=0,
    )


def _read_file(content: bytes, file: File, terms: Terms) -> list[Record]:
    """Check who is in a file and in which order, and return their records."""
    rows, audience = parse(content, terms), file.audience
    ids = {row[ID.header] for row in rows}
    repeated = ids & {each.id for each in audience.sent_before}
    assert not repeated, f"I11: {repeated} were sent recently"
    related = ids & {each.id for each in audience.relatives}
    assert not related, f"I11: the groups of {related} were sent recently"
    assert len(rows) == audience.size, f"I13: the file has {len(rows)} rows, not {audience.size}"
    records = (
        [each for each in audience.candidates if each.id in ids] if file.campaign.is_sample else audience.favourites
    )
    expected = {each.id: Selected(each, terms.write_row(each, code="")) for each in records}
    assert ids == expected.keys(), f"I11: the file has {sorted(ids)}, not {sorted(expected)}"
    check_full_file(rows, Selection(expected, records, contract_size=0, waterfall=[]), terms)
    return records


def _check_waterfall(result: Result, audience: Audience) -> None:
    counted = {each["step"]: each["count"] for each in result.counts["exclusions"]}
    expected = {
        "sent_recently": len(audience.sent_before) + len(audience.relatives),
        "limit": len(audience.candidates) - audience.size,
    }
    for step, count in expected.items():
        assert counted.get(step, 0) == count, f"I13: the step {step} left out {counted.get(step, 0)}, not {count}"


def run_campaign_oracle(servers: Servers, seeds: Iterable[int]) -> Counter[str]:
    """Run one history for each seed, and return counts of the steps and of what the terms decided.

    Raises:
        AssertionError: A file broke a rule. The notes tell the history, and end with the seed that repeats it.
    """
    counts: Counter[str] = Counter()
    for seed in seeds:
        log: list[str] = []
        try:
            _run_history(servers, seed, counts, log)
        except Exception as error:
            error.add_note("\n".join(log))
            error.add_note(f"Repeat this history with SEED={seed}")
            raise
        finally:
            servers.reset()
    return counts


def _run_history(servers: Servers, seed: int, counts: Counter[str], log: list[str]) -> None:
    rng = Random(seed)  # noqa: S311 - reproducible test data
    charity = Charity(CampaignDriver(servers, rng), rng, lambda line: log.append(f"    {line}"), counts)
    for _ in range(STEPS_PER_HISTORY):
        possible = charity.list_steps()
        (step,) = rng.choices(list(possible), list(possible.values()))
        log.append(step.__name__)
        step()
        counts[step.__name__] += 1
