"""Marks the phone numbers whose country is only a guess. Their digits may be a stranger's in another country."""

from functools import cache

import phonenumbers

from exports.contacts.phones import keep_digits, strip_country


def fits_country(text: str, number: str) -> bool:
    """Return whether `text` has an E.164 number as its country writes it, or with its country code.

    A British default makes a London number of Maine's `(207) 946-0958`, but a Londoner would have begun with a zero.
    """
    national = strip_country(number)
    if not _has_trunk_zero(number.removesuffix(national)):
        return True
    digits = keep_digits(text)
    if f"0{national}" in digits or number[1:] in digits:
        return True
    # Only now, because this is slow. Brazil, for one, has a trunk zero but does not write it.
    usual = phonenumbers.format_number(phonenumbers.parse(number), phonenumbers.PhoneNumberFormat.NATIONAL)
    return keep_digits(usual) in digits


@cache
def _has_trunk_zero(calling_code: str) -> bool:
    country = phonenumbers.region_code_for_country_code(int(calling_code))
    return phonenumbers.ndd_prefix_for_region(country, strip_non_digits=True) == "0"


def mark_guess(phone_hash: int) -> int:
    """Return the hash that says that a number's country is a guess. It is neither that hash nor its counterpart."""
    return phone_hash ^ 2
