"""The Team page, and the pages that manage one user."""

from functools import cached_property
from typing import Any

from allauth.account.decorators import reauthentication_required
from allauth.mfa.models import Authenticator
from allauth.socialaccount.models import SocialAccount
from django import forms
from django.contrib import messages
from django.contrib.auth.models import User
from django.db.models import Exists, OuterRef, Prefetch, QuerySet
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse
from django.utils.decorators import method_decorator

from exports.access import TenantScope
from exports.actions import team
from exports.admin.access import current_user, has_many_tenants, selected_scope, tenant_scope
from exports.admin.lists import paginate
from exports.admin.team.forms import EmailForm, MemberForm
from exports.admin.team.invitations import find_invitations
from exports.admin.team.passwords import make_reset_link
from exports.admin.views import Breadcrumbs, ConsoleFormView, ConsoleView, render_page
from exports.models import Membership, UnconfirmedAccount
from exports.queries.keyset import Keyset


def find_members(scope: TenantScope) -> QuerySet[User]:
    """Return the users who belong to a tenant in `scope`.

    Their memberships are prefetched, but only for those tenants.
    """
    memberships = scope.narrow(Membership.objects.select_related("tenant").order_by("tenant__name"))
    factors = Authenticator.objects.filter(user=OuterRef("id")).exclude(type=Authenticator.Type.RECOVERY_CODES)
    users = scope.narrow(User.objects.select_related("unconfirmed"), "memberships__tenant_id").distinct()
    return users.prefetch_related("groups", Prefetch("memberships", memberships)).annotate(
        has_second_factor=Exists(factors), has_sso=Exists(SocialAccount.objects.filter(user=OuterRef("id")))
    )


class TeamView(ConsoleView):
    permission_required = "exports.view_membership"
    template_name = "admin/team/list.html"
    title = "Team"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        scope = selected_scope(self.request)
        page = paginate(self.request, find_members(scope), Keyset(("username",), descending=False))
        return super().get_context_data(page=page, invitations=find_invitations(scope), **kwargs)


@method_decorator(reauthentication_required, name="post")
class BaseMemberView(ConsoleFormView):
    """The base class for form pages about one team member.

    It returns 404 unless the member belongs to a tenant that the current user may access.
    """

    form_class: type[forms.Form] = forms.Form

    @cached_property
    def member(self) -> User:
        return get_object_or_404(find_members(tenant_scope(self.request)), id=self.kwargs["user_id"])

    def get_breadcrumbs(self) -> Breadcrumbs:
        return [("Team", reverse("admin:team")), (self.member.username, self.get_cancel_url())]

    def get_cancel_url(self) -> str:
        return reverse("admin:team_member", args=[self.member.id])


class MemberView(BaseMemberView):
    permission_required = "exports.view_membership"
    template_name = "admin/team/member.html"
    form_class = MemberForm

    def get_title(self) -> str:
        return self.member.username

    def get_breadcrumbs(self) -> Breadcrumbs:
        return super().get_breadcrumbs()[:1]

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"user": current_user(self.request), "member": self.member}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        may_manage = team.may_manage(current_user(self.request), self.member)
        return super().get_context_data(member=self.member, may_manage=may_manage, **kwargs)

    def form_valid(self, form: MemberForm) -> HttpResponse:
        is_active = form.cleaned_data["is_active"]
        try:
            team.change_access(current_user(self.request), self.member, form.access, is_active=is_active)
        except team.UnconfirmedAccountError as error:
            form.add_error(None, str(error))
            return self.form_invalid(form)
        messages.success(self.request, f"Saved the access of {self.member}.")
        return redirect("admin:team")


class RemoveMemberView(BaseMemberView):
    """Removes a team member from the current user's tenants.

    Members with any role can be removed, but only an owner can remove another owner.
    """

    permission_required = "exports.delete_membership"
    title = "Remove from the team"
    submit_label = "Remove user"
    is_dangerous = True

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        names = ", ".join(membership.tenant.name for membership in self.member.memberships.all())
        team_name = names if has_many_tenants(self.request) else "the team"
        effect = f"{self.member} is removed from {team_name}. An owner can undo this."
        return super().get_context_data(effects=[effect], **kwargs)

    def form_valid(self, form: forms.Form) -> HttpResponse:  # noqa: ARG002 - the framework's signature
        tenants = [membership.tenant for membership in self.member.memberships.all()]
        team.remove_from_tenants(current_user(self.request), self.member, tenants)
        messages.success(self.request, f"Removed {self.member}.")
        return redirect("admin:team")


class ChangeEmailView(BaseMemberView):
    permission_required = team.RECOVER_ACCOUNTS
    form_class = EmailForm
    title = "Change email address"
    extra_context = {"effects": ["First verify that the owner of the address controls this account."]}

    def get_initial(self) -> dict[str, Any]:
        unconfirmed = UnconfirmedAccount.objects.filter(user=self.member).first()
        return {"email": unconfirmed.invited_email} if unconfirmed else {}

    def form_valid(self, form: EmailForm) -> HttpResponse:
        team.set_email(current_user(self.request), self.member, form.cleaned_data["email"])
        return redirect(self.get_cancel_url())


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


class RecoverAccountView(BaseMemberView):
    """The page for resetting a team member's credentials. No mail server is needed."""

    permission_required = team.RECOVER_ACCOUNTS
    form_class = RecoveryForm
    title = submit_label = "Recover account"
    is_dangerous = True

    def form_valid(self, form: RecoveryForm) -> HttpResponse:
        credentials = form.cleaned_data["credentials"]
        owner = current_user(self.request)
        member = team.recover_account(owner, self.member, credentials, session_key=self.request.session.session_key)
        if team.Credential.PASSWORD not in credentials:
            messages.success(self.request, f"Reset the credentials of {self.member}.")
            return redirect(self.get_cancel_url())
        return render_page(
            self.request,
            "admin/exports/shown_once.html",
            "Password reset link",
            self.get_breadcrumbs(),
            secret=make_reset_link(self.request, member),
            notes=[f"Send this link to {self.member} privately. It works once, within one hour."],
            back=self.get_cancel_url(),
        )
