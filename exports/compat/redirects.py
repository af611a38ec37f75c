"""Exposes Django's undocumented check of redirect targets.

Browsers interpret malformed URLs in many ways, so a check of our own would risk an open redirect. Django is pinned to
one feature release.

Contract test: tests/integration/admin/test_navigation.py.
"""

from django.utils.http import url_has_allowed_host_and_scheme


def is_local_url(url: str) -> bool:
    """Return whether a URL is relative, so that a redirect to it stays on this site."""
    return url_has_allowed_host_and_scheme(url, allowed_hosts=None)
