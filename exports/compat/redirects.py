"""Wraps the undocumented Django function that validates redirect URLs.

Browsers interpret malformed URLs in many ways, so writing our own validation would risk an open
redirect vulnerability. The project pins Django to one feature release, which limits the risk that the
function changes.

The function is tested in tests/integration/admin/test_navigation.py.
"""

from django.utils.http import url_has_allowed_host_and_scheme


def is_local_url(url: str) -> bool:
    """Return whether a URL is relative, so that a redirect to it stays on this site."""
    return url_has_allowed_host_and_scheme(url, allowed_hosts=None)
