"""Forms that grant access. They offer only the roles and tenants that the current user may grant."""

from typing import Any

from django import forms
from django.conf import settings
from django.contrib.auth.models import Group, User
from django.core.exceptions import ValidationError

from exports.access import ROLE_SUMMARIES, find_tenant_scope
from exports.actions.team import Access, get_grantable_roles
from exports.admin.base.forms import hide_only_tenant
from exports.models import Tenant


class RolesField(forms.ModelMultipleChoiceField):  # type: ignore[type-arg] # generic to the type checker only
    widget = forms.CheckboxSelectMultiple

    def label_from_instance(self, obj: Group) -> str:
        if obj.name not in ROLE_SUMMARIES:  # A custom role.
            return obj.name
        return f"{obj.name}: {ROLE_SUMMARIES[obj.name]}"


class AccessForm(forms.Form):
    def __init__(self, *args: Any, user: User, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        tenants = find_tenant_scope(user).narrow(Tenant.objects.all(), "id")
        self.fields["roles"] = RolesField(get_grantable_roles(user), label="Roles")
        if not user.is_superuser:
            self.fields["roles"].help_text = "You can grant only the roles that you have yourself."

        self.fields["tenants"] = forms.ModelMultipleChoiceField(
            tenants, label="Organizations", widget=forms.CheckboxSelectMultiple
        )
        hide_only_tenant(self.fields["tenants"])
        if user.is_superuser:
            self.fields["is_owner"] = forms.BooleanField(
                label="Owner",
                required=False,
                help_text="Owners have every permission everywhere, and recover accounts.",
            )

    @property
    def access(self) -> Access:
        """The roles, tenants and owner status chosen in the form. Available only if the form is valid."""
        values = self.cleaned_data
        return Access(list(values["roles"]), list(values["tenants"]), values.get("is_owner", False))


class MemberForm(AccessForm):
    def __init__(self, *args: Any, user: User, member: User, **kwargs: Any) -> None:
        super().__init__(*args, user=user, **kwargs)
        access = Access.of_user(member)
        self.initial = {"roles": access.roles, "tenants": access.tenants, "is_owner": access.is_owner}
        # A user who has lost every role or tenant must still be editable, at least to be deactivated.
        self.fields["roles"].required = False
        self.fields["tenants"].required = False

        # The only tenant is hidden in other forms. Here, it must be possible to untick it.
        if self.fields["tenants"].widget.is_hidden:
            tenant = self.fields["tenants"].initial[0]
            self.fields["tenants"].label = "Membership"
            self.fields["tenants"].widget = forms.CheckboxSelectMultiple(choices=[(tenant.pk, "Member of the team")])
        self.fields["is_active"] = forms.BooleanField(
            label="Active",
            required=False,
            initial=member.is_active,
            help_text="Inactive users cannot sign in. Users are never deleted, because the audit log names them.",
        )

        if user == member:  # Users must not lock themselves out.
            self.fields["is_active"].disabled = True
            if "is_owner" in self.fields:
                self.fields["is_owner"].disabled = True


class EmailForm(forms.Form):
    """A form for an email address that no other account uses.

    Addresses must be unique, because password reset and single sign-on look up users by address.
    """

    email = forms.EmailField(label="Email address", max_length=254)

    def clean_email(self) -> str:
        email: str = self.cleaned_data["email"]
        if User.objects.filter(email__iexact=email).exists():
            raise ValidationError("This address already has an account. An owner can edit it on the Team page.")
        return email


class InvitationForm(AccessForm, EmailForm):
    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if settings.HAS_MAIL_SERVER:
            self.fields["send_email"] = forms.BooleanField(
                label="Send the invitation by email",
                required=False,
                initial=True,
                help_text="The next page also shows a link that you can copy.",
            )
