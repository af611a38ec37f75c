"""The URLs of the Team section."""

from collections.abc import Callable

from django.urls import URLPattern, path

from exports.admin.team import invitations, members, passwords, signup
from exports.admin.team.tenants import TenantFormView
from exports.admin.views import View

# These pages need no sign-in. The logs omit everything after "link/", because it is a credential.
public_urls = [
    path("password/reset/", passwords.RequestResetView.as_view(), name="account_reset_password"),
    path("link/reset/<uidb64>/<token>/", passwords.SetPasswordView.as_view(), name="password_reset_confirm"),
    path("link/setup/<token>/", signup.SetupView.as_view(), name="setup"),
    path("link/invitation/<token>/", signup.AcceptInvitationView.as_view(), name="accept_invitation"),
]


def team_urls(admin_view: Callable[[View], View]) -> list[URLPattern]:
    routes = (
        ("team/", members.TeamView.as_view(), "team"),
        ("team/<int:user_id>/", members.MemberView.as_view(), "team_member"),
        ("team/<int:user_id>/remove/", members.RemoveMemberView.as_view(), "team_remove"),
        ("team/<int:user_id>/email/", members.ChangeEmailView.as_view(), "team_email"),
        ("team/<int:user_id>/recover/", members.RecoverAccountView.as_view(), "team_recover"),
        ("team/invite/", invitations.InviteView.as_view(), "team_invite"),
        ("team/invitations/<uuid:invitation_id>/", invitations.InvitationView.as_view(), "team_invitation"),
        ("exports/tenant/new/", TenantFormView.as_view(permission_required="exports.add_tenant"), "tenant_new"),
        (
            "exports/tenant/<uuid:tenant_id>/edit/",
            TenantFormView.as_view(permission_required="exports.change_tenant"),
            "tenant_edit",
        ),
    )
    return [path(route, admin_view(view), name=name) for route, view, name in routes]
