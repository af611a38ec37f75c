"""The first step of the contract editor for a partner with a bucket."""

import json
from collections.abc import Mapping
from typing import Any, Final

from django import forms
from django.http import HttpRequest, QueryDict

from exports.access import actor_name
from exports.actions.change_contract import store_credential
from exports.admin.file_syncs import FolderSyncForm
from exports.admin.partners.forms import ConnectionForm, Handout
from exports.conf import get_settings
from exports.contracts.contract import Contract
from exports.models import Destination
from exports.support.credentials import Credential
from exports.transports.s3.credentials import ROLES_DISABLED, AccessKey
from exports.transports.s3.policies import make_bucket_policy, make_lifecycle_rule, make_trust_policy
from exports.transports.s3.terms import get_terms

_POLICY_INSTRUCTION: Final = (
    "Ask the partner to add these statements to the bucket's existing policy. Applied alone, they replace it. "
    "If the bucket encrypts with a KMS key, even by default, we also need kms:GenerateDataKey and kms:Decrypt on it. "
    "We cannot meet a policy that requires an ACL, tags or the encryption header AES256."
)
_RULE_INSTRUCTION: Final = (
    "Ask the partner to add this rule to the bucket's existing ones. Applied alone, it replaces them."
)
_TRIGGER_INSTRUCTION: Final = (
    "If new objects trigger the partner's import, its trigger must include this event. "
    "A trigger on s3:ObjectCreated:Put alone never fires for our files."
)
_TRUST_INSTRUCTION: Final = "Ask the partner to add this statement to the role's trust policy."
_INVALID_KEY: Final = {"invalid": "Remove spaces and accented characters."}


class S3Form(ConnectionForm):
    """The secret access key is never rendered, even after a validation error."""

    template = "admin/exports/transports/s3/step_connection.html"
    choice = "S3: files are sent to the partner's bucket"
    bucket_terms = ("bucket", "prefix", "region", "endpoint", "bucket_owner")
    main_terms = (*bucket_terms, "contact", "role_arn", "is_write_only", "kms_key")
    custom_terms = ("credential_id",)

    access_key_id = forms.RegexField(
        r"^[!-~]+$", label="Access key ID", required=False, max_length=256, strip=True, error_messages=_INVALID_KEY
    )
    secret_access_key = forms.RegexField(
        r"^[!-~]+$",
        required=False,
        max_length=256,
        strip=True,
        error_messages=_INVALID_KEY,
        widget=forms.PasswordInput({"autocomplete": "new-password"}),
    )

    def __init__(self, data: QueryDict | None, **kwargs: Any) -> None:
        super().__init__(data, **kwargs)
        self.key: AccessKey | None = None
        self.own_role_arn = get_settings().aws_role_arn

    @property
    def main_inputs(self) -> list[forms.BoundField]:
        return [self[name] for name in self.bucket_terms]

    @classmethod
    def find_missing_credential(cls, terms: Mapping[str, Any]) -> str:
        if terms.get("credential_id") or terms.get("role_arn"):
            return ""
        return "Enter an access key."

    @classmethod
    def list_handouts(cls, contract: Contract, destination: Destination) -> list[Handout]:
        policy = json.dumps(make_bucket_policy(contract), indent=2)
        rule = json.dumps(make_lifecycle_rule(contract), indent=2)
        handouts = [
            Handout("Bucket policy for the partner", _POLICY_INSTRUCTION, policy),
            Handout("Lifecycle rule for the partner", _RULE_INSTRUCTION, rule),
            Handout("Event type for the partner", _TRIGGER_INSTRUCTION, "s3:ObjectCreated:CompleteMultipartUpload"),
        ]
        if get_terms(contract).role_arn:
            trust = json.dumps(make_trust_policy(get_settings().aws_role_arn, destination.tenant_id), indent=2)
            handouts.append(Handout("Trust policy for the partner", _TRUST_INSTRUCTION, trust))
        return handouts

    def clean(self) -> None:
        uses_role = bool(self.cleaned_data.get("role_arn")) and "role_arn" not in self.inapplicable
        if uses_role:
            self.terms["credential_id"] = None
        super().clean()

        parts = {name: self.cleaned_data.get(name, "") for name in ("access_key_id", "secret_access_key")}
        needs_key = not uses_role and not self.terms.get("credential_id")
        if uses_role and not self.own_role_arn:
            self.add_error("role_arn", ROLES_DISABLED)
        elif uses_role and any(parts.values()):
            self.add_error("role_arn", "Use either a role or an access key.")
        elif all(parts.values()):
            self.key = AccessKey(**parts)
        elif any(parts.values()) or needs_key:
            for name, value in parts.items():
                if not value and name not in self.errors:
                    self.add_error(name, "Enter both parts of the access key.")

    def save(self, request: HttpRequest) -> bool:
        if self.key:
            stored = store_credential(self.draft.destination, self.key, actor_name(request.user))
            self.terms["credential_id"] = str(stored.id)
        return super().save(request)


class S3SyncForm(FolderSyncForm):
    choice = "A bucket, on Amazon S3 or a compatible server"
    server_inputs = S3Form.bucket_terms
    secret_inputs = ("access_key_id", "secret_access_key")
    credential_class = AccessKey

    access_key_id = S3Form.base_fields["access_key_id"]
    secret_access_key = S3Form.base_fields["secret_access_key"]

    def read_credential(self) -> Credential | None:
        parts = [self.cleaned_data[name] for name in self.secret_inputs]
        if any(parts) and not all(parts):
            raise forms.ValidationError({"secret_access_key": "Enter both parts of the access key."})
        return super().read_credential()


FORM: Final = S3Form
SYNC_FORM: Final = S3SyncForm
