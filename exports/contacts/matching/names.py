"""Reads a person's name, whichever columns it is spread over.

The results are a stored format; see the package's docstring.
"""

import re
import unicodedata
from functools import cache, lru_cache
from itertools import dropwhile, pairwise
from typing import Final, NamedTuple

from nicknames import NickNamer

from exports.contacts.matching.text import LETTER, get_stem, index_spellings, load_words, standardize

STEM_LENGTH: Final = 3
MAX_OTHER_STEMS: Final = 20

_WORDS: Final = load_words("names")
_TITLES_OR_NAMES: Final = frozenset(_WORDS["titles_or_names"])
_TITLES: Final = _TITLES_OR_NAMES.union(_WORDS["titles"], _WORDS["placeholders"])
_CONJUNCTIONS: Final = frozenset(_WORDS["conjunctions"])
_BEFORE_NAMES: Final = _CONJUNCTIONS | _TITLES
_TITLE_ENDINGS: Final = _TITLES | frozenset(_WORDS["title_endings"])
_PARTICLES: Final = frozenset(_WORDS["particles"])
_GENERATIONS: Final = index_spellings(_WORDS["generations"])
_SUFFIXES: Final = frozenset(_WORDS["endings"]) | _GENERATIONS.keys()

_WORD: Final = re.compile(rf"[0-9{LETTER}]+")
_JOINED_INITIALS: Final = re.compile(r"[b-df-hj-np-tv-xz]{2,3}")  # without a vowel, as in "JP Smith"
_DOTTED_DEGREE: Final = re.compile(r"\w [^ ]+,? (m\.d|ph\.d|d\.d\.s|r\.n)\.?\s*$", re.IGNORECASE)
"""A degree after two names. After one, as in "Smith, M.D.", the letters are initials."""
_HONORIFIC: Final = re.compile(r"(?<=\S)\s*(様|さま|さん|殿|先生|女士|小姐|님|씨)$")
_FAMILY_FIRST: Final = re.compile(r"[\u3040-\u30ff\u3400-\u9fff\uac00-\ud7af]+")  # Chinese, Japanese and Korean
_VIETNAMESE: Final = re.compile(
    r"[\u1ea0-\u1ef9ơưĩũ]"  # letters that no other language has
    r"|\b(?:lê|lý|lâm|hà|võ|bùi|ngô|hoàng|đinh|đào|đoàn|phan|cao|nguyen|tran|pham)\b"  # family names without them
)

_Stems = tuple[tuple[str, str], ...]


class Name(NamedTuple):
    """A standardized name. Each part is empty if it is unknown.

    Attributes:
        whole: Equal for two spellings only if their difference cannot change the meaning.
        family: The family name, which the members of a household share.
        given_stem: The start of the first given name, or its initial.
        family_stem: The start of the family name, without particles such as "van".
        other_stems: Further pairs of stems by which the person may be known: with a middle name, with the name that
            a nickname stands for, or with another word of an undivided name as the family name.
        weak_stems: Pairs that count only if they are the other person's main ones. For example, two siblings both
            have the pair of "García López", but only "Sr. García López" has nothing better.
        formal_stems: The stems of the names that the first given name can be short for.
        initials: The number of single letters. It tells Paul A. Webb from Paula Webb, whose `whole` is the same.
            A missing given name counts as one, so 0 means that the name is spelled out.
    """

    whole: str = ""
    family: str = ""
    given_stem: str = ""
    family_stem: str = ""
    other_stems: _Stems = ()
    weak_stems: _Stems = ()
    formal_stems: frozenset[str] = frozenset()
    initials: int = 0


class _GivenName(NamedTuple):
    """What the given names add to a `Name`. `text` is the start of `Name.whole`."""

    text: str
    initials: int
    other_stems: tuple[str, ...]
    stem: str = ""
    weak_stems: tuple[str, ...] = ()
    formal_stems: frozenset[str] = frozenset()


class _FamilyName(NamedTuple):
    """What the family name adds to a `Name`.

    Attributes:
        generation: A suffix such as "jr".
        as_whole_name: The stems if the words are really a whole name, as they are in "Ann Adler, Director".
    """

    text: str
    generation: str
    stem: str
    as_whole_name: _Stems
    initials: int


