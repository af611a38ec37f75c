"""SSH authentication with a stored credential: an SSH key, a certificate, a password, or a combination.

Keys from an SSH agent or a home directory are never offered, for two reasons. First, each extra key
would count toward the server's limit on authentication attempts. Second, the success of a delivery
would depend on which operating system account runs the worker.
"""

from collections.abc import Callable, Iterator, Sequence

import paramiko

from exports.compat.ssh_transport import Transport
from exports.errors import ExportError
from exports.support.credentials import Secret
from exports.support.printable import make_printable
from exports.transports.sftp.client.keys import InvalidCredentialError, load_private_key

Step = Callable[[], Sequence[str]]
"""A function that tries one SSH authentication method and returns the methods that the server still requires."""


class AuthenticationError(ExportError):
    """The server did not accept the stored credential."""


def authenticate(transport: Transport, user: str, secret: Secret) -> None:
    """Authenticate to the SSH server with a password, a key or both, in the order that the server requires.

    Raises:
        InvalidCredentialError: The credential is empty or cannot be loaded.
        AuthenticationError: The server refused the credential, or requires another authentication method.
    """
    steps = dict(_list_steps(transport, user, secret))
    refused: list[str] = []
    required: Sequence[str] = ()
    while steps:
        for method, step in list(steps.items()):
            try:
                required = step()
            except paramiko.BadAuthenticationType as error:
                required = error.allowed_types
                continue  # The server may allow this method after another has succeeded.
            except paramiko.AuthenticationException:
                if not transport.is_active():
                    raise
                refused.append(method)
                del steps[method]
                continue
            if not required:
                return
            del steps[method]
            break  # A partial success. Start again with the remaining methods.
        else:
            break  # None of the remaining methods succeeded.
    raise AuthenticationError(_explain_refusal(user, refused, required))


def _explain_refusal(user: str, refused: Sequence[str], required: Sequence[str]) -> str:
    if refused:
        return f"the server refused the user name {user} or the {' and the '.join(refused)}"
    return f"the server requires {make_printable(', '.join(required))}, which the stored credential does not provide"


def _list_steps(transport: Transport, user: str, secret: Secret) -> Iterator[tuple[str, Step]]:
    if not (secret.private_key or secret.password):
        raise InvalidCredentialError("The stored credential contains neither a password nor a key.")
    if secret.private_key:
        key = load_private_key(secret)
        method = "certificate" if secret.certificate else "key"
        yield method, lambda: transport.auth_publickey(user, key)
    if secret.password:
        yield "password", lambda: _send_password(transport, user, secret.password)


def _send_password(transport: Transport, user: str, password: str) -> Sequence[str]:
    def answer(_title: str, _text: str, prompts: list[tuple[str, bool]]) -> list[str]:
        # A password prompt does not echo its input.
        return ["" if is_echoed else password for _prompt, is_echoed in prompts]

    required: Sequence[str]
    try:
        required = transport.auth_password(user, password, fallback=False)
    except paramiko.BadAuthenticationType as error:
        if "keyboard-interactive" not in error.allowed_types:
            raise
        required = transport.auth_interactive(user, answer)
    return required
