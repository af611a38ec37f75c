"""Recognizes people: their names, addresses and identifiers, and the rules that link contacts to privacy requests.

**The parser is a stored format.** That is `text`, `names`, `addresses`, `details`, `emails`, their word lists, the
`nicknames` and `ftfy` packages, and the keys in `near` and `identifiers`. Lists, deleted contacts and privacy requests
keep only hashes of its results, which nobody can compute again. One new word in a list would silently end their
matches, and export an objector. `tests/unit/contacts/test_pinned_keys.py` therefore pins the keys. To change who
matches, add or remove a kind of key, as CONTRIBUTING.md describes.
"""
