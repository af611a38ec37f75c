"""Wraps the undocumented django-allauth APIs that the console needs.

- allauth's limit on failed sign-ins counts by username alone, so anyone could lock a user out. Only the adapter's
  `pre_authenticate()` can change what the limit counts by.
- `perform_login()` signs a new user in with allauth's session tracking, which Django's `login()` would bypass.
- `rate_limit()` applies `ACCOUNT_RATE_LIMITS` to a view that is not allauth's own.

Contract tests: tests/integration/admin/test_sign_in.py, and test_first_run_setup.py and test_account_recovery.py in
tests/integration/accounts. Upper bound: django-allauth in requirements/base.in.
"""

from copy import copy
from typing import Any

from allauth.account.adapter import DefaultAccountAdapter
from allauth.account.utils import perform_login
from allauth.decorators import rate_limit
from django.http import HttpRequest

__all__ = ["LockoutAdapter", "perform_login", "rate_limit"]


class LockoutAdapter(DefaultAccountAdapter):
    """A base account adapter that lets subclasses choose the rate limit key for failed sign-ins."""

    def get_lockout_key(self, request: HttpRequest, username: str) -> str:
        """Return the rate limit key under which a failed sign-in is counted."""
        raise NotImplementedError

    def on_sign_in_failed(self, request: HttpRequest) -> None:
        """Handle a failed sign-in."""
        raise NotImplementedError

    def pre_authenticate(self, request: HttpRequest, **credentials: Any) -> None:
        """Enforce the rate limit on failed sign-ins, using the rate limit key from `get_lockout_key()`."""
        key = self.get_lockout_key(request, credentials.get("username", ""))
        # The library adds the Host header to the key, and ALLOWED_HOSTS accepts any port and spelling of the host.
        request = copy(request)
        request.get_host = lambda: "console"  # type: ignore[method-assign] # only on this copy
        super().pre_authenticate(request, username=key)

    def authentication_failed(self, request: HttpRequest, **credentials: Any) -> None:  # noqa: ARG002 - the library's signature
        """Call `on_sign_in_failed()`."""
        self.on_sign_in_failed(request)
