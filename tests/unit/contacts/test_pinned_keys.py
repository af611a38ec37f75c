"""The name and address parser is a stored format: lists, tombstones and requests keep only hashes of its results.

If one of these tests fails, installed databases would stop matching people. Do not update the pins. Read
"A match key" in CONTRIBUTING.md.
"""

import json
from hashlib import sha256
from pathlib import Path

from nicknames import NickNamer

from exports.contacts.matching.details import Details
from exports.contacts.matching.identifiers import Hasher
from exports.contacts.matching.mentions import list_mentions
from exports.contacts.matching.text import load_words

PINS = Path(__file__).with_name("pinned_keys.jsonl")
"""Each line has the `Details` of a person, and digests of their keys. Release 1.3.0 computed them."""
HASHER = Hasher(b"key")


def digest(*values: object) -> str:
    return sha256(json.dumps(values, sort_keys=True, default=sorted).encode()).hexdigest()[:10]


def digest_keys(details: Details) -> dict[str, str]:
    keys = HASHER.identify(details, phones=[1])
    entries = HASHER.hash_listed_address(details), HASHER.hash_listed_resident(details)
    return {
        "exact": digest(keys.full_name_hash, keys.address_hash, keys.building_hash),
        "near": digest(set(keys.near_hashes), set(keys.near_phone_hashes), keys.initials_hash, keys.flat_hash),
        "address": digest(set(keys.near_address_hashes), set(keys.near_building_hashes)),
        "entries": digest([(entry.hashes, set(entry.variants)) for entry in entries]),
    }


def test_keys_of_a_broad_sample_never_change() -> None:
    pins = [json.loads(line) for line in PINS.read_text(encoding="utf-8").splitlines()]

    assert len(pins) > 400
    for details, pinned in pins:
        assert digest_keys(Details(**details)) == pinned, details


def test_word_lists_never_change() -> None:
    """No sample can contain the word that someone is about to add."""
    assert digest(load_words("names"), load_words("addresses")) == "9e69d692f1"


def test_nicknames_never_change() -> None:
    assert digest(NickNamer().nickname_lookup) == "c1d343026d"


def test_loose_keys_never_change() -> None:
    details = Details("Dr JÃ¼rgen Köhler", postal_code="D-10115")
    keys = HASHER.list_loose_keys(details, "Ann@example.org", "+7 916 123 45 67")
    contact = HASHER.identify(details)
    mentions = [HASHER.hash_mention(text) for text in ("ann@example.org", "8 (916) 123-45-67", "007 916 1234567")]

    assert {contact.district_hash, *(hashes[0] for hashes in mentions)} <= {value for _kind, value in keys}
    assert digest(keys, contact.full_name_hash, HASHER.hash_listed_phones(["+79161234567"]).digits) == "4f2f86aa89"


def test_labelled_mentions_have_the_keys_of_plain_ones() -> None:
    labelled = list_mentions(["Ann Adler <ann@example.org>", "Mobile: 8 (916) 123-45-67", "+44 113 496 0002 (home)"])
    plain = ["ann@example.org", "8 (916) 123-45-67", "+44 113 496 0002"]

    assert list(map(HASHER.hash_mention, labelled)) == list(map(HASHER.hash_mention, plain))
