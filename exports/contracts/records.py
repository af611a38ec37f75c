"""Templates for the header and trailer records of a file, such as `TRL|{yyyy}{mm}{dd}|{rows:9}`."""

import re
from datetime import date
from typing import Final

_PLACEHOLDER: Final = re.compile(r"\{(?:(?P<part>yyyy|yy|mm|dd|name|tab)|rows(?::(?P<width>[0-9]{1,2}))?)\}")


def check_record(template: str) -> str:
    """Validate the template for a file's header or trailer, and return the template unchanged.

    Raise ValueError if the template has an unknown placeholder.
    """
    plain_text = _PLACEHOLDER.sub("", template)
    if "{" in plain_text or "}" in plain_text:
        raise ValueError("Use only {yyyy}, {yy}, {mm}, {dd}, {name}, {tab}, {rows}, or {rows:9} for nine digits.")
    return template


def render_record(template: str, name: str, day: date, rows: int) -> str:
    parts = {"yyyy": f"{day:%Y}", "yy": f"{day:%y}", "mm": f"{day:%m}", "dd": f"{day:%d}", "name": name, "tab": "\t"}

    def substitute(match: re.Match[str]) -> str:
        if match["part"]:
            return parts[match["part"]]
        if match["width"]:
            return str(rows).zfill(int(match["width"]))
        return str(rows)

    return _PLACEHOLDER.sub(substitute, template)
