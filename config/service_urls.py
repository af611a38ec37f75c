"""Parsers that turn the URLs of external services, and the sender of email, into settings.

Each raises ValueError for an invalid URL, with a message that never contains any part of the password. A reserved
character in a password moves parts of it into the host, the port or the path. Such a URL must be rejected here, because
connection errors quote those.
"""

import re
from email.errors import HeaderParseError
from email.headerregistry import Address
from email.policy import SMTP
from email.utils import formataddr
from email.utils import unquote as unquote_name
from typing import Any
from urllib.parse import parse_qsl, unquote, urlencode, urlsplit

from psycopg import ProgrammingError
from psycopg.conninfo import conninfo_to_dict

from exports.support.domains import encode_domain
from exports.support.proxy import PERCENT_ENCODING_HINT

LOOPBACK_HOSTS = frozenset({"localhost", "127.0.0.1", "[::1]"})
MAIL_PORTS = {"smtp": 25, "smtp+tls": 587, "smtps": 465, "smtp+ssl": 465}
REDIS_TLS_DEFAULTS = {"ssl_cert_reqs": "required", "ssl_check_hostname": "true"}
REDIS_TLS_OPTIONS = ("ssl_ca_certs", "ssl_certfile", "ssl_keyfile", *REDIS_TLS_DEFAULTS)

_HOST = r"[\w.-]+|\[[\da-f:]+\]"
"""Matches a host name, an IPv4 address, or an IPv6 address in brackets."""

# Keepalives detect a server that died while we wait for a response; tcp_user_timeout detects one that died before it
# acknowledged our data. Both take about ten seconds, far less than a lease.
LIBPQ_DEFAULTS = {
    "connect_timeout": 5,
    "keepalives_idle": 5,
    "keepalives_interval": 2,
    "keepalives_count": 3,
    "tcp_user_timeout": 10_000,
}


def _explain_format(expected: str) -> ValueError:
    return ValueError(f"expected {expected}. {PERCENT_ENCODING_HINT}")


def parse_database_url(url: str) -> dict[str, Any]:
    """Return the libpq parameters of a `postgresql://` URL or a `key=value` connection string."""
    malformed = _explain_format("postgresql://user:password@host:port/database")
    # libpq looks for the "@" only up to the first slash.
    _scheme, _, address = url.partition("://")
    authority, _, path_and_query = address.partition("/")
    path, _, _query = path_and_query.partition("?")
    if authority.count("@") > 1 or "@" in path:
        raise malformed
    try:
        parameters = conninfo_to_dict(url)
    except (ProgrammingError, UnicodeError) as error:
        # libpq's other messages quote the URL.
        unknown = re.search(r'invalid URI query parameter: "\w+"', str(error))
        if unknown and "@" not in path_and_query:
            raise ValueError(unknown[0]) from None
        raise malformed from None
    if not re.fullmatch(r"[\d,]*", str(parameters.get("port", ""))):
        raise malformed

    # Given several hosts, libpq would take the first that answers, even a read-only standby.
    if "," in str(parameters.get("host") or parameters.get("hostaddr")):
        parameters.setdefault("target_session_attrs", "primary")
    # After a failover, the old server may be read-only without being a standby. The auditor is read-only everywhere.
    if parameters.get("target_session_attrs") in {"primary", "read-write"}:
        parameters["target_session_attrs"] = "primary" if parameters.get("user") == "exports_auditor" else "read-write"
    return parameters


def database_options(url: str) -> dict[str, Any]:
    """Convert a database URL to a `DATABASES` entry. Options in the URL override `LIBPQ_DEFAULTS`."""
    parameters = parse_database_url(url)
    return {
        "ENGINE": "django.db.backends.postgresql",
        "NAME": parameters.pop("dbname", ""),
        "USER": parameters.pop("user", ""),
        "PASSWORD": parameters.pop("password", ""),
        "HOST": parameters.pop("host", ""),
        "PORT": parameters.pop("port", ""),
        "CONN_MAX_AGE": 600,
        "CONN_HEALTH_CHECKS": True,
        # Django disables prepared statements; exports.sql chooses which ones to prepare.
        "OPTIONS": {"prepare_threshold": 5, **LIBPQ_DEFAULTS, **parameters},
    }


