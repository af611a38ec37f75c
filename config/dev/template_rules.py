"""Checks the rules for templates that djLint lacks. `make lint` runs it with the template directories as arguments."""

import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Final, NamedTuple

MAX_LINE_LENGTH: Final = 120
TAG: Final = re.compile(r"\{%\s*(?P<name>\w+)(?P<arguments>.*?)%\}")
STRING_COMPARISON: Final = re.compile(r"""[=!]= ["']|["'] [=!]=| in ["']""")


class Problem(NamedTuple):
    line_number: int
    advice: str


def find_problems(source: str) -> Iterator[Problem]:
    # A tag opens a block if the template also has its end tag, so custom tags need no list.
    names = {tag["name"] for tag in TAG.finditer(source)}
    block_names = {name for name in names if f"end{name}" in names}

    for number, line in enumerate(source.splitlines(), start=1):
        if len(line) > MAX_LINE_LENGTH:
            yield Problem(number, f"Wrap this line at {MAX_LINE_LENGTH} columns. It has {len(line)}.")
        for tag in TAG.finditer(line):
            name = tag["name"]
            if name in block_names and line[: tag.start()].strip():
                yield Problem(number, f"Begin a new line with the {name} tag.")
            if name in {"if", "elif"} and STRING_COMPARISON.search(tag["arguments"]):
                yield Problem(number, "Decide this in Python. No type checker sees a comparison with a string here.")


def main(directories: list[str]) -> None:
    """Exit with status 1 and a line for each problem, if there is any."""
    report = []
    for directory in directories:
        paths = sorted(path for path in Path(directory).rglob("*") if path.suffix in {".html", ".txt"})
        if not paths:
            report.append(f"{directory}: There are no templates here. Check the path.")
        for path in paths:
            for problem in find_problems(path.read_text(encoding="utf-8")):
                report.append(f"{path}:{problem.line_number}: {problem.advice}")
    if report:
        sys.exit("\n".join(report))


if __name__ == "__main__":
    main(sys.argv[1:])
