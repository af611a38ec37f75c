"""The form for adding or editing a notification."""

from typing import Any, Final

from django import forms
from django.conf import settings
from django.contrib.auth.models import User
from django.http import HttpRequest

from exports.admin.base.access import current_user, tenant_scope
from exports.admin.base.forms import conditional, hide_only_tenant
from exports.admin.selections import PartnerField
from exports.conf import get_settings
from exports.feed_kinds import PROBLEM_KINDS, FeedKind
from exports.models import Channel, Destination, Interval, Subscription, Tenant
from exports.support.http_client import INVALID_URL, find_addresses
from exports.support.network import AddressError

MANAGE_WEBHOOKS: Final = "exports.change_client"
"""The permission to manage webhooks and chat channels. A user's own email notifications do not require it."""


def list_channels(user: User) -> list[Channel]:
    """Return the channels that a user can add."""
    channels = [Channel.MAIL] if settings.HAS_MAIL_SERVER else []
    if user.has_perm(MANAGE_WEBHOOKS):
        channels += [channel for channel in Channel if channel is not Channel.MAIL]
    return channels


class SubscriptionForm(forms.ModelForm):  # type: ignore[type-arg] # generic to the type checker only
    kinds = forms.MultipleChoiceField(
        label="Notify about",
        choices=[(kind.value, kind.label) for kind in FeedKind],
        initial=PROBLEM_KINDS,
        widget=forms.CheckboxSelectMultiple,
    )
    url = conditional(
        forms.URLField(
            label="URL",
            assume_scheme="https",
            error_messages={"invalid": INVALID_URL.replace("%", "%%")},  # Django formats it with the value.
            help_text="The endpoint of the webhook, Slack or Teams.",
        )
    )
    interval_seconds = forms.TypedChoiceField(
        label="Frequency",
        choices=Interval.choices,
        coerce=int,
        initial=Interval.HOUR,
        help_text=(
            "More of the same waits for a digest. Another kind of problem is sent at once, up to three more times "
            "an hour. Webhooks are never delayed."
        ),
    )

    class Meta:
        model = Subscription
        fields = ("tenant", "destination", "channel", "url", "interval_seconds", "kinds", "is_active")

    def __init__(self, *args: Any, request: HttpRequest, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.user = current_user(request)
        scope = tenant_scope(request)
        exists = self.instance.pk is not None

        self.fields["tenant"] = forms.ModelChoiceField(
            scope.narrow(Tenant.objects.all(), "id"), label="Organization", empty_label=None, disabled=exists
        )
        hide_only_tenant(self.fields["tenant"])
        self.fields["destination"] = PartnerField(
            queryset=scope.narrow(Destination.objects.select_related("tenant")),
            label="Partner",
            empty_label="All partners",
            required=False,
        )

        channels = [Channel(self.instance.channel)] if exists else list_channels(self.user)
        choices = [(channel.value, channel.label) for channel in channels]
        self.fields["channel"] = forms.ChoiceField(label="Channel", choices=choices, disabled=exists)
        if channels == [Channel.MAIL]:
            del self.fields["url"]
        elif Channel.MAIL in channels:
            self.fields["url"].help_text += " Leave empty for email."

    def clean(self) -> None:
        """Check that the partner belongs to the tenant, and that messages can be sent to the recipient."""
        super().clean()
        if self.errors:
            return
        values = self.cleaned_data
        if values["destination"] and values["destination"].tenant != values["tenant"]:
            self.add_error("destination", "This partner belongs to another organization.")
        if values["channel"] == Channel.MAIL:
            self._clean_email_recipient()
            return
        try:
            find_addresses(values["url"], get_settings().partner_networks)
        except AddressError as error:
            self.add_error("url", str(error))

    def _clean_email_recipient(self) -> None:
        self.instance.user = self.user
        if self.cleaned_data.get("url"):
            self.add_error("url", "Email goes to your own address. Remove the URL or choose another channel.")
        if not self.user.email:
            self.add_error(None, "Your account has no email address. An owner can add one on the Team page.")
