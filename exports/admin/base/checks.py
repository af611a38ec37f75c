"""The start-up check that every console URL leads to a page with declared access rules and guards."""

import inspect
from collections.abc import Collection, Iterable, Iterator
from typing import Any

from django.apps import apps
from django.contrib.admin import AdminSite
from django.core.exceptions import ImproperlyConfigured
from django.urls import URLPattern, URLResolver
from django.views.generic import RedirectView

from exports.admin.base.lists import ConsoleAdmin
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage, Page, RecordType


def check_urls(patterns: Iterable[URLPattern | URLResolver]) -> None:
    """Raise ImproperlyConfigured unless each URL belongs to a complete `Page`, a `ConsoleAdmin` or the site itself."""
    permissions = set(_list_permissions())
    for pattern in flatten_urls(patterns):
        view_class: Any = getattr(pattern.callback, "view_class", object)
        if issubclass(view_class, Page):
            problem = _find_problem(view_class, pattern.pattern.regex.groupindex, permissions)
        elif view_class is RedirectView or _is_admin_method(pattern):
            continue
        else:
            problem = "be a Page"
        if problem:
            raise ImproperlyConfigured(f"The view of the console URL “{pattern.pattern}” must {problem}.")


def flatten_urls(patterns: Iterable[URLPattern | URLResolver]) -> Iterator[URLPattern]:
    for pattern in patterns:
        if isinstance(pattern, URLResolver):
            yield from flatten_urls(pattern.url_patterns)
        else:
            yield pattern


def _is_admin_method(pattern: URLPattern) -> bool:
    """Return whether the view, under its decorators, is a method of the site or of a `ConsoleAdmin`."""
    view = inspect.unwrap(pattern.callback, stop=inspect.ismethod)
    return inspect.ismethod(view) and isinstance(view.__self__, AdminSite | ConsoleAdmin)


def _find_problem(page: type[Page[Any]], parameters: Collection[str], permissions: set[str]) -> str:
    """Return what is wrong with a page as the end of "The view must …", or an empty string."""
    if not (hasattr(page, "parent") and hasattr(page, "permission")):
        return "declare `parent` and `permission`"
    if unknown := set(page.list_permissions()) - permissions:
        return f"not require the unknown permission {min(unknown)}"

    is_about_a_record = isinstance(page.parent, RecordType)
    if parameters and not is_about_a_record:
        return "have a RecordType as its parent, whose tenant path is checked"
    if is_about_a_record and "pk" not in parameters:
        return "get its record's ID as `pk`"

    accepts_forms = hasattr(page, "post") and "post" in page.http_method_names
    return _find_guard_problem(page) if accepts_forms else ""


def _find_guard_problem(page: type[Page[Any]]) -> str:
    if not hasattr(page, "stale_guard"):
        return "declare `stale_guard`"
    # Otherwise, a page that edits a record could take the answer of the page that adds one.
    if page.stale_guard is StaleGuard.NONE and "stale_guard" not in vars(page):
        return "not inherit `StaleGuard.NONE`"

    reads_state = issubclass(page, FormPage) and page.read_state is not FormPage.read_state
    if page.stale_guard is StaleGuard.STATE and not reads_state:
        return "be a FormPage that implements `read_state()`"
    return ""


def _list_permissions() -> Iterator[str]:
    """Yield every permission as pages spell it. They come from the models, because the database may not exist yet."""
    for model in apps.get_models():
        options = model._meta  # noqa: SLF001 - documented by Django
        prefix = "" if options.app_label == "exports" else f"{options.app_label}."
        for action in options.default_permissions:
            yield f"{prefix}{action}_{options.model_name}"
        for codename, _label in options.permissions:
            yield prefix + codename
