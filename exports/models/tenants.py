"""Tenants, their members and their API clients."""

import secrets
import uuid
from datetime import timedelta
from hashlib import sha256

from django.conf import settings
from django.contrib.auth.models import User
from django.db import models
from django.utils import timezone

from exports.models.base import ClockTimestamp


class Tenant(models.Model):
    """A company or brand with its own contacts and partners.

    Every read or write operation is restricted to specific tenants.
    """

    MAX_SLUG_LENGTH = 60

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    slug = models.SlugField(unique=True, max_length=MAX_SLUG_LENGTH)
    name = models.CharField(max_length=200)
    is_active = models.BooleanField(default=True)
    allows_self_approval = models.BooleanField(default=False, db_default=False)
    """Whether the author of a contract may also approve that contract. This option is meant for one-person teams."""

    class Meta:
        db_table = "tenants"
        ordering = ("slug",)

    def __str__(self) -> str:
        return self.name


class Membership(models.Model):
    """A user's access to a tenant. Superusers can access all tenants without a membership."""

    user = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.CASCADE, related_name="memberships")
    tenant = models.ForeignKey(Tenant, on_delete=models.CASCADE, related_name="memberships")

    class Meta:
        db_table = "memberships"
        constraints = (models.UniqueConstraint(fields=("user", "tenant"), name="uq_memberships_user_tenant"),)

    def __str__(self) -> str:
        return f"{self.user} in {self.tenant}"


class Invitation(models.Model):
    """A pending invitation to create an account. It is deleted when accepted or revoked."""

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    email = models.EmailField()
    roles = models.ManyToManyField("auth.Group", related_name="+", db_table="invitation_roles")
    tenants = models.ManyToManyField(Tenant, related_name="+", db_table="invitation_tenants")
    is_owner = models.BooleanField()
    invited_by = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.PROTECT, related_name="+")
    expires_at = models.DateTimeField()

    class Meta:
        db_table = "invitations"
        default_permissions = ()

    def __str__(self) -> str:
        return self.email


class UnconfirmedAccount(models.Model):
    """Marks a new user account whose email address has not been confirmed.

    An inviter who copies an invitation link could use it to pose as the invited person. An account created
    from such a link therefore starts without an email address. When an owner (a superuser) confirms
    `invited_email`, the address is added to the account and this row is deleted.
    """

    user = models.OneToOneField(settings.AUTH_USER_MODEL, models.CASCADE, primary_key=True, related_name="unconfirmed")
    invited_email = models.EmailField()
    invited_by = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.PROTECT, related_name="+")

    class Meta:
        db_table = "unconfirmed_accounts"
        default_permissions = ()

    def __str__(self) -> str:
        return self.invited_email


class SignOnIssuer(models.Model):
    """The OpenID Connect issuer for which a single sign-on link holds. A subject is unique only within its issuer.

    The link's own `extra_data` cannot keep this, because django-allauth overwrites it before we can compare.
    """

    link = models.OneToOneField("socialaccount.SocialAccount", models.CASCADE, primary_key=True, related_name="issuer")
    url = models.TextField()
    """Without a trailing slash."""

    class Meta:
        db_table = "sign_on_issuers"
        default_permissions = ()

    def __str__(self) -> str:
        return self.url


class ClientScope(models.TextChoices):
    CREATE = "create", "Create exports"
    VIEW = "view", "View exports and partners"
    CANCEL = "cancel", "Cancel exports"
    TERMS = "terms", "Change the partner of queued exports"
    REPLACE = "replace", "Replace exports, with a token that an approver issues"
    PRIVACY = "privacy", "Record privacy requests and read disclosure lists"
    IMPORT = "import", "Import contacts"
    READ_CONTACTS = "read_contacts", "Read single contacts, and the recipients of exports"
    WRITE_CONTACTS = "write_contacts", "Add, replace and delete single contacts"
    PARTNERS = "partners", "Read partner files, and propose partners from them"


class Client(models.Model):
    """An external system that calls the REST API.

    Clients are deactivated instead of deleted, because history records refer to them by name.
    """

    name = models.SlugField(unique=True, max_length=60, help_text="Shown in the audit log. It cannot be changed.")
    tenants = models.ManyToManyField(Tenant, related_name="clients", db_table="api_client_tenants")
    scopes = models.JSONField(default=list)
    is_active = models.BooleanField("active", default=True)

    is_authenticated = True
    """Always true. Django REST framework requires this attribute on `request.user`."""

    class Meta:
        db_table = "api_clients"
        verbose_name = "API client"

    def __str__(self) -> str:
        return self.name


class ClientToken(models.Model):
    """An API token, stored as a hash. The token itself is shown only once, when it is issued."""

    digest = models.CharField(primary_key=True, max_length=64)
    prefix = models.CharField(max_length=8)
    """The first characters of the token, shown in the console to identify it."""
    client = models.ForeignKey(Client, on_delete=models.PROTECT, related_name="tokens")
    approver = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.PROTECT, related_name="+", null=True)
    """The user who issued this token, or None if the token cannot be used to replace exports.

    This user is recorded as the approver of every replacement that is requested with the token.
    """
    issued_by = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.PROTECT, related_name="+", null=True)
    """Counts as the author of contracts that are proposed with this token. None if no issuer is recorded."""
    request_id = models.UUIDField(unique=True)
    """The idempotency key of the request that issued the token."""
    created_at = models.DateTimeField(db_default=ClockTimestamp())
    expires_at = models.DateTimeField()
    used_at = models.DateTimeField(null=True)
    """When the token was last used, to the minute."""

    class Meta:
        db_table = "api_tokens"
        default_permissions = ()
        ordering = ("-created_at",)

    def __str__(self) -> str:
        return f"{self.prefix}…"

    @property
    def has_expired(self) -> bool:
        return self.expires_at <= timezone.now()

    @staticmethod
    def digest_of(token: str) -> str:
        """Return the hash by which an API token is looked up.

        No salt is needed, because a token has 256 random bits.
        """
        return sha256(token.encode()).hexdigest()

    @classmethod
    def issue(
        cls,
        client: Client,
        lifetime: timedelta,
        request_id: uuid.UUID,
        approver: User | None = None,
        issued_by: User | None = None,
    ) -> str | None:
        """Issue and return a new token. Return None if a token was already issued for `request_id`."""
        token = secrets.token_hex(32)
        values = {
            "digest": cls.digest_of(token),
            "prefix": token[:8],
            "client": client,
            "approver": approver,
            "issued_by": issued_by,
            "expires_at": timezone.now() + lifetime,
        }
        _, is_new = cls.objects.get_or_create(request_id=request_id, defaults=values)
        return token if is_new else None
