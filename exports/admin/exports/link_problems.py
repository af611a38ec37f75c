"""The "Needs attention" items about files that partners collect with a link."""

from collections.abc import Iterator

from django.http import HttpRequest

from exports.access import TenantScope
from exports.admin.base.access import may
from exports.admin.base.views import AttentionItem
from exports.admin.exports.urls import export_url
from exports.queries.attention import MAX_STUCK
from exports.queries.history import load_history
from exports.queries.uncollected import find_uncollected, find_unmailed
from exports.states import Status


def list_link_problems(request: HttpRequest, scope: TenantScope) -> Iterator[AttentionItem]:
    if not may(request, "view_exportjob"):
        return
    for link in find_unmailed(scope):
        job = link.job
        summary = f"The email to {link.address} was not sent, and is tried again: {link.problem}"
        yield AttentionItem(
            "amber", "Link not sent", job.destination.name, summary, job.created_at, "Open", export_url(job.id)
        )

    for job in find_uncollected(scope)[:MAX_STUCK]:
        if job.status == Status.REJECTED:
            fate = "was rejected, so there was no file"
        elif job.is_gone:
            fate = "had a file that nobody fetched"
        else:
            deed = "objected" if load_history(job).is_objected_to else "opted out"
            fate = f"cannot be downloaded, because someone in its file has {deed} since it was built"
        summary = f"“{job.name}” {fate}." if job.name else f"An export {fate}."
        step = (
            ("Run again", export_url(job.id, "again"))
            if may(request, "add_exportjob")
            else ("Open", export_url(job.id))
        )
        yield AttentionItem(
            "amber",
            "Not collected",
            job.destination.name,
            summary,
            job.lost_at,
            *step,
            subject_url=export_url(job.id),
        )
