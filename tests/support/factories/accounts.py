"""Factories for tenants, API clients, console users and user sessions."""

import secrets
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import timedelta
from typing import Any
from uuid import uuid4

import factory
from allauth.mfa.adapter import get_adapter
from allauth.mfa.models import Authenticator
from allauth.usersessions.models import UserSession
from django.contrib.auth.models import Group, User
from django.contrib.sessions.models import Session
from django.utils import timezone
from factory.base import Factory
from factory.django import DjangoModelFactory

from exports.contacts.store import save_contacts
from exports.models import Client, ClientToken, Membership, Tenant, UnconfirmedAccount
from tests.support.constants import EXPORTS_URL, PASSWORD, TOTP_SECRET
from tests.support.roles import RoleClient


def unique_name(prefix: str) -> factory.LazyFunction:
    """Return a factory declaration for a name with a random suffix.

    `factory.Sequence` is not used, because its values are not unique across processes.
    """
    return factory.LazyFunction(lambda: f"{prefix}-{secrets.token_hex(4)}")


class TenantFactory(DjangoModelFactory[Tenant]):
    """Creates a tenant. Pass `contacts=N` to add N contacts with email addresses."""

    class Meta:
        model = Tenant

    slug = unique_name("tenant")
    name = factory.LazyAttribute(lambda tenant: tenant.slug.capitalize())

    @classmethod
    def _create(cls, *_: Any, contacts: int = 0, **values: Any) -> Tenant:
        tenant = Tenant.objects.create(**values)
        if contacts:
            save_contacts(tenant.id, {f"{n:06}": {"email": f"person{n}@example.org"} for n in range(contacts)})
        return tenant


class UserFactory(DjangoModelFactory[User]):
    """Creates a console user who is a member of `tenants` and of the group named by `role`."""

    class Meta:
        model = User

    username = unique_name("person")
    password = PASSWORD
    is_staff = True

    @classmethod
    def _create(cls, *_: Any, tenants: Sequence[Tenant] = (), role: str | None = None, **values: Any) -> User:
        user = User.objects.create_user(**values)
        if role is not None:
            user.groups.add(Group.objects.get(name=role))
        Membership.objects.bulk_create(Membership(user=user, tenant=tenant) for tenant in tenants)
        return user


class MembershipFactory(DjangoModelFactory[Membership]):
    """Gives an existing user access to another tenant. For a new user, pass `tenants` to `UserFactory`."""

    class Meta:
        model = Membership

    user = factory.SubFactory(UserFactory)
    tenant = factory.SubFactory(TenantFactory)


class UnconfirmedAccountFactory(DjangoModelFactory[UnconfirmedAccount]):
    """Marks `user` as created from a link that `invited_by` copied."""

    class Meta:
        model = UnconfirmedAccount

    invited_email = "invited@example.com"


class AuthenticatorFactory(DjangoModelFactory[Authenticator]):
    """Registers an authenticator app for a user, or `recovery_codes`. `secret` is the TOTP secret, in Base32."""

    class Meta:
        model = Authenticator

    class Params:
        secret = TOTP_SECRET
        recovery_codes = factory.Trait(
            type=Authenticator.Type.RECOVERY_CODES,
            data=factory.LazyAttribute(lambda row: {"seed": get_adapter().encrypt(row.secret), "used_mask": 0}),
        )

    user = factory.SubFactory(UserFactory)
    type = Authenticator.Type.TOTP
    data = factory.LazyAttribute(lambda row: {"secret": get_adapter().encrypt(row.secret)})


class SessionFactory(DjangoModelFactory[Session]):
    """Creates an empty Django session that expires in a day."""

    class Meta:
        model = Session

    session_key = unique_name("session")
    expire_date = factory.LazyFunction(lambda: timezone.now() + timedelta(days=1))


class UserSessionFactory(DjangoModelFactory[UserSession]):
    """Creates the record that links a session key to a user."""

    class Meta:
        model = UserSession

    session_key = unique_name("session")
    user = factory.SubFactory(UserFactory)
    ip = "127.0.0.1"


class ClientFactory(DjangoModelFactory[Client]):
    """Creates an API client with access to `tenants`. Use `ApiTestClientFactory` to also get a token."""

    class Meta:
        model = Client

    name = unique_name("crm")
    scopes = ("create", "view")

    @classmethod
    def _create(cls, *_: Any, tenants: Sequence[Tenant] = (), **values: Any) -> Client:
        client = Client.objects.create(**values)
        client.tenants.set(tenants)
        return client


class ClientTokenFactory(DjangoModelFactory[ClientToken]):
    """Creates a token with a past. By default, it is in use and in its last month. `key` is its plaintext."""

    class Meta:
        model = ClientToken

    class Params:
        key = factory.LazyFunction(secrets.token_hex)
        days_valid = 365
        days_left = 20
        days_idle = 0

    client = factory.SubFactory(ClientFactory)
    digest = factory.LazyAttribute(lambda token: ClientToken.digest_of(token.key))
    prefix = factory.LazyAttribute(lambda token: token.key[:8])
    request_id = factory.LazyFunction(uuid4)
    expires_at = factory.LazyAttribute(lambda token: timezone.now() + timedelta(days=token.days_left))
    created_at = factory.LazyAttribute(lambda token: token.expires_at - timedelta(days=token.days_valid))
    used_at = factory.LazyAttribute(lambda token: timezone.now() - timedelta(days=token.days_idle))


def issue_token(client: Client, lifetime: timedelta = timedelta(days=365), approver: User | None = None) -> str:
    """Issue a token for an API client, and return the plaintext."""
    token = ClientToken.issue(client, lifetime, uuid4(), approver, issued_by=approver)
    assert token is not None
    return token


@dataclass(frozen=True)
class ApiTestClient:
    """Sends authenticated requests to the exports API. Paths are relative to `EXPORTS_URL`."""

    client: Client
    token: str

    @property
    def name(self) -> str:
        return self.client.name

    @property
    def headers(self) -> dict[str, str]:
        return {"authorization": f"Token {self.token}"}

    def get(self, path: str = "", **query: Any) -> Any:
        return RoleClient().get(f"{EXPORTS_URL}{path}", query, headers=self.headers)

    def post(self, body: Any, path: str = "", *, alias: str = "api") -> Any:
        return RoleClient(alias).post(
            f"{EXPORTS_URL}{path}", body, content_type="application/json", headers=self.headers
        )


class ApiTestClientFactory(Factory[ApiTestClient]):
    """Creates an API client with a token.

    Accepts the arguments of `ClientFactory`, plus `approver`, which is passed to `issue_token()`.
    """

    class Meta:
        model = ApiTestClient

    @classmethod
    def _create(cls, *_: Any, approver: User | None = None, **values: Any) -> ApiTestClient:
        client = ClientFactory.create(**values)
        return ApiTestClient(client, issue_token(client, approver=approver))
