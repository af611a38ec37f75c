"""The keys that sign requests to a bucket: a stored access key, or those of the partner's role."""

from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Final
from uuid import UUID, uuid4

from exports.conf import get_settings
from exports.support.credentials import Credential
from exports.transports.s3.errors import NoResponseError, NotSentError, RefusedError
lazy from exports.transports.s3.sdk import Service  # botocore costs each process 20 MB.

ROLES_DISABLED: Final = "Roles are not enabled. Use an access key, or ask an administrator to set EXPORT_AWS_ROLE_ARN."


@dataclass(frozen=True)
class AccessKey(Credential):
    access_key_id: str = field(default="", repr=False)
    secret_access_key: str = field(default="", repr=False)


def assume_role(sts: Service, role_arn: str, tenant_id: UUID) -> tuple[str, ...]:
    """Return temporary keys for the partner's role, or raise RequestError.

    All tenants share the installation's identity, so only the external ID keeps one from using the role that a partner
    made for another. A role that does not check it is refused.
    """
    if not get_settings().aws_role_arn:
        raise NotSentError(ROLES_DISABLED)
    params = {"RoleArn": role_arn, "RoleSessionName": f"contact-exports-{tenant_id}"}
    remedy = f"Ask the partner to require the external ID {tenant_id} in its trust policy."
    try:
        granted = sts.call("assume_role", params | {"ExternalId": str(tenant_id)}).get("Credentials", {})
    except RefusedError as error:
        if error.code != "AccessDenied":
            raise
        raise RefusedError(f"The partner's role does not trust us. {remedy}", error.status) from error

    # The role must refuse an external ID that is not this tenant's.
    try:
        sts.call("assume_role", params | {"ExternalId": str(uuid4())})
    except RefusedError as error:
        if error.code != "AccessDenied":
            raise
    else:
        raise RefusedError(f"The partner's role accepts any external ID. {remedy}", HTTPStatus.FORBIDDEN)
    keys = tuple(granted.get(name, "") for name in ("AccessKeyId", "SecretAccessKey", "SessionToken"))
    if not all(keys):
        raise NoResponseError("AWS granted the role, but sent no keys.")
    return keys
