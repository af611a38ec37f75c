"""Writes international domain names in ASCII."""

import idna


def encode_domain(domain: str) -> str:
    """Return a domain by IDNA 2008, or raise UnicodeError. One that is ASCII already is not checked.

    Python and Django follow IDNA 2003, which turns straße.de into strasse.de. That may be someone else's domain.
    """
    if domain.isascii():
        return domain
    return idna.encode(domain, uts46=True).decode()
