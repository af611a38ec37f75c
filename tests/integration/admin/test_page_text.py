"""Rules for the text of every console page."""

import re
from collections import Counter
from collections.abc import Callable, Iterable
from html import unescape

import pytest

from tests.support.console.crawler import list_pages, resolve_url
from tests.support.console.page_data import PageData
from tests.support.console.pages import signed_in
from tests.support.constants import ALIASES
from tests.support.factories import UserFactory

MAX_BUTTONS = 3
MIN_SENTENCE_WORDS = 3
EXEMPT = {
    "tenant": {"tenant_new"},
    # The organization's own pages, and the receipt, which outsiders read.
    "tenant's name": {"all of tenant", "tenant change", "tenant edit", "receipt: Completed"},
    # These offer the formats and markers of files.
    "date format": {"destination contract_selection", "import_mapping"},
    "brackets": {"import_mapping"},
}


def remove(html: str, *tags: str) -> str:
    return re.sub(rf"<({'|'.join(tags)})\b.*?</\1>", " ", html, flags=re.DOTALL)


def read(html: str) -> str:
    """Return the text that a user reads, with one line per block. Stored records and code are omitted."""
    blocks = re.sub(r"</(p|li|t[dh]|h\d|d[td]|div|label|option)>", "¶", remove(html, "script", "svg", "pre", "code"))
    return " ".join(unescape(re.sub(r"<[^>]+>", " ", blocks)).split()).replace("¶", "\n")


def search(pattern: str) -> Callable[[str], list[str]]:
    return lambda html: re.findall(rf".{{0,40}}(?:{pattern}).{{0,40}}", read(html))


def find_repeated_sentences(html: str) -> list[str]:
    """Rows of tables and repeated form rows may say the same, so they are omitted."""
    text = read(remove(re.sub(r'<div class="visually-hidden".*?</div>', "", html), "table", "select", "details"))
    sentences = Counter(each.strip().lower() for each in re.findall(r"[^.\n]+(?=\.(?:\s|$))", text))
    return [each for each, count in sentences.items() if count > 1 and len(each.split()) >= MIN_SENTENCE_WORDS]


def find_excess_buttons(html: str) -> list[str]:
    """Count the visible buttons, except for tabs, filters and those that act on the rows of a table."""
    main = remove(html.partition("<main")[2].partition('class="card bulk-actions"')[0], "table", "noscript")
    main = re.sub(r"</summary>.*?</details>", "", main, flags=re.DOTALL)
    main = re.sub(r'<(nav class="tabs"|form [^>]*role="search").*?</(nav|form)>', "", main, flags=re.DOTALL)
    buttons = re.findall(
        r'<(?:button(?![^>]*(?:class="link| hidden))|(?:a|summary) [^>]*class="button)[^>]*>([^<]*)', main
    )
    return buttons if len(buttons) > MAX_BUTTONS else []


RULES: dict[str, Callable[[str], Iterable[str]]] = {
    "date format": search(r"\b\d{4}-\d\d-\d\d\b|\b[A-Z][a-z]{2,8}\.? \d\d?, \d{4}|\d{4}, \d\d:\d\d|\b[ap]\.m\."),
    "spelling": search(r"\b[cC]ancel(?:ed|ing)\b"),
    "tenant": search(r"\b[tT]enants?\b(?!-)"),
    "tenant's name": search(PageData.TENANT_NAME),
    "brackets": search(r"\[[^\]]*\]"),
    "repeated sentence": find_repeated_sentences,
    "buttons": find_excess_buttons,
}


@pytest.mark.django_db(transaction=True, databases=ALIASES)
def test_every_page_follows_the_rules_for_text() -> None:
    data = PageData()
    data.grow(1, adds_tenants=False)
    web_client = signed_in(UserFactory.create(is_superuser=True, tenants=[data.tenant]))
    pages = [page for page in list_pages(data.tenant) if not page.name.startswith("list ")]

    responses = {page.name: web_client.get(resolve_url(web_client, page)) for page in pages}

    violations = [
        f"{name}: {rule}: {found}"
        for name, response in responses.items()
        for rule, check in RULES.items()
        if "html" in response["Content-Type"] and name not in EXEMPT.get(rule, ())
        for found in check(response.content.decode())
    ]
    assert not violations, "\n".join(violations)


@pytest.mark.parametrize(
    ("rule", "html"),
    [
        ("date format", "<p>Since 2027-01-31</p>"),
        ("date format", "<p>Jan. 31, 2027</p>"),
        ("spelling", "<p>It was canceled.</p>"),
        ("tenant", "<th>Tenant</th>"),
        ("brackets", "<p>Delivered. call; confirmed [No proof.]</p>"),
        ("repeated sentence", "<p>Cancelled. Nothing was sent.</p><p>It had not started. Nothing was sent.</p>"),
        ("buttons", "<main>" + '<a class="button" href="#">A</a><button>B</button>' * 2),
    ],
)
def test_rule_detects_a_violation(rule: str, html: str) -> None:
    assert RULES[rule](html)
