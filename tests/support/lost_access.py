"""Requests whose sender loses access while the body is being sent.

Each function returns whether the request was refused and changed nothing.
"""

import io
import json
import uuid
from collections.abc import Callable
from typing import Any
from urllib.parse import urlencode

from django.contrib.auth.models import Permission, User
from django.contrib.sessions.models import Session
from django.utils import timezone

from exports.models import Client, ClientToken, Membership
from exports.states import Status
from tests.support.console.pages import EXPORTS, fields_of, signed_in
from tests.support.constants import EXPORTS_URL
from tests.support.factories import ApiTestClientFactory, ExportFactory, UserFactory
from tests.support.queries import reload
from tests.support.roles import OWNER, RoleClient, run_as

USER_CHANGES: dict[str, Callable[[User], object]] = {
    "active": lambda user: User.objects.filter(id=user.id).update(is_active=False),
    "owner": lambda user: User.objects.filter(id=user.id).update(is_superuser=False),
    "password": lambda user: User.objects.filter(id=user.id).update(password=""),
    "role": lambda user: user.groups.clear(),
    "permission": lambda user: user.user_permissions.clear(),
    "tenant": lambda user: Membership.objects.filter(user=user).delete(),
    "session": lambda _user: Session.objects.all().delete(),
}
CLIENT_CHANGES: dict[str, Callable[[Client], object]] = {
    "token": lambda client: ClientToken.objects.filter(client=client).delete(),
    "expiry": lambda client: ClientToken.objects.filter(client=client).update(expires_at=timezone.now()),
    "active": lambda client: Client.objects.filter(id=client.id).update(is_active=False),
    "scope": lambda client: Client.objects.filter(id=client.id).update(scopes=["view"]),
    "tenant": lambda client: client.tenants.clear(),
}


def post_slowly(
    web_client: RoleClient, path: str, data: dict[str, Any], meanwhile: Callable[[], object], **options: Any
) -> Any:
    """Send a POST request, and call `meanwhile` when the server starts to read the body."""
    is_json = path.startswith("/api/")
    body = (json.dumps(data) if is_json else urlencode(data, doseq=True)).encode()

    class SlowBody(io.BytesIO):
        def read(self, size: int | None = -1) -> bytes:
            if self.tell() == 0:
                run_as(OWNER, meanwhile)
            return super().read(size)

    content_type = "application/json" if is_json else "application/x-www-form-urlencoded"
    options["wsgi.input"] = SlowBody(body)
    return web_client.generic("POST", path, body, content_type, **options)


def console_refuses_cancellation(change: Callable[[User], object]) -> bool:
    job = ExportFactory.create()
    user = UserFactory.create(tenants=[job.tenant], role="Export operators", is_superuser=True)
    user.user_permissions.add(Permission.objects.get(codename="view_contact"))
    web_client = signed_in(user)
    path = f"{EXPORTS}{job.id}/cancel/"
    response = post_slowly(web_client, path, fields_of(web_client.get(path)) | {"reason": "x"}, lambda: change(user))
    return (response.status_code, reload(job).status) == (403, Status.QUEUED)


def api_refuses_cancellation(change: Callable[[Client], object]) -> bool:
    job = ExportFactory.create()
    crm = ApiTestClientFactory.create(tenants=[job.tenant], scopes=["view", "cancel"])
    path = f"{EXPORTS_URL}{job.id}/cancellation-requests/"
    body = {"request_id": str(uuid.uuid4())}
    response = post_slowly(RoleClient(), path, body, lambda: change(crm.client), headers=crm.headers)
    return (response.status_code, reload(job).status) == (403, Status.QUEUED)
