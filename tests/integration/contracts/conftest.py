"""The tenant and destination of these tests."""

from tests.support.plugins.web import destination, tenant

__all__ = ["destination", "tenant"]
