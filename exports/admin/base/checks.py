"""The start-up check that every console URL leads to a page with declared access rules."""

import inspect
from collections.abc import Collection, Iterable, Iterator
from typing import Any

from django.apps import apps
from django.contrib.admin import AdminSite
from django.core.exceptions import ImproperlyConfigured
from django.urls import URLPattern, URLResolver
from django.views.generic import RedirectView

from exports.admin.base.lists import ConsoleAdmin
from exports.admin.base.views import Page, RecordType


def check_urls(patterns: Iterable[URLPattern | URLResolver]) -> None:
    """Raise ImproperlyConfigured unless each URL belongs to a complete `Page`, a `ConsoleAdmin` or the site itself."""
    permissions = set(_list_permissions())
    for pattern in flatten_urls(patterns):
        view_class: Any = getattr(pattern.callback, "view_class", object)
        owner = getattr(inspect.unwrap(pattern.callback, stop=inspect.ismethod), "__self__", None)
        if issubclass(view_class, Page):
            problem = _find_problem(view_class, pattern.pattern.regex.groupindex, permissions)
        else:
            problem = "" if view_class is RedirectView or isinstance(owner, AdminSite | ConsoleAdmin) else "be a Page"
        if problem:
            raise ImproperlyConfigured(f"The view of the console URL “{pattern.pattern}” must {problem}.")


def flatten_urls(patterns: Iterable[URLPattern | URLResolver]) -> Iterator[URLPattern]:
    for each in patterns:
        yield from flatten_urls(each.url_patterns) if isinstance(each, URLResolver) else [each]


def _find_problem(page: type[Page[Any]], parameters: Collection[str], permissions: set[str]) -> str:
    if not (hasattr(page, "parent") and hasattr(page, "permission")):
        return "declare `parent` and `permission`"
    if unknown := set(page.list_permissions()) - permissions:
        return f"not require the unknown permission {min(unknown)}"
    if not isinstance(page.parent, RecordType):
        return "have a RecordType as its parent, whose tenant path is checked" if parameters else ""
    return "" if "pk" in parameters else "get its record's ID as `pk`"


def _list_permissions() -> Iterator[str]:
    for model in apps.get_models():
        options = model._meta  # noqa: SLF001 - documented by Django
        prefix = "" if options.app_label == "exports" else f"{options.app_label}."
        yield from (f"{prefix}{action}_{options.model_name}" for action in options.default_permissions)
        yield from (prefix + codename for codename, _label in options.permissions)
