"""Reads and validates environment variables.

`Environment` declares the infrastructure settings. `exports.conf.ExportSettings` declares the
application settings. To read any variable from a file, set `<name>_FILE` to the file's path.
"""

import base64
import dataclasses
import hmac
import os
from collections.abc import Iterable
from pathlib import Path
from typing import Any, Literal, Self, get_origin

from django.core.exceptions import ImproperlyConfigured
from psycopg.conninfo import make_conninfo
from pydantic import Field, ValidationError, create_model, field_validator, model_validator
from pydantic.fields import FieldInfo
from pydantic_settings import BaseSettings, PydanticBaseSettingsSource, SettingsConfigDict

from config.service_urls import mailer_options, parse_broker_url, parse_database_url, parse_public_url, parse_sender
from exports.conf import ExportSettings
from exports.support.program import WORK_DIR
from exports.support.proxy import parse_proxy

URL_VARIABLE = {
    "owner": "MIGRATION_DATABASE_URL",
    "api": "API_DATABASE_URL",
    "reconciler": "RECONCILIATION_DATABASE_URL",
    "worker": "WORKER_DATABASE_URL",
    "dispatcher": "DISPATCHER_DATABASE_URL",
    "acknowledger": "ACKNOWLEDGER_DATABASE_URL",
    "auditor": "AUDITOR_DATABASE_URL",
    "retention": "RETENTION_DATABASE_URL",
}
"""Maps each database role to the environment variable that holds its connection string."""


def read_variable(name: str) -> str:
    """Return the value of the environment variable `name`.

    If `<name>_FILE` is set instead, return the content of the file at that path. If neither variable is set,
    return an empty string.
    """
    path = os.environ.get(f"{name}_FILE")
    if not path:
        return os.environ.get(name, "").strip()
    if os.environ.get(name):
        raise ImproperlyConfigured(f"Set either {name} or {name}_FILE, not both.")
    try:
        return Path(path).read_text(encoding="utf-8").strip()
    except OSError as error:
        raise ImproperlyConfigured(f"{name}_FILE: cannot read {path}: {error.strerror}.") from None


def read_variables(names: Iterable[str]) -> dict[str, str]:
    """Return the values of those of the named variables that are set, directly or in a file."""
    variables = {}
    for name in names:
        if value := read_variable(name):
            variables[name] = value
    return variables


class _VariableSource(PydanticBaseSettingsSource):
    """Reads settings from environment variables.

    Values for tuple settings are split at commas. An empty variable counts as unset.
    """

    def get_field_value(self, field: FieldInfo, field_name: str) -> tuple[str, str, bool]:
        name = field.alias or field_name
        return read_variable(name), name, get_origin(field.annotation) is tuple

    def __call__(self) -> dict[str, Any]:
        values: dict[str, Any] = {}
        for field_name, field in self.settings_cls.model_fields.items():
            text, name, is_tuple = self.get_field_value(field, field_name)
            if not text:
                continue
            if is_tuple:
                values[name] = [item.strip() for item in text.split(",") if item.strip()]
            else:
                values[name] = text
        return values


class _Settings(BaseSettings):
    model_config = SettingsConfigDict(case_sensitive=True, validate_default=False, allow_inf_nan=False, frozen=True)

    @classmethod
    def settings_customise_sources(
        cls, settings_cls: type[BaseSettings], *_: Any, **__: Any
    ) -> tuple[PydanticBaseSettingsSource, ...]:
        return (_VariableSource(settings_cls),)

    def __repr_args__(self) -> list[tuple[str, Any]]:
        return []  # Keeps secrets out of tracebacks and Django's debug page.