def read_name(full_name: str = "", given_name: str = "", family_name: str = "") -> Name:
    """Return the parts of a name such as `Dr Ann Adler`, `Adler, Ann`, or `Ann` and `Adler`.

    Beside only one of the two parts, `full_name` is the whole name or else the other part, as in "Vorname, Name".
    """
    name = _read_columns(full_name, given_name, family_name)
    if "-" in full_name or "-" in given_name:  # Hans-Peter may write as Peter.
        divided = _read_columns(full_name.replace("-", " "), given_name.replace("-", " "), family_name)
        name = name._replace(weak_stems=name.weak_stems + divided.other_stems)
    text = f"{full_name} {given_name} {family_name}"
    if not text.isascii() and (tones := _list_tones(text)):
        name = name._replace(whole=name.whole + tones)
    return name


def _list_tones(text: str) -> str:
    """Return the accents of a Vietnamese name. They are no decoration: Thúy and Thùy may be sisters."""
    text = unicodedata.normalize("NFC", text).lower()
    if not _VIETNAMESE.search(text):
        return ""
    words = "".join(set(_WORD.findall(text)))
    return "".join(sorted(filter(unicodedata.combining, unicodedata.normalize("NFD", words))))


def _read_columns(full_name: str, given_name: str, family_name: str) -> Name:
    given, family = _split(given_name), _split(family_name)
    if given and family:
        return _assemble_name(given, family)

    full = _split(full_name)
    if not full:  # The only filled column may hold the whole name.
        return _read_full_name(given_name if given else family_name)
    if set(given + family) <= set(full):
        return _read_full_name(full_name)
    # The column of the full name holds only the missing part.
    if given:
        return _assemble_name(given, full)
    return _assemble_name(full, family)


def _read_full_name(text: str) -> Name:
    text = _DOTTED_DEGREE.sub(lambda match: match[0].replace(".", ""), text)
    before, _, after = text.partition(",")
    family, given = _split(before), _split(after)
    if family and not _SUFFIXES.issuperset(given):  # "Adler, Ann", but not "Ann Adler, Jr"
        given, suffixes = _cut_suffixes(given)
        titles, family = _cut_titles(family, keep=1)
        return _assemble_name(titles + given, family + suffixes)

    words, suffixes = _cut_suffixes(family + given)
    if not words:
        return Name()
    if _FAMILY_FIRST.fullmatch(words[0]):
        return _assemble_name(words[1:], words[:1])

    # The family name is the last word, with the particles before it.
    start = len(words) - 1
    while start and words[start - 1] in _PARTICLES:
        start -= 1
    name = _assemble_name(words[:start], words[start:] + suffixes)
    _titles, untitled = _cut_titles(words, keep=1)
    return name._replace(other_stems=name.other_stems + _list_other_readings(untitled))


def _list_other_readings(words: tuple[str, ...]) -> _Stems:
    """Return the stems if the family name is not last, as in "M García López" and "Petrov Sergei Ivanovich"."""
    stems = [get_stem(word, STEM_LENGTH) for word in words if word not in _PARTICLES and word not in _CONJUNCTIONS]
    match stems:
        case [first, second, *_, last_but_one, _]:  # The first word may be a title, such as "Doña" or "D.".
            readings = [(first, last_but_one), (second, last_but_one), (second, first)]
        case [first, second, _]:
            readings = [(first, second), (second, first)]
        case [first, second] if len(second) == 1:
            readings = [(second, first)]
        case _:
            readings = []
    return tuple((given, family) for given, family in readings if len(family) > 1)


def _assemble_name(given_words: tuple[str, ...], family_words: tuple[str, ...]) -> Name:
    while len(given_words) > 1 and given_words[-1] in _PARTICLES:  # as in "Vries, Els de"
        family_words = given_words[-1:] + family_words
        given_words = given_words[:-1]
    given = _read_given_name(given_words)
    family = _read_family_name(family_words)

    if not family.text.isascii() and _FAMILY_FIRST.fullmatch(family.text):
        # Such a name is often written without a space, so the stems must not depend on where it is divided.
        whole = family.text + given.text
        name = Name(whole, family.text, given_stem=whole, family_stem=whole)
        if not given.text:
            return name
        swapped = given.text + family.text
        return name._replace(weak_stems=((swapped, swapped), (family.text, family.text)))

    other_stems: _Stems = ()
    for stem in given.other_stems:
        other_stems += ((stem, family.stem),)
    weak_stems = family.as_whole_name
    for stem in given.weak_stems:
        weak_stems += ((stem, family.stem),)
    whole = given.text + family.text + family.generation
    initials = given.initials + family.initials
    return Name(whole, family.text, given.stem, family.stem, other_stems, weak_stems, given.formal_stems, initials)


