"""The Team page, and the pages that manage one user."""

from typing import Any

from allauth.mfa.models import Authenticator
from django import forms
from django.contrib import messages
from django.contrib.auth.models import User
from django.db.models import Exists, OuterRef, Prefetch, QuerySet, Subquery
from django.http import HttpResponse
from django.shortcuts import redirect

from exports.access import TenantScope
from exports.actions import team
from exports.admin.base import navigation
from exports.admin.base.access import current_user, has_many_tenants, selected_scope, tenant_scope
from exports.admin.base.lists import paginate
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage, Page, RecordType
from exports.admin.team.forms import EmailForm, MemberForm
from exports.admin.team.invitations import find_invitations
from exports.admin.team.passwords import make_reset_link
from exports.models import Membership, SignOnIssuer, UnconfirmedAccount
from exports.queries.keyset import Keyset


def find_members(scope: TenantScope) -> QuerySet[User]:
    """Return the users who belong to a tenant in `scope`.

    Their memberships are prefetched, but only for those tenants.
    """
    memberships = scope.narrow(Membership.objects.select_related("tenant").order_by("tenant__name"))
    factors = Authenticator.objects.filter(user=OuterRef("id")).exclude(type=Authenticator.Type.RECOVERY_CODES)
    issuers = SignOnIssuer.objects.filter(link__user=OuterRef("id"))
    users = scope.narrow(User.objects.select_related("unconfirmed"), "memberships__tenant_id").distinct()
    return users.prefetch_related("groups", Prefetch("memberships", memberships)).annotate(
        has_second_factor=Exists(factors), sso_issuer=Subquery(issuers.values("url")[:1])
    )


MEMBER = RecordType(
    lambda request: find_members(tenant_scope(request)), "memberships__tenant_id", navigation.TEAM, "team_member"
)


class TeamView(Page[Any]):
    parent = navigation.TEAM
    permission = "view_membership"
    template_name = "admin/team/list.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        scope = selected_scope(self.request)
        page = paginate(self.request, find_members(scope), Keyset(("username",), descending=False))
        invitations = [
            (invitation, team.find_invitation_obstacle(invitation)) for invitation in find_invitations(scope)
        ]
        return super().get_context_data(page=page, invitations=invitations, **kwargs)


class MemberPage(FormPage[User]):
    parent = MEMBER
    requires_reauthentication = True


class MemberView(MemberPage):
    permission = "view_membership"
    stale_guard = StaleGuard.STATE
    template_name = "admin/team/member.html"
    form_class = MemberForm
    refusals = (team.UnconfirmedAccountError,)
    success_message = "Saved the access of {record}."

    def read_state(self) -> object:
        member = self.record
        roles = sorted(group.name for group in member.groups.all())
        tenant_ids = sorted(membership.tenant_id for membership in member.memberships.all())
        return member.is_active, member.is_superuser, roles, tenant_ids

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"user": current_user(self.request), "member": self.record}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        may_manage = team.may_manage(current_user(self.request), self.record)
        return super().get_context_data(member=self.record, may_manage=may_manage, **kwargs)

    def act(self, form: MemberForm) -> None:
        is_active = form.cleaned_data["is_active"]
        team.change_access(current_user(self.request), self.record, form.access, is_active=is_active)


class RemoveMemberView(MemberPage):
    """Removes a team member from the current user's tenants.

    Members with any role can be removed, but only an owner can remove another owner.
    """

    permission = "delete_membership"
    stale_guard = StaleGuard.NONE
    title = "Remove from the team"
    submit_label = "Remove user"
    is_dangerous = True

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        team_name = "the team"
        if has_many_tenants(self.request):
            memberships = self.record.memberships.all()
            team_name = ", ".join(membership.tenant.name for membership in memberships)
        effect = f"{self.record} is removed from {team_name}. An owner can undo this."
        return super().get_context_data(effects=[effect], **kwargs)

    def act(self, _form: forms.Form) -> HttpResponse:
        tenants = [membership.tenant for membership in self.record.memberships.all()]
        team.remove_from_tenants(current_user(self.request), self.record, tenants)
        messages.success(self.request, f"Removed {self.record}.")
        return redirect("admin:team")


class ChangeEmailView(MemberPage):
    permission = team.RECOVER_ACCOUNTS
    stale_guard = StaleGuard.STATE
    form_class = EmailForm
    title = "Change email address"
    effects = ("First verify that the owner of the address controls this account.",)

    def read_state(self) -> object:
        return self.record.email

    def get_initial(self) -> dict[str, Any]:
        unconfirmed = UnconfirmedAccount.objects.filter(user=self.record).first()
        if unconfirmed is None:
            return {}
        return {"email": unconfirmed.invited_email}

    def act(self, form: EmailForm) -> None:
        team.set_email(current_user(self.request), self.record, form.cleaned_data["email"])


class RecoveryForm(forms.Form):
    credentials = forms.MultipleChoiceField(
        label="What should be reset?",
        help_text="Verify the user's identity first. They are signed out on all devices.",
        widget=forms.CheckboxSelectMultiple,
        choices=[
            (team.Credential.PASSWORD, "Password: disable it and create a reset link"),
            (
                team.Credential.TWO_FACTOR,
                "Two-factor authentication: remove all devices and recovery codes",
            ),
            (team.Credential.SINGLE_SIGN_ON, "Single sign-on: unlink the company account"),
        ],
    )


class RecoverAccountView(MemberPage):
    """The page for resetting a team member's credentials. No mail server is needed."""

    permission = team.RECOVER_ACCOUNTS
    stale_guard = StaleGuard.NONE  # An intruder must not prevent it by changing a credential.
    form_class = RecoveryForm
    title = submit_label = "Recover account"
    success_message = "Reset the credentials of {record}."
    is_dangerous = True

    def act(self, form: RecoveryForm) -> HttpResponse | None:
        credentials = form.cleaned_data["credentials"]
        owner = current_user(self.request)
        member = team.recover_account(owner, self.record, credentials, session_key=self.request.session.session_key)
        if team.Credential.PASSWORD not in credentials:
            return None
        note = f"Send this link to {member} privately. It works once, within one hour."
        return self.render_secret("Password reset link", make_reset_link(self.request, member), note)
