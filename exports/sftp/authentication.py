"""Signs in with what the stored credential holds: a key, a certificate, a password, or several of them.

No agent and no key from a home directory is ever offered: they exhaust a server's patience and would let a delivery
depend on who started the worker.
"""

from collections.abc import Callable, Iterator, Sequence

import paramiko

from exports.compat.ssh_transport import Transport
from exports.credentials import Secret
from exports.errors import ExportError
from exports.printable import make_printable
from exports.sftp.keys import InvalidCredentialError, load_private_key

Step = Callable[[], Sequence[str]]
"""Tries one method; returns the methods the server wants besides, none when it is satisfied."""


class AuthenticationError(ExportError):
    """The server did not let us in with anything that is stored."""


def sign_in(transport: Transport, user: str, secret: Secret) -> None:
    """Sign in, in the order in which the server wants the methods.

    Raises InvalidCredentialError or AuthenticationError. Timeouts and lost connections pass through.
    """
    steps = dict(_list_steps(transport, user, secret))
    refused: list[str] = []
    wanted: Sequence[str] = ()
    while steps:
        for method, step in list(steps.items()):
            try:
                wanted = step()
            except paramiko.BadAuthenticationType as error:
                wanted = error.allowed_types
                continue  # its turn may come once another method was accepted
            except paramiko.AuthenticationException:
                if not transport.is_active():
                    raise
                refused.append(method)
                del steps[method]
                continue
            if not wanted:
                return
            del steps[method]
            break
        else:
            break
    raise AuthenticationError(_explain_refusal(user, refused, wanted))


def _explain_refusal(user: str, refused: Sequence[str], wanted: Sequence[str]) -> str:
    if refused:
        return f"the server refused the user name {user} or the {' and the '.join(refused)}"
    return f"the server asks {user} for {make_printable(', '.join(wanted))}, which the stored credential does not hold"


def _list_steps(transport: Transport, user: str, secret: Secret) -> Iterator[tuple[str, Step]]:
    if not (secret.private_key or secret.password):
        raise InvalidCredentialError("The stored credential holds neither a password nor a key.")
    if secret.private_key:
        key = load_private_key(secret)
        yield ("certificate" if secret.certificate else "key"), lambda: transport.auth_publickey(user, key)
    if secret.password:
        yield "password", lambda: _give_password(transport, user, secret.password)


def _give_password(transport: Transport, user: str, password: str) -> Sequence[str]:
    """Send the password, or type it where the server asks for it interactively."""
    more: Sequence[str]
    try:
        more = transport.auth_password(user, password, fallback=False)
    except paramiko.BadAuthenticationType as error:
        if "keyboard-interactive" not in error.allowed_types:
            raise
        # A question whose answer is shown while typing is not the one for the password.
        more = transport.auth_interactive(
            user, lambda _title, _text, questions: ["" if shown else password for _question, shown in questions]
        )
    return more