@lru_cache(maxsize=8_192)
def _read_given_name(words: tuple[str, ...]) -> _GivenName:
    titles, given = _cut_titles(words, keep=0)
    doubtful_titles = [title for title in titles if title in _TITLES_OR_NAMES]
    other_stems = {get_stem(title, STEM_LENGTH) for title in doubtful_titles}
    is_couple = any(word in _CONJUNCTIONS and following in _TITLES for word, following in pairwise(words))
    if is_couple or not given:  # "Mr and Mrs John Adler" is either of them.
        return _GivenName("".join(words), max(_count_initials(given), 1), tuple(sorted(other_stems)))

    stem = get_stem(given[0], STEM_LENGTH)
    names = [word for word in given if len(word) > 1 and word not in _BEFORE_NAMES]
    formal_names = []
    for name in names:
        formal_names += _list_formal_names(name)

    # Unlike a middle initial, that in "J & A Adler" or "Executors of Mrs A Adler" starts a person's name.
    initials = [word for before, word in pairwise(given) if len(word) == 1 and before in _BEFORE_NAMES]
    if _JOINED_INITIALS.fullmatch(given[0]):
        initials.append(given[0][0])

    other_stems |= {get_stem(word, STEM_LENGTH) for word in names + formal_names + initials} - {stem}
    weak_stems = {formal[0] for formal in formal_names} - {stem[0]}  # Bob may sign as "R".
    # With only an initial, the title is all that tells Mr A Adler from Mrs A Adler.
    kept_titles = titles if len(given[0]) == 1 else doubtful_titles
    return _GivenName(
        text="".join([*kept_titles, *given]),
        stem=stem,
        other_stems=tuple(sorted(other_stems)[:MAX_OTHER_STEMS]),
        weak_stems=tuple(sorted(weak_stems)),
        formal_stems=frozenset(get_stem(formal, STEM_LENGTH) for formal in _list_formal_names(given[0])),
        initials=_count_initials(given),
    )


@lru_cache(maxsize=8_192)
def _read_family_name(words: tuple[str, ...]) -> _FamilyName:
    words, suffixes = _cut_suffixes(words)
    distinctive = tuple(dropwhile(_PARTICLES.__contains__, words)) or words
    stems = [get_stem(word, STEM_LENGTH) for word in distinctive]
    return _FamilyName(
        text="".join(words),
        generation="".join(_GENERATIONS.get(suffix, "") for suffix in suffixes),
        stem=get_stem("".join(distinctive), STEM_LENGTH),
        as_whole_name=((stems[0], stems[-1]),) if len(stems) > 1 else (),
        initials=_count_initials(words),
    )


def _count_initials(words: tuple[str, ...]) -> int:
    return len([word for word in words if len(word) == 1])


@lru_cache(maxsize=8_192)
def _split(text: str) -> tuple[str, ...]:
    text = _HONORIFIC.sub("", standardize(text).strip())
    return tuple(_WORD.findall(text.replace("-", "").replace("&", " and ").replace("+", " and ")))


def _cut_titles(words: tuple[str, ...], keep: int) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the titles at the start of `words`, as in "Mr and Mrs", and the rest, which has at least `keep` words."""
    count = 0
    while count < len(words) - keep and _is_in_title(words, count):
        count += 1
    return words[:count], words[count:]


def _is_in_title(words: tuple[str, ...], index: int) -> bool:
    """Return whether the word at `index` is part of a title, given that all words before it are."""
    word = words[index]
    if index == 0:
        return word in _TITLES
    precedes_title = index + 1 < len(words) and words[index + 1] in _TITLES
    return word in _TITLE_ENDINGS or (word in _CONJUNCTIONS and precedes_title)


def _cut_suffixes(words: tuple[str, ...]) -> tuple[tuple[str, ...], tuple[str, ...]]:
    end = len(words)
    while end > 1 and words[end - 1] in _SUFFIXES:
        end -= 1
    return words[:end], words[end:]


def _list_formal_names(name: str) -> list[str]:
    """Return the names that `name` can be short for.

    The data set has some pairs in both directions. Robert and William would then both stand for Bill.
    """
    if name in _WORDS["not_nicknames"]:
        return []
    find = _get_nicknames().canonicals_of
    return [formal for formal in find(name) if len(formal) >= len(name) or name not in find(formal)]


@cache
def _get_nicknames() -> NickNamer:
    return NickNamer()