def parse_broker_url(url: str) -> str:
    """Validate and return the broker URL, adding explicit TLS options if its scheme is `rediss://`.

    Without these options, Celery would accept any certificate.
    """
    credentials = r"[^@/?#;\[\]]*@"
    node = rf"://({credentials})?({_HOST})(:\d+)?(/\d*)?"
    address, _, query = url.partition("?")
    if not re.fullmatch(f"rediss?{node}|sentinel{node}(;sentinel{node})*", address) or "@" in query:
        raise _explain_format("redis://, rediss:// or sentinel://, then :password@host:port/number")
    if not url.startswith("rediss://"):
        if query:
            raise ValueError("only rediss:// accepts options")
        return url
    options = REDIS_TLS_DEFAULTS | dict(parse_qsl(query))
    if not options.keys() <= set(REDIS_TLS_OPTIONS):
        raise ValueError(f"the supported options are {', '.join(REDIS_TLS_OPTIONS)}")
    if options["ssl_cert_reqs"] not in {"required", "none"}:
        raise ValueError("ssl_cert_reqs must be 'required' or 'none'")
    return f"{address}?{urlencode(options)}"


def mailer_options(url: str) -> dict[str, Any]:
    """Return an entry of Django's MAILERS setting for `scheme://user:password@host:port`."""
    try:
        parts = urlsplit(url)
        port = parts.port
    except ValueError:  # Its message may quote the password.
        raise _explain_format("scheme://user:password@host:port, with a number as the port") from None
    if parts.scheme not in MAIL_PORTS:
        raise ValueError("use smtps:// or smtp+ssl:// (TLS), smtp+tls:// (STARTTLS) or smtp:// (unencrypted)")
    if not parts.hostname or parts.path.strip("/") or parts.query or parts.fragment:
        raise _explain_format("scheme://user:password@host:port, without a path or options")
    if parts.scheme == "smtp" and parts.password and get_host(url) not in LOOPBACK_HOSTS:
        raise ValueError("smtp:// would send the password unencrypted; use smtps:// or smtp+tls://")
    try:
        host = encode_domain(parts.hostname)
    except UnicodeError:  # Its message may quote the password.
        raise _explain_format("a valid host name") from None
    return {
        "BACKEND": "exports.compat.smtp_backend.Backend",
        "OPTIONS": {
            "host": host,
            "port": port or MAIL_PORTS[parts.scheme],
            "username": unquote(parts.username or ""),
            "password": unquote(parts.password or ""),
            "use_ssl": parts.scheme in {"smtps", "smtp+ssl"},
            "use_tls": parts.scheme == "smtp+tls",
            "timeout": 10,
        },
    }


def parse_sender(sender: str) -> str:
    """Return `address` or `name <address>` as a "From" header needs it, with the name quoted or encoded."""
    try:
        header = SMTP.header_factory("From", sender)
        if sender.isascii() and sender.isprintable() and len(header.addresses) == 1 and not header.defects:
            return sender  # It may have a comment, as in "exports@example.org (Harbour Trust)".

        name, address = "", sender.strip()
        if match := re.fullmatch(r'(".*"|[^<>\r\n]*?) *<(.*)>', address):
            name, address = match.groups()
        mailbox = Address(unquote_name(name), addr_spec=address)
        ascii_mailbox = Address(username=mailbox.username, domain=encode_domain(mailbox.domain))
        return formataddr((mailbox.display_name, ascii_mailbox.addr_spec))
    except ValueError, HeaderParseError, IndexError, AttributeError:  # The parser raises each of these.
        raise ValueError("expected one address, as in exports@example.org or Name <exports@example.org>") from None


def parse_public_url(url: str) -> str:
    """Return the console's origin, without a trailing slash."""
    if not re.fullmatch(rf"https?://({_HOST})(:\d{{1,5}})?/?", url):
        raise ValueError("expected https://host or https://host:port, without a path")
    if url.startswith("http://") and get_host(url) not in LOOPBACK_HOSTS:
        raise ValueError("use https://; plain HTTP is accepted only on loopback")
    origin = url.rstrip("/").lower()
    # Browsers omit the default port from the Origin header, which the CSRF check compares as text.
    if origin.startswith("https://"):
        return origin.removesuffix(":443")
    return origin.removesuffix(":80")


def get_host(url: str) -> str:
    """Return a URL's host as ALLOWED_HOSTS expects it, with an IPv6 address in brackets."""
    host = urlsplit(url).hostname or ""
    if ":" in host:
        return f"[{host}]"
    return host
