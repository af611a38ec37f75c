"""Development settings, which allow plain HTTP and partners and sources on loopback addresses."""

from dataclasses import replace

from config.env import read_variable
from config.settings.base import *  # noqa: F403 - settings are inherited as a whole
from config.settings.base import EXPORTS
from exports.support.network import LOOPBACK_NETWORKS

WHITENOISE_AUTOREFRESH = True
SECURE_SSL_REDIRECT = False
SECURE_HSTS_SECONDS = 0
SECURE_PROXY_SSL_HEADER = None  # type: ignore[assignment] # a tuple in the base settings
SESSION_COOKIE_SECURE = False
CSRF_COOKIE_SECURE = False
MFA_WEBAUTHN_ALLOW_INSECURE_ORIGIN = True
EXPORTS = replace(EXPORTS, allowed_networks=(*EXPORTS.allowed_networks, *LOOPBACK_NETWORKS))
EXPORTS = replace(EXPORTS, sync_allowed_networks=(*EXPORTS.sync_allowed_networks, *LOOPBACK_NETWORKS))
if not read_variable("EXPORT_SECOND_FACTOR"):
    EXPORTS = replace(EXPORTS, second_factor=False)
