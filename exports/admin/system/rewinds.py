"""The page that guides an administrator through the review of a database rewind."""

from collections.abc import Iterator
from functools import cached_property
from typing import Any

from django.contrib import messages
from django.core.exceptions import BadRequest, PermissionDenied
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse

from exports.access import TenantScope
from exports.actions.review_rewind import ReviewError, drop_item, find_blockers, finish_review, send_item
from exports.admin.base.access import audit, has_many_tenants, may, tenant_scope
from exports.admin.base.navigation import MenuEntry
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import AttentionItem, Page
from exports.admin.system.rewind_forms import PAGES, Decision, DecisionsForm, FinishForm
from exports.admin.system.rewind_text import describe_item, describe_lost_period, list_partner_rows
from exports.models import RewindSignal, Tenant
from exports.queries.rewind_review import Review, ReviewItem
from exports.queries.rewinds import find_open_rewind
from exports.states import Status
from exports.support.dates import format_utc

MAX_ITEMS = 100
"""The maximum number of items that the review page for a database rewind shows or saves at once.

Each item is an export or a missed scheduled run that awaits a user's decision.
"""


def may_review(request: HttpRequest) -> bool:
    """Return whether the user may review a database rewind. The review affects every tenant."""
    tenant_ids = Tenant.objects.values_list("id", flat=True)  # The review includes inactive tenants.
    return may(request, "change_hold") and all(map(tenant_scope(request).covers, tenant_ids))


def list_open_rewind(request: HttpRequest, _scope: TenantScope) -> Iterator[AttentionItem]:
    """Yield a "Needs attention" item for an unreviewed database rewind (a restore or failover).

    The item is shown only to users who may review rewinds. Other users still see a warning banner.
    """
    rewind = find_open_rewind()
    if rewind is not None and may_review(request):
        summary = "All exports are frozen until the restore or failover is reviewed."
        yield AttentionItem("red", "Frozen", "Database", summary, rewind.detected_at, "Review", reverse("admin:rewind"))


class RewindReviewView(Page[Any]):
    parent = MenuEntry("Review after a restore or failover", "rewind", "change_hold")
    permission = "change_hold"
    stale_guard = StaleGuard.CUSTOM  # The rewind's ID.
    template_name = "admin/exports/rewind.html"

    def check_access(self) -> None:
        if not may_review(self.request):
            raise PermissionDenied

    @cached_property
    def review(self) -> Review | None:
        rewind = find_open_rewind()
        if rewind is None:
            return None
        return Review(rewind)

    def get_title(self) -> str:
        if self.review and self.review.rewind.is_restore:
            return "Review after the restore"
        return super().get_title()

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Add the pending rewind review, if any, and its forms to the context.

        A submitted form in `kwargs` replaces the corresponding blank form.
        """
        review = self.review
        if review is None:
            return super().get_context_data(**kwargs)
        context = {
            "lost_period": describe_lost_period(review.rewind),
            "partners": list(list_partner_rows(review)),
            "allowed_pages": [page for pages in PAGES.values() for page in pages if may(self.request, page.permission)],
            "unlisted_count": len(review.undecided[MAX_ITEMS:]),
            "review": review,
            "signals": [RewindSignal(signal).label for signal in review.rewind.signals],
            "delivering": [describe_item(item) for item in review.filter_unfinished(Status.DELIVERING)],
            "blockers": list(find_blockers(review)),
            "decisions": DecisionsForm(review.undecided[:MAX_ITEMS]),
            "finish": FinishForm(review, has_many_tenants=has_many_tenants(self.request)),
        }
        return super().get_context_data(**context | kwargs)

    def post(self, request: HttpRequest) -> HttpResponse:
        """Perform the submitted step of a database rewind review: `scan`, `decide` or `finish`.

        If the submitted form is for an earlier rewind, nothing is changed.
        """
        review = self.review
        if review is None or request.POST.get("rewind") != str(review.rewind.pk):
            messages.error(request, "That review has ended or was superseded. Nothing was changed.")
            return redirect("admin:rewind")

        match request.POST.get("step"):
            case "scan":
                return self._scan(review)
            case "decide":
                return self._save_decisions(review)
            case "finish":
                return self._finish_review(review)
            case _:
                raise BadRequest("Unknown step.")

    def _scan(self, review: Review) -> HttpResponse:
        """Have the partners' folders listed again, by marking the finished scans as not started."""
        review.rewind.scans.exclude(finished_at=None).update(started_at=None, finished_at=None)
        return redirect("admin:rewind")

    def _save_decisions(self, review: Review) -> HttpResponse:
        form = DecisionsForm(review.undecided[:MAX_ITEMS], self.request.POST)
        if not form.is_valid():
            return self.render(form=form, decisions=form, status=400)

        saved = 0
        try:
            for item, decision in [*form.get_decisions(), *self._find_late_drops(review)]:
                if decision is Decision.SEND:
                    send_item(review.rewind, item, self.actor)
                else:
                    drop_item(review.rewind, item, self.actor)
                detail = f"{decision.label}: export {item.export_id}, due {format_utc(item.due_at)}"
                audit(self.request, "Reviewed after a restore or failover", item.partner.destination, detail)
                saved += 1
        except ReviewError as error:
            messages.error(self.request, str(error))
        messages.info(self.request, f"Decisions saved: {saved}.")
        return redirect("admin:rewind")

    def _find_late_drops(self, review: Review) -> Iterator[tuple[ReviewItem, Decision]]:
        """Yield each posted "Do not send" for an export that a colleague has chosen to send since the page was opened.

        The form no longer has its field. Nothing has been sent yet, so the cautious answer can still win.
        """
        posted = self.request.POST
        undecided_ids = {item.export_id for item in review.undecided}
        for item in review.unfinished:
            name = str(item.export_id)
            if name in posted and item.export_id not in undecided_ids:
                answer = posted[name] or posted.get("others")
                if answer == Decision.DROP:
                    yield item, Decision.DROP

    def _finish_review(self, review: Review) -> HttpResponse:
        form = FinishForm(review, self.request.POST, has_many_tenants=has_many_tenants(self.request))
        if not form.is_valid():
            # `form` fills the summary of errors, and `finish` takes the place of the blank form.
            return self.render(form=form, finish=form, status=400)

        reason = form.cleaned_data["reason"]
        try:
            finish_review(review.rewind, form.get_next_numbers(), self.actor, reason)
        except ReviewError as error:
            form.add_error(None, str(error))
            return self.render(form=form, finish=form, status=400)

        messages.success(self.request, "The review is finished. Exports resume within seconds.")
        return redirect("admin:index")
