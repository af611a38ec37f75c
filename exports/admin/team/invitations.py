"""Pages for inviting a colleague, copying the invitation link and revoking the invitation."""

from typing import Any

from django.contrib import messages
from django.core.mail import send_mail
from django.db.models import Prefetch, QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone

from exports.access import TenantScope
from exports.actions import team
from exports.admin.base import navigation
from exports.admin.base.access import current_user, public_url, tenant_scope
from exports.admin.base.mail_failures import report_mail_failure
from exports.admin.base.reauthentication import has_reauthenticated, require_reauthentication
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage, Page, RecordType
from exports.admin.team.forms import InvitationForm
from exports.models import Invitation, Tenant


def find_invitations(scope: TenantScope) -> QuerySet[Invitation]:
    """Return the unexpired invitations to join any tenant in `scope`.

    An invitation may also cover other tenants. Its `visible_tenants` attribute lists only the tenants
    in `scope`.
    """
    pending = scope.narrow(Invitation.objects.filter(expires_at__gt=timezone.now()), "tenants").distinct()
    tenants = Prefetch("tenants", scope.narrow(Tenant.objects.all(), "id"), to_attr="visible_tenants")
    return pending.select_related("invited_by").prefetch_related("roles", tenants).order_by("email")


def _make_link(request: HttpRequest, token: str) -> str:
    return public_url(request, reverse("accept_invitation", args=[token]))


class InviteView(FormPage[Any]):
    parent = navigation.TEAM
    permission = "add_membership"
    stale_guard = StaleGuard.NONE
    requires_reauthentication = True
    form_class = InvitationForm
    title = "Invite a colleague"
    submit_label = "Create invitation"

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"user": current_user(self.request)}

    def act(self, form: InvitationForm) -> HttpResponse:
        invitation = team.invite(current_user(self.request), form.cleaned_data["email"], form.access)
        if form.cleaned_data.get("send_email"):
            self._send(invitation)
        return redirect("admin:team_invitation", invitation.id)

    def _send(self, invitation: Invitation) -> None:
        token = team.make_invitation_token(invitation, is_emailed=True)
        context = {"invitation": invitation, "link": _make_link(self.request, token)}
        body = render_to_string("account/email/invitation.txt", context)
        try:
            send_mail("You are invited to Contact exports", body, None, [invitation.email])
        except OSError as error:
            # The inviter must not learn the emailed link, because it confirms the address.
            reason = report_mail_failure(self.request, "invitation_not_sent", error, secrets=[token])
            messages.warning(self.request, f"The email could not be sent, so copy the link below. {reason}")
        else:
            messages.success(self.request, f"Sent the invitation to {invitation.email}.")


class InvitationView(Page[Invitation]):
    """The page of a pending invitation.

    A user can revoke the invitation if they administer at least one of its tenants. Only the inviter can see the
    invitation link.
    """

    parent = RecordType(lambda request: find_invitations(tenant_scope(request)), "tenants", navigation.TEAM)
    permission = "add_membership"
    stale_guard = StaleGuard.NONE
    template_name = "admin/team/invitation.html"
    title = "Invitation for {record.email}"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        # The link is a credential, which a stolen session must not reveal.
        if "link" in self.request.GET:
            require_reauthentication(self.request)
        link = ""
        if self.record.invited_by == self.request.user and has_reauthenticated(self.request):
            link = _make_link(self.request, team.make_invitation_token(self.record, is_emailed=False))

        obstacle = team.find_invitation_obstacle(self.record)
        return super().get_context_data(invitation=self.record, link=link, obstacle=obstacle, **kwargs)

    def post(self, request: HttpRequest, **kwargs: Any) -> HttpResponse:  # noqa: ARG002 - the framework's signature
        team.revoke_invitation(current_user(request), self.record)
        messages.success(request, f"Revoked the invitation for {self.record.email}.")
        return redirect("admin:team")
