"""Measures who is sent and who is left out when single requests fit their contacts only doubtfully.

The town's contacts get email addresses, phone numbers and text fields. Nobody decides any match. Who was left out is
read from the file that a partner would get.
"""

from random import Random

from exports.choices import ListKind
from exports.import_settings import ImportSettings, UnknownColumns
from exports.models import ImportTarget, RequestKind
from exports.privacy.subjects import Subject
from tests.bench.parts.matching import TOWN_RESIDENTS, export_ids, import_rows, record, record_letter
from tests.bench.populations import simulate_town
from tests.bench.results import Figure
from tests.support.factories import ListFactory, TenantFactory
from tests.support.lists import not_on

GROUP_SIZE = 100
GROUPS = (
    *("letter", "letter", "moved", "never a contact", "never a contact"),
    *("former email", "no street", "wrong country", "number as text", "email as text"),
)
"""What a tenth of the requests each are. People who have moved, or were never contacts, match nobody."""
UNMATCHED = {"moved", "never a contact"}
REGISTER_SIZE = 200_000
AREA_CODES = (203, 207, 475, 860, 959)
"""A number with the code 207 has the digits of one in London."""
IN_LONDON = 1_000


def run(_bench):
    rng = Random(0)  # noqa: S311 - reproducible test data
    town = simulate_town(TOWN_RESIDENTS + 2 * GROUP_SIZE, GROUP_SIZE * len(GROUPS))
    keys = list(town.letters)
    groups = {key: GROUPS[index // GROUP_SIZE] for index, key in enumerate(keys)}
    numbers = make_numbers(rng, len(town.contacts) + REGISTER_SIZE)
    phones = dict(zip(town.contacts, numbers, strict=False))
    tenant, contacts = _fill_tenant(rng, town, groups, phones)

    for name, chosen in (("unmatched", UNMATCHED), ("other", set(GROUPS) - UNMATCHED)):
        before = export_ids(tenant, [])
        writers = [key for key in keys if groups[key] in chosen]
        for key in writers:
            _object(tenant, key, groups[key], town.letters[key], phones[key])
        sent = export_ids(tenant, [])
        strangers = len(before - sent - groups.keys())
        detail = f"for {len(writers):,} requests"
        yield Figure(f"{name} requests: strangers left out", strangers, "", detail=detail)

    for group in dict.fromkeys(GROUPS):
        objectors = {key for key in contacts if groups.get(key) == group}
        if objectors:
            yield Figure(f"{group}: objectors sent", len(objectors & sent), "", detail=f"of {len(objectors):,}")
    yield from _measure_lists(rng, town, phones, numbers[-REGISTER_SIZE:])


def make_numbers(rng, count):
    """Return different North American numbers, as pairs of an area code and seven digits."""
    local = range(2_000_000, 10_000_000)
    picks = rng.sample(range(len(local) * len(AREA_CODES)), count)
    return [(AREA_CODES[pick % len(AREA_CODES)], local[pick // len(AREA_CODES)]) for pick in picks]


def write_national(phone):
    area, local = phone
    return f"({area}) {local // 10_000}-{local % 10_000:04}"


def write_e164(phone):
    return "+1{}{}".format(*phone)


def _fill_tenant(rng, town, groups, phones):
    """Import the town with the right default country, and its doubtful contacts with their flaws."""
    rows = {}
    for key, row in town.contacts.items():
        group = groups.get(key)
        # Text fields also hold what is no number, and other people's details.
        other = rng.choice(list(groups)) if rng.random() < 0.001 else None
        notes = rng.choice((f"{rng.randrange(10**10):010}", f"0{rng.randint(1, 9)}.12.2019", "06457-7792", "Donor"))
        cells = {"email": f"p{key}@example.org", "phone": write_national(phones[key]), "notes": notes}
        if other:
            cells["notes"] = rng.choice((f"p{other}@example.org", write_national(phones[other])))
        match group:
            case "no street":
                cells |= {"street": "", "house_number": "", "address_line_2": ""}
            case "number as text":
                cells |= {"phone": "", "notes": write_national(phones[key])}
            case "email as text":
                cells |= {"email": "", "notes": f"p{key}@example.org"}
        if group != "never a contact":
            rows[key] = {"external_id": key, **row, **cells}

    tenant = TenantFactory.create()
    for country, is_wrong in (("US", False), ("GB", True)):
        chosen = [row for key, row in rows.items() if (groups.get(key) == "wrong country") == is_wrong]
        import_rows(tenant, chosen, settings=make_settings(country))
    changed = [
        {"external_id": key, "email": f"new{key}@example.org"} for key in rows if groups.get(key) == "former email"
    ]
    if changed:
        import_rows(tenant, changed)
    return tenant, rows


def make_settings(country):
    return ImportSettings(unknown_columns=UnknownColumns.ADD, default_country=country)


def _object(tenant, key, group, letter, phone):
    match group:
        case "moved":
            new_address = {
                "street": f"{key} Far Road",
                "house_number": "",
                "address_line_2": "",
                "postal_code": "94110",
            }
            record_letter(tenant, RequestKind.OBJECTION, letter | new_address)
        case "former email" | "email as text":
            record(tenant, RequestKind.OBJECTION, Subject(email=f"p{key}@example.org"))
        case "wrong country" | "number as text":
            record(tenant, RequestKind.OBJECTION, Subject(phone=write_e164(phone)))
        case _:
            record_letter(tenant, RequestKind.OBJECTION, letter)


def _measure_lists(rng, town, phones, register):
    """Exclude a register of strangers' numbers and some residents', from a town that also has contacts in London."""
    listed = rng.sample(list(town.contacts), 3 * GROUP_SIZE)
    groups = {key: ("letter", "wrong country", "number as text")[index % 3] for index, key in enumerate(listed)}
    tenant, _rows = _fill_tenant(rng, town, groups, phones)
    london = [{"external_id": f"uk{n}", "phone": f"020 7{rng.randint(2_000_000, 9_999_999)}"} for n in range(IN_LONDON)]
    import_rows(tenant, london, settings=make_settings("GB"))
    target = ListFactory.create(tenant=tenant, kind=ListKind.PHONE)
    entries = [{"phone": write_e164(phone)} for phone in (*register, *map(phones.get, listed))]
    import_rows(tenant, entries, target=ImportTarget.LIST, target_list=target)

    everyone = export_ids(tenant, [])
    sent = export_ids(tenant, [not_on(target.name, target.kind)])
    yield Figure("phone register: listed people sent", len(sent.intersection(listed)), "", detail=f"of {len(listed)}")
    strangers = everyone - sent - set(listed)
    abroad = {key for key in strangers if key.startswith("uk")}
    yield Figure(
        "phone register: others left out at home", len(strangers - abroad), "", detail=f"of {len(town.contacts):,}"
    )
    yield Figure(
        "phone register: others left out abroad", len(abroad), "", detail=f"of {IN_LONDON:,} without a country"
    )