class Environment(_Settings):
    """Infrastructure settings, read from environment variables.

    The name of each variable is the field's name in uppercase.
    """

    model_config = SettingsConfigDict(alias_generator=str.upper)

    database_url: str = ""
    """The PostgreSQL URL, which may include libpq options.

    The database role in this URL is used only during setup. It needs `CREATEROLE` to create or change the roles.
    """
    broker_url: str = ""
    """A Redis or Valkey URL (`redis://` or `rediss://`), or a semicolon-separated list of `sentinel://` URLs."""
    master_secret: str = Field(default="", min_length=32)
    """A secret of at least 32 random characters.

    It is used to derive `SECRET_KEY`, `CREDENTIAL_KEYS` and the password of each database role.
    """

    web_bind: str = Field(default="127.0.0.1:8000", pattern=r"^.+:\d+$")
    """The `address:port` on which the web process listens."""
    database_unhashed_passwords: bool = False
    """Whether setup sends the roles' passwords unhashed, for a PostgreSQL server that refuses hashed ones.

    It requires `sslmode=verify-full`. The server may write the passwords to its log.
    """
    broker_master: str = ""
    """The name of the Sentinel master, if the broker uses Sentinel."""
    mail_url: str = "smtp://localhost:25"
    """Mail server URL, in the form `scheme://user:password@host:port`.

    The scheme is `smtps` or `smtp+ssl` for TLS, `smtp+tls` for STARTTLS, or `smtp` for no encryption.
    The application greets the server with the host of `PUBLIC_URL`.
    """
    mail_from: str = "contact-exports@localhost"
    """The sender of all email: an address, or a name and an address, as in `Harbour Trust <exports@example.org>`."""
    oidc_url: str = ""
    """Issuer URL of your OpenID Connect provider."""
    oidc_client_id: str = ""
    """OpenID Connect client ID."""
    oidc_client_secret: str = ""
    """OpenID Connect client secret."""
    oidc_name: str = "company account"
    """Name of the OpenID Connect provider, as shown on the sign-in page."""
    oidc_trusted_domains: tuple[str, ...] = ()
    """Email domains whose addresses count as verified if the provider omits `email_verified`, as Entra does."""
    oidc_required: bool = False
    """Whether users must sign in through the provider. Owners keep their password and passkeys, in case it is down."""
    backup_dir: str = ""
    """The directory for backups. By default, `backups` in the working directory, or in `RUN_DIR` if daily."""
    backup_pgp_key: str = ""
    """Armored PGP public keys. If set, backups are encrypted, and each of these keys can decrypt them."""
    log_json: bool | None = None
    """Whether to write logs as JSON lines. Defaults to true unless standard error is a terminal."""

    secret_key: str = ""
    """Django's signing key. Derived from `MASTER_SECRET` by default."""
    allowed_hosts: tuple[str, ...] = ()
    """Additional host names to accept. The host name in `PUBLIC_URL` is always accepted."""
    csrf_trusted_origins: tuple[str, ...] = ()
    """Origins that the CSRF check trusts in addition to `PUBLIC_URL`."""
    debug: bool = False
    """Whether to enable Django's debug mode.

    It can be enabled only if all hosts in `PUBLIC_URL` and `ALLOWED_HOSTS` are loopback addresses.
    """

    export_role: Literal["owner", "api", "worker", "dispatcher", "acknowledger", "auditor", "retention"] = "api"
    """The database role of this process. The default depends on the command that is run."""
    admin_database_url: str = ""
    """PostgreSQL URL for creating the roles and the database. If set, it is used instead of `DATABASE_URL`."""
    migration_database_url: str = ""
    """Connection URL for the database role `exports_owner`. By default, it is derived from `DATABASE_URL`."""
    api_database_url: str = ""
    """Connection URL for the database role `exports_api`. By default, it is derived from `DATABASE_URL`."""
    reconciliation_database_url: str = ""
    """Connection URL for the database role `exports_reconciler`. Derived from `DATABASE_URL` by default."""
    worker_database_url: str = ""
    """Connection URL for the database role `exports_worker`. Derived from `DATABASE_URL` by default."""
    dispatcher_database_url: str = ""
    """Connection URL for the database role `exports_dispatcher`. Derived from `DATABASE_URL` by default."""
    acknowledger_database_url: str = ""
    """Connection URL for the database role `exports_acknowledger`. Derived from `DATABASE_URL` by default."""
    auditor_database_url: str = ""
    """Connection URL for the database role `exports_auditor`. Overrides the derived URL."""
    retention_database_url: str = ""
    """Connection URL for the database role `exports_retention`. Derived from `DATABASE_URL` by default."""

    @field_validator("database_url", "admin_database_url", *map(str.lower, URL_VARIABLE.values()))
    @classmethod
    def _validate_database_url(cls, url: str) -> str:
        if not parse_database_url(url).get("dbname"):
            raise ValueError("the URL must name a database, as in postgresql://user:password@host/exports")
        return url

    @field_validator("broker_url")
    @classmethod
    def _validate_broker_url(cls, url: str) -> str:
        return parse_broker_url(url)

    @field_validator("mail_url")
    @classmethod
    def _validate_mail_url(cls, url: str) -> str:
        mailer_options(url)
        return url

    @field_validator("mail_from")
    @classmethod
    def _validate_mail_from(cls, sender: str) -> str:
        return parse_sender(sender)

    @model_validator(mode="after")
    def _validate_combinations(self) -> Self:
        if self.database_url and not self.master_secret:
            raise ValueError(
                "DATABASE_URL requires MASTER_SECRET. An existing installation needs its own, which every backup has. "
                "For a new one, generate it with `openssl rand -hex 32`"
            )
        if self.broker_url.startswith("sentinel://") and not self.broker_master:
            raise ValueError("sentinel:// requires BROKER_MASTER, the name of the monitored master")
        return self

    def derive_secret(self, purpose: str) -> str:
        """Derive a 256-bit key from MASTER_SECRET, and return the key as URL-safe Base64.

        Return "" if MASTER_SECRET is not set.

        A derived key reveals neither the master secret nor any other key. Never change an existing `purpose`
        string, because the derived key would then change in every installation.
        """
        if not self.master_secret:
            return ""
        key = hmac.digest(self.master_secret.encode(), purpose.encode(), "sha256")
        return base64.urlsafe_b64encode(key).decode()

    def get_secret_key(self) -> str:
        """Return Django's SECRET_KEY. If none is configured, derive one from MASTER_SECRET.

        The derived key is hex-encoded so that it meets Django's minimum length of 50 characters.
        """
        if self.secret_key:
            return self.secret_key
        return base64.urlsafe_b64decode(self.derive_secret("django")).hex()

    @property
    def admin_url(self) -> str:
        """The connection string of the account that creates the roles and the database."""
        if self.admin_database_url:
            return self.admin_database_url
        return self.database_url

    def get_role_url(self, role: str) -> str:
        """Return the connection string for a database role, or an empty string if none is configured.

        `role` must be a key of URL_VARIABLE.
        """
        override: str = getattr(self, URL_VARIABLE[role].lower())
        if override:
            return override
        if not self.database_url:
            return ""

        url = make_conninfo(self.database_url, user=f"exports_{role}", password=self.derive_secret(f"role:{role}"))
        parameters = parse_database_url(url)
        parameters.pop("passfile", None)  # That file holds the administrator's password.
        return make_conninfo(**parameters)

    @property
    def identity_providers(self) -> list[dict[str, Any]]:
        """The OpenID Connect provider in django-allauth's format; empty unless OIDC_URL is set."""
        if not self.oidc_url:
            return []
        provider = {
            "provider_id": "company",
            "name": self.oidc_name,
            "client_id": self.oidc_client_id,
            "secret": self.oidc_client_secret,
            # django-allauth appends "/.well-known/…", even to an issuer that ends with a slash.
            "settings": {"server_url": self.oidc_url.rstrip("/"), "oauth_pkce_enabled": True},
        }
        return [provider]


