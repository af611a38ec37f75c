"""Settles what a request asks its user once it is linked: it adds namesakes, and repeats earlier answers."""

from collections import defaultdict
from collections.abc import Collection, Iterable
from itertools import chain, product
from typing import Final

from exports.choices import IdentifierKind, LinkState, MatchKind
from exports.contacts.matching.decisions import adopt_rejections
from exports.contacts.matching.directory import StoredDirectory, query
from exports.contacts.matching.doubts import MAX_DOUBTS, list_copy_keys, may_have_moved
from exports.contacts.matching.links import load_people
from exports.contacts.matching.person import DOUBTED, Link, Person
from exports.contacts.matching.rules import get_unlinked_state
from exports.models import PrivacyLink

# No index serves this, but a whole batch of requests needs only one scan.
_FIND_NAMESAKES: Final = """
SELECT full_name_hash, (array_agg(id ORDER BY id))[:%(limit)s] FROM contacts
WHERE tenant_id = %(tenant_id)s AND external_id IS NOT NULL AND full_name_hash = ANY (%(names)b::bigint[])
GROUP BY full_name_hash
"""


def settle_questions(people: Collection[Person], directory: StoredDirectory, *, are_from_file: bool) -> None:
    """Add the questions about namesakes, and answer those that have been answered before."""
    _add_namesakes(people, directory, are_from_file=are_from_file)
    repeat_rejections(people, directory)


def _add_namesakes(people: Iterable[Person], directory: StoredDirectory, *, are_from_file: bool) -> None:
    """List the namesakes of the people for whom no contact was found, because they may have moved (rule 5)."""
    unmatched = defaultdict(list)
    for person in people:
        if may_have_moved(person, directory):
            for name in person.get_hashes(IdentifierKind.NAME):
                unmatched[name].append(person)
    if not unmatched:
        return

    rows = query(_FIND_NAMESAKES, tenant_id=directory.tenant_id, names=list(unmatched), limit=MAX_DOUBTS + 1)
    numbers_by_name: dict[int, list[int]] = dict(rows)
    directory.load(numbers=chain.from_iterable(numbers_by_name.values()))
    for name, numbers in numbers_by_name.items():
        kind = MatchKind.UNLIKELY_NAMESAKE if are_from_file or len(numbers) > MAX_DOUBTS else MatchKind.NAMESAKE
        for person, record in product(unmatched[name], directory.get_records(numbers[:MAX_DOUBTS])):
            # A namesake who was rejected stays so. One who is listed as a former holder is not left out yet.
            is_upgraded = kind is MatchKind.NAMESAKE and person.has_state(record.number, LinkState.FORMER)
            if record.number not in person.links or is_upgraded:
                link = person.links.get(record.number, Link(LinkState.NAMESAKE, record.first_revision))
                person.links[record.number] = link._replace(state=get_unlinked_state(kind), basis=kind)
                if kind is MatchKind.NAMESAKE:
                    person.learn(DOUBTED, list_copy_keys(record))


def repeat_rejections(people: Collection[Person], directory: StoredDirectory) -> None:
    """Carry over the answer "Someone else" from each person's earlier requests that are in force (rule 6)."""
    asking = defaultdict(list)
    for person in people:
        for number, link in person.links.items():
            if link.state.is_undecided:
                asking[number].append(person)
    if not asking:
        return

    rejected = PrivacyLink.objects.filter(contact_id__in=asking, state=LinkState.REJECTED, request__lifted_at=None)
    rejections = list(rejected.values_list("request_id", "contact_id"))
    if not rejections:
        return
    earlier = load_people({request_id for request_id, _ in rejections})
    for request_id, number in rejections:
        for person in asking[number]:
            adopt_rejections(person, earlier[request_id], directory)

    # Release the contacts that were found only through a rejected one.
    with_rejections = [person for person in people if person.get_numbers(LinkState.REJECTED)]
    directory.link(with_rejections, is_new=lambda _: False)
