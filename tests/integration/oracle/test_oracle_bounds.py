"""The match keys stay within the oracle's bounds, for far more spellings than its histories can try."""

from collections import defaultdict
from dataclasses import replace
from itertools import permutations
from random import Random
from typing import NamedTuple

import pytest

from exports.choices import IdentifierKind
from exports.contacts.matching.details import Details
from exports.contacts.matching.directory import make_record
from exports.contacts.matching.identifiers import Hasher, Identifiers
from exports.contacts.matching.records import find_common_kinds
from tests.support.oracle.crm import Crm, Habits, Home, Record
from tests.support.oracle.likeness import has_changed_beyond_recognition, is_near, looks_alike
from tests.support.oracle.spelling import ADDRESS_KEYS, LOCALES, NAME_KEYS
from tests.support.scale import SEED

HASHER = Hasher(b"key")
SPELLINGS_PER_PERSON = 6


class Sample(NamedTuple):
    record: Record
    details: Details
    hashes: Identifiers


def make_habits(country: str) -> Habits:
    return Habits(
        nameless_share=0,
        has_placeholders=False,
        has_invisible_characters=False,
        country=country,
        notation_share=0.6,
        slip_share=0.3,
    )


def write_samples(crm: Crm, original: Record) -> list[Sample]:
    samples = []
    for _ in range(SPELLINGS_PER_PERSON):
        record = crm.retype(original)[original.id]
        assert record
        details = Details(**{key: record.cells[key].text for key in (*NAME_KEYS, *ADDRESS_KEYS)})
        hashes = HASHER.identify(details, phones=HASHER.hash_phones(record.cells["phone"].detail))
        samples.append(Sample(record, details, hashes))
    return samples


def check_pair(one: Sample, other: Sample) -> None:
    pair = one.details, other.details
    common = find_common_kinds(make_record(one.hashes).taught, make_record(other.hashes).identifiers)
    assert (IdentifierKind.NAME in common) == (one.record.name == other.record.name), pair
    assert (IdentifierKind.POSTAL in common) == (one.record.postal == other.record.postal), pair

    is_linked = IdentifierKind.NAME in common and common & {IdentifierKind.POSTAL, IdentifierKind.PHONE}
    if is_linked or IdentifierKind.NEAR in common:
        assert looks_alike(one.record, other.record), pair
    else:
        assert not is_near(one.record, other.record), pair


@pytest.mark.parametrize("country", LOCALES)
def test_keys_find_every_near_record_and_no_stranger(country: str) -> None:
    rng = Random(SEED)  # noqa: S311 - reproducible test data
    for _ in range(4):
        crm = Crm(rng, make_habits(country))
        homes: dict[Home, list[Sample]] = defaultdict(list)
        for record in crm.records.values():
            homes[record.person.home] += write_samples(crm, record)
        for samples in homes.values():
            for one, other in permutations(samples, 2):
                check_pair(one, other)


def test_missing_notice_is_excused_by_the_persons_own_change_but_not_by_a_reused_id() -> None:
    crm = Crm(Random(SEED), make_habits("GB"))  # noqa: S311 - reproducible test data
    record = next(iter(crm.records.values()))
    stranger = crm.reuse_id(record)[record.id]
    assert stranger
    same_person = replace(stranger, person=record.person)

    assert has_changed_beyond_recognition(record, [record, same_person])
    assert not has_changed_beyond_recognition(record, [record, stranger])
