"""Generate mutants of an SQL statement. Each mutant omits one condition, lock or INSERT."""

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import pairwise

_TOKEN = re.compile(r"'(?:[^']|'')*'|%\(\w+\)s|\w+|[()]|\S")
_COMMENT = re.compile(r"^ *--.*\n", re.MULTILINE)
_BEGINS = {"WHERE", "ON", "AND", "OR", "WHEN"}
_ENDS = {
    "AND",
    "OR",
    "THEN",
    "RETURNING",
    "ORDER",
    "LIMIT",
    "GROUP",
    "UNION",
    "FOR",
    "FROM",
    "JOIN",
    "LEFT",
    "WHERE",
    "ON",
}
_LOCK = re.compile(r"\s+FOR (?:NO KEY UPDATE|UPDATE|SHARE)(?: OF \w+)?(?: SKIP LOCKED)?")
_CONFLICT = re.compile(r"ON CONFLICT.*?\bDO\b", re.DOTALL)
_RECORD = re.compile(r",\n(\w+) AS \(\n    INSERT INTO (\w+) ")
_LAST_RECORD = re.compile(r"INSERT INTO (\w+) \([^)]*\)\nSELECT .*\sFROM (\w+)\s+RETURNING \w+$", re.DOTALL)


@dataclass(frozen=True, slots=True)
class Mutant:
    """A copy of an SQL statement that is missing one condition, lock or INSERT.

    Mutants are used to verify that the tests detect such defects.
    """

    statement: str
    without: str
    text: str

    def __str__(self) -> str:
        return f"{self.statement} without {self.without}"


@dataclass(frozen=True, slots=True)
class _Token:
    text: str
    start: int
    end: int
    depth: int


def make_mutants(statement: str, text: str) -> list[Mutant]:
    """Return the mutants of an SQL statement. Each mutant is a copy of the statement with one safeguard removed.

    A mutant is named after the removed safeguard. If several mutants would have the same name, they are numbered.
    """
    text = _COMMENT.sub("", text)
    found = []
    occurrences = Counter[str]()
    for without, mutated in (*_without_conditions(text), *_without_locks(text), *_without_records(text)):
        name = " ".join(without.split())
        occurrences[name] += 1
        found.append(Mutant(statement, name if occurrences[name] == 1 else f"{name} ({occurrences[name]})", mutated))
    return found


def _without_conditions(text: str) -> Iterator[tuple[str, str]]:
    """Yield (removed text, mutated SQL) pairs.

    Each mutated statement omits one condition: an operand of AND or OR, or a branch of CASE.
    """
    tokens = _read_tokens(text)
    for index, (before, token) in enumerate(pairwise(tokens), 1):
        opens_group = token.text == "(" and before.text in {"WHERE", "AND", "OR"} and tokens[index + 1].text != "SELECT"
        if token.text not in _BEGINS and not opens_group:
            continue
        depth = token.depth + opens_group
        part, end = _read_condition(tokens[index + 1 :], depth)
        is_single = opens_group and end not in {"AND", "OR"}
        names_an_index = any(target.start() < token.end < target.end() for target in _CONFLICT.finditer(text))
        if not part or is_single or names_an_index or part[0].text == "true":
            continue
        is_alternative = "OR" in {token.text, end} and "AND" not in {token.text, end}
        grants = token.text == "WHEN" and text[part[-1].end :].lstrip().startswith(
            ("THEN 'Authorized'", "THEN 'Recorded'")
        )
        constant = "FALSE" if is_alternative or (token.text == "WHEN" and not grants) else "TRUE"
        start = part[0].start
        stop = part[-1].end
        yield text[start:stop], text[:start] + constant + text[stop:]


def _read_tokens(text: str) -> list[_Token]:
    depth = 0
    found = []
    for match in _TOKEN.finditer(text):
        depth -= match[0] == ")"
        found.append(_Token(match[0], match.start(), match.end(), depth))
        depth += match[0] == "("
    return found


def _read_condition(tokens: list[_Token], depth: int) -> tuple[list[_Token], str]:
    """Return the tokens of the next SQL condition, and the token that ends the condition."""
    for index, token in enumerate(tokens):
        is_distinct_from = token.text == "FROM" and index > 0 and tokens[index - 1].text == "DISTINCT"
        ends = token.depth < depth or (token.depth == depth and token.text in {*_ENDS, ","})
        if ends and not is_distinct_from:
            return tokens[:index], token.text
    return tokens, ""


def _without_locks(text: str) -> Iterator[tuple[str, str]]:
    for lock in _LOCK.finditer(text):
        yield lock[0], text[: lock.start()] + text[lock.end() :]
        if "SKIP LOCKED" in lock[0]:
            yield "SKIP LOCKED", text[: lock.start()] + lock[0].removesuffix(" SKIP LOCKED") + text[lock.end() :]
    if "pg_advisory_xact_lock" in text:
        yield "its lock", text.replace("pg_advisory_xact_lock", "")


def _without_records(text: str) -> Iterator[tuple[str, str]]:
    """Yield variants of an SQL statement as (description, SQL) pairs. Each variant lacks one INSERT.

    The missing INSERT would have added an event, an outbox message or a history record.
    """
    for record in _RECORD.finditer(text):
        if len(re.findall(rf"\b{record[1]}\b", text)) == 1:  # nothing reads from it
            end = next(token.end for token in _read_tokens(text) if token.start > record.end() and token.depth == 0)
            yield f"its row in {record[2]}", text[: record.start()] + text[end:]
    if last := _LAST_RECORD.search(text):
        yield f"its row in {last[1]}", f"{text[: last.start()]}SELECT 'nothing recorded' FROM {last[2]}"
