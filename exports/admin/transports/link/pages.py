"""The public page on which a partner collects a file. It uses no session, and so gives no access to the console."""

import re
from datetime import timedelta
from typing import Any, Final
from uuid import UUID

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseBase, HttpResponseRedirect
from django.template.loader import render_to_string
from django.utils.decorators import method_decorator
from django.views import View
from django.views.decorators.cache import never_cache
from django.views.decorators.csrf import csrf_exempt

from exports.actor_names import ActorKind
from exports.admin.transports.file_response import respond_with_file
from exports.contracts.contract import Contract
from exports.contracts.versions import read_contract
from exports.models import AuditEntry, Link, StoredFile
from exports.models.base import ClockTimestamp
from exports.models.downloads import DOWNLOAD_PERIOD
from exports.models.links import CODE_MINUTES
from exports.support.credentials import SecretError
from exports.support.mail_errors import log_mail_failure
from exports.transports.link import codes, mails
from exports.transports.link.visits import Stage, find_stage
from exports.transports.stored.downloading import DownloadRefusedError, start_download
from exports.transports.stored.storage import FileUnreadableError

COOKIE: Final = "collection"
VISIT_LIFETIME: Final = DOWNLOAD_PERIOD + timedelta(hours=1)
"""How long a code's cookie counts: through the build, and the file's hour."""
REFRESH_SECONDS: Final = 2

_ENDINGS: Final = {
    Stage.DELAYED: "The file is not ready yet. We will write to you when you can collect it. You can close this page.",
    Stage.PAUSED: "The file cannot be collected at the moment. Try again later, or ask {sender}.",
    Stage.CANCELLED: "{sender} has cancelled this file. There is nothing to collect.",
    Stage.EXPIRED: "This link has expired. If you need the file, ask {sender} for a new link.",
    Stage.UNAVAILABLE: "This file is not available. If you need it, ask {sender} for a new link.",
}
_INVALID: Final = "This link is not valid. Check that you have copied all of it, or ask its sender for a new one."


# Only someone who knows the secret in the URL can forge a request, and they need no victim for that.
@method_decorator([csrf_exempt, never_cache], name="dispatch")
class CollectionView(View):
    """Opening the page changes nothing, because mail scanners open links."""

    link: Link
    contract: Contract

    def dispatch(self, request: HttpRequest, *args: Any, key: UUID, **kwargs: Any) -> HttpResponseBase:
        link = Link.objects.select_related("job__tenant", "job__destination").filter(key=key).first()
        contract = read_contract(link.job.destination.active_contract_id) if link else None
        response: HttpResponseBase
        if link and contract and link.address in contract.connection.collectors.addresses:
            self.link, self.contract = link, contract
            response = super().dispatch(request, *args, **kwargs)
        else:
            response = _render({"title": "Collect a file", "ending": _INVALID}, status=404)
        response["Referrer-Policy"] = "no-referrer"
        return response

    def get(self, _request: HttpRequest) -> HttpResponse:
        return self._render_stage()

    def post(self, request: HttpRequest) -> HttpResponseBase:
        match self._find_stage(), request.POST.get("do"):
            case Stage.NEEDS_CODE, "send":
                return self._send_code()
            case Stage.NEEDS_CODE, "confirm":
                return self._confirm(re.sub(r"[\s-]", "", request.POST.get("code", "")))
            case Stage.READY, "download":
                return self._download()
        return HttpResponseRedirect(self.link.path)

    def _find_stage(self) -> Stage:
        code_id = self.request.get_signed_cookie(COOKIE, None, salt=str(self.link.key))
        used = self.link.codes.filter(used_at__gt=ClockTimestamp() - VISIT_LIFETIME)
        has_entered_code = code_id is not None and used.filter(id=code_id).exists()
        return find_stage(self.link, self.contract, has_entered_code=has_entered_code)

    def _send_code(self) -> HttpResponse:
        code = codes.issue_code(self.link)
        if code is None:
            return self._render_stage("Too many codes have been sent. Try again in an hour.", status=429)
        try:
            mails.send_code(self.link, code)
        except OSError as error:
            log_mail_failure("code_mail_failed", error, [code])
            return self._render_stage("We could not send the code. Try again in a few minutes.", status=503)
        return HttpResponseRedirect(self.link.path)

    def _confirm(self, entered: str) -> HttpResponse:
        code = codes.redeem_code(self.link, entered)
        if code is None:
            can_retry = codes.find_open_code(self.link).exists()
            advice = "Enter the one from our latest email." if can_retry else "Ask for a new one."
            return self._render_stage(f"That code is wrong or no longer valid. {advice}", status=400)
        response = HttpResponseRedirect(self.link.path)
        response.set_signed_cookie(
            COOKIE,
            str(code.id),
            salt=str(self.link.key),
            max_age=VISIT_LIFETIME,
            path=self.link.path,
            secure=settings.SESSION_COOKIE_SECURE,
            httponly=True,
            samesite="Lax",
        )
        return response

    def _download(self) -> HttpResponseBase:
        job = self.link.job
        actor = ActorKind.COLLECTOR.add_prefix(self.link.address)
        try:
            chunks = start_download(job, collector=actor)
        except DownloadRefusedError, FileUnreadableError, SecretError:
            return self._render_stage("The download did not start.", status=409)
        AuditEntry.objects.record(actor, "Downloaded the file of an export", job)
        return respond_with_file(job, chunks)

    def _render_stage(self, error: str = "", status: int = 200) -> HttpResponse:
        link, job = self.link, self.link.job
        stage = self._find_stage()
        # A colleague may have come first, and then the file's hour has begun.
        has_file = stage in {Stage.READY, Stage.NEEDS_CODE}
        context: dict[str, Any] = {
            "title": mails.name_export(job),
            "sender": job.tenant.name,
            "job": job,
            "address": link.address,
            "error": error,
            "minutes": CODE_MINUTES,
            "ending": _ENDINGS.get(stage, "").format(sender=job.tenant.name),
            "is_preparing": stage is Stage.PREPARING,
            "is_ready": stage is Stage.READY,
            "file": StoredFile.objects.only("expires_at").filter(job=job).first() if has_file else None,
            "has_code": codes.find_open_code(link).exists(),
            "deadline": mails.format_deadline(link, self.contract.time_zone),
        }
        response = _render(context, status)
        if stage is Stage.PREPARING:
            response["Refresh"] = REFRESH_SECONDS
        return response


def _render(context: dict[str, Any], status: int) -> HttpResponse:
    # Without the request, whose context processors would read the console's session.
    return HttpResponse(render_to_string("link/collect.html", context), status=status)
