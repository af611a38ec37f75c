"""The two pages that create a user: the first-run setup page and the page for accepting an invitation.

Both pages can be opened only through a signed link.
"""

import time
from typing import Any

from django import forms
from django.contrib.auth.forms import UserCreationForm
from django.contrib.auth.models import User
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import render
from django.utils.decorators import method_decorator
from django.utils.text import slugify
from django.views.decorators.cache import never_cache
from django.views.decorators.debug import sensitive_post_parameters
from django.views.generic import FormView

from exports.actions import team
from exports.admin.team.authentication import SIGNED_UP_AT
from exports.admin.team.tenants import make_self_approval_field
from exports.compat.allauth import perform_login
from exports.models import Tenant


class AccountForm(UserCreationForm):  # type: ignore[type-arg] # generic to the type checker only
    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["username"].help_text = "Identifies you in the audit log. It cannot be changed."
        self.fields["username"].widget.attrs.pop("autofocus")
        self.fields["password1"].help_text = "At least 12 characters."
        self.fields["password2"].help_text = ""


class SetupForm(AccountForm):
    organization = forms.CharField(
        label="Organization",
        max_length=200,
        help_text="The company or brand whose contacts you export.",
    )
    email = forms.EmailField(label="Email address", max_length=254)
    allows_self_approval = make_self_approval_field()

    class Meta:
        model = User
        fields = ("organization", "username", "email")

    def build_tenant(self) -> Tenant:
        name = self.cleaned_data["organization"]
        slug = slugify(name)[: Tenant.MAX_SLUG_LENGTH]
        if not slug:  # The name has no Latin letters or digits.
            slug = "main"
        return Tenant(name=name, slug=slug, allows_self_approval=self.cleaned_data["allows_self_approval"])


@method_decorator([never_cache, sensitive_post_parameters()], name="dispatch")
class SignupView(FormView):  # type: ignore[type-arg] # generic to the type checker only
    template_name = "account/create_account.html"

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        """Return the same 404 page for every kind of invalid link."""
        try:
            return super().dispatch(request, *args, **kwargs)
        except team.InvalidLinkError:
            return render(request, "account/invalid_link.html", {"is_set_up": User.objects.exists()}, status=404)

    def form_invalid(self, form: AccountForm) -> HttpResponse:
        return self.render_to_response(self.get_context_data(form=form), status=400)

    def form_valid(self, form: Any) -> HttpResponse:
        response: HttpResponse = perform_login(self.request, form.instance)
        self.request.session[SIGNED_UP_AT] = int(time.time())
        return response


class SetupView(SignupView):
    form_class = SetupForm

    def get_form_kwargs(self) -> dict[str, Any]:
        team.check_setup_token(self.kwargs["token"])
        return super().get_form_kwargs()

    def form_valid(self, form: SetupForm) -> HttpResponse:
        team.complete_setup(self.kwargs["token"], form.save(commit=False), form.build_tenant())
        return super().form_valid(form)


class AcceptInvitationView(SignupView):
    form_class = AccountForm

    def get_form_kwargs(self) -> dict[str, Any]:
        invitation = team.read_invitation_token(self.kwargs["token"]).invitation
        self.extra_context = {"invitation": invitation}
        username, _, _domain = invitation.email.partition("@")
        return super().get_form_kwargs() | {"initial": {"username": username}}

    def form_valid(self, form: AccountForm) -> HttpResponse:
        team.accept_invitation(self.kwargs["token"], form.save(commit=False))
        return super().form_valid(form)
