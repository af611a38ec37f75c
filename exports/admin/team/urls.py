"""The URLs of the Team section."""

from typing import Final

from django.urls import path

from exports.admin.team import invitations, members, passwords, signup
from exports.admin.team.tenants import AddTenantView, EditTenantView

# These pages need no sign-in. Everything after "link/" is a credential.
public_urls = [
    path("password/reset/", passwords.RequestResetView.as_view(), name="account_reset_password"),
    path("link/reset/<uidb64>/<token>/", passwords.SetPasswordView.as_view(), name="password_reset_confirm"),
    path("link/setup/<token>/", signup.SetupView.as_view(), name="setup"),
    path("link/invitation/<token>/", signup.AcceptInvitationView.as_view(), name="accept_invitation"),
]

TEAM_ROUTES: Final = (
    ("team/", members.TeamView, "team"),
    ("team/<int:pk>/", members.MemberView, "team_member"),
    ("team/<int:pk>/remove/", members.RemoveMemberView, "team_remove"),
    ("team/<int:pk>/email/", members.ChangeEmailView, "team_email"),
    ("team/<int:pk>/recover/", members.RecoverAccountView, "team_recover"),
    ("team/invite/", invitations.InviteView, "team_invite"),
    ("team/invitations/<uuid:pk>/", invitations.InvitationView, "team_invitation"),
    ("exports/tenant/new/", AddTenantView, "tenant_new"),
    ("exports/tenant/<uuid:pk>/edit/", EditTenantView, "tenant_edit"),
)