class _PrefixedSettings(_Settings):
    model_config = SettingsConfigDict(alias_generator=lambda name: f"EXPORT_{name.upper()}")

    @field_validator("public_url", check_fields=False)
    @classmethod
    def _validate_public_url(cls, url: str) -> str:
        return parse_public_url(url)

    @field_validator("outbound_proxy", check_fields=False)
    @classmethod
    def _validate_proxy_url(cls, url: str) -> str:
        parse_proxy(url)
        return url


# ExportSettings stays a plain dataclass, so that constructing or copying it never reads the environment.
_EXPORT_FIELDS: dict[str, Any] = {
    field.name: (field.type, field.default) for field in dataclasses.fields(ExportSettings)
}
_ExportVariables = create_model("ExportVariables", __base__=_PrefixedSettings, **_EXPORT_FIELDS)

_ALL_FIELDS = Environment.model_fields | _ExportVariables.model_fields

VARIABLES = {str(field.alias): name for name, field in _ALL_FIELDS.items()}
"""Maps the name of each supported environment variable to its field name in Environment or ExportSettings."""


def read_environment() -> tuple[Environment, ExportSettings]:
    """Return the infrastructure and application settings.

    Raises:
        ImproperlyConfigured: With one line for each invalid variable.

    """
    problems: list[str] = []
    try:
        environment = Environment()
    except ValidationError as error:
        problems += _describe(error)
    try:
        export_settings = ExportSettings(**dict(_ExportVariables()))
        problems += export_settings.find_conflicts()
    except ValidationError as error:
        problems += _describe(error)
    if problems:
        raise ImproperlyConfigured("\n".join(problems))

    keys = export_settings.credential_keys
    if environment.master_secret and not keys:
        keys = (environment.derive_secret("credentials"),)
    spool_dir = WORK_DIR / export_settings.spool_dir  # An absolute path stays as it is.
    return environment, dataclasses.replace(export_settings, credential_keys=keys, spool_dir=spool_dir)


def _describe(error: ValidationError) -> list[str]:
    """Return one line for each problem. Unlike pydantic's own text, it never quotes a value."""
    lines = []
    for detail in error.errors():
        message = detail["msg"]
        if detail["type"] == "value_error":
            message = str(detail["ctx"]["error"])  # Without pydantic's prefix "Value error".
        if detail["loc"]:
            variable = detail["loc"][0]
            message = f"{variable}: {message}"
        lines.append(message.removesuffix(".") + ".")
    return lines
