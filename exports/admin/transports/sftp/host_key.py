"""The page for accepting a partner's new SSH host key. A user verifies the key and submits it for approval."""

from functools import cached_property
from typing import Any

from django import forms
from django.http import Http404, HttpResponse, HttpResponseRedirect
from pydantic import ValidationError

from exports.actions.change_contract import propose_contract
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.partners.base import PartnerFormPage, version_url
from exports.choices import TransportKind
from exports.contracts.contract import Contract
from exports.contracts.versions import read_contract
from exports.transports.sftp.client.connection import ConnectError
from exports.transports.sftp.connections import fetch_host_key
from exports.transports.sftp.host_keys import describe_host_key
from exports.transports.sftp.terms import SftpTerms, get_terms

OUTDATED_PAGE = "The host key or the contract has changed since you opened this page. Open it again."


class HostKeyForm(forms.Form):
    host_key = forms.CharField(widget=forms.HiddenInput)
    reason = forms.CharField(
        label="How did you verify the fingerprint?",
        max_length=500,
        help_text="For example, by phone with your contact at the partner. The approver sees your answer.",
    )


class HostKeyView(PartnerFormPage):
    """The page that proposes a new contract version after the partner's host key has changed.

    The new version is a copy of the active contract, except that it has the new host key. No credential is sent to the
    server until the version is approved.
    """

    permission = "add_destinationcontract"
    stale_guard = StaleGuard.CUSTOM  # The key that was shown.
    template_name = "admin/exports/transports/sftp/host_key.html"
    form_class = HostKeyForm
    title = "Review new host key"
    submit_label = "Submit for approval"
    connection_error = ""

    @cached_property
    def contract(self) -> Contract | None:
        if self.destination.kind != TransportKind.SFTP:
            raise Http404
        return read_contract(self.destination.active_contract_id)

    @property
    def terms(self) -> SftpTerms | None:
        return get_terms(self.contract) if self.contract else None

    @cached_property
    def server_key(self) -> str:
        """The server's current host key.

        If the key cannot be fetched, the value is empty and `connection_error` holds the reason.
        """
        if self.terms is None:
            self.connection_error = "The partner has no approved contract."
            return ""
        try:
            return fetch_host_key(self.terms.host, self.terms.port)
        except ConnectError as error:
            self.connection_error = str(error)
            return ""

    def get_initial(self) -> dict[str, Any]:
        return {"host_key": self.server_key}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        host_keys = self.terms.host_keys if self.terms else ()
        return super().get_context_data(
            terms=self.terms,
            approved_keys=[describe_host_key(key) for key in host_keys],
            server_key=describe_host_key(self.server_key) if self.server_key else "",
            is_approved=self.server_key in host_keys,
            connection_error=self.connection_error,
            proposed=self.versions.proposed,
            **kwargs,
        )

    def act(self, form: HostKeyForm) -> HttpResponse:
        if self.contract is None or form.cleaned_data["host_key"] != self.server_key or self.versions.proposed:
            raise forms.ValidationError(OUTDATED_PAGE)

        try:
            contract = Contract.from_flat(self.contract.flat_terms | {"host_keys": (self.server_key,)})
        except ValidationError:  # A rule has been tightened since the active version was proposed.
            message = "The contract needs other changes too. Enter the new host key in its editor."
            raise forms.ValidationError(message) from None

        version = propose_contract(
            self.destination,
            contract,
            expected_version=self.versions.latest_number,
            reason=f"New host key. {form.cleaned_data['reason']}",
            proposed_by=self.actor,
        )
        if version is None:
            raise forms.ValidationError(OUTDATED_PAGE)
        return HttpResponseRedirect(version_url(version))
