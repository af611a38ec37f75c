"""SSH authentication with a stored credential: an SSH key, a certificate, a password, or a combination.

Keys from an SSH agent or a home directory are never offered, for two reasons. First, each extra key
would count toward the server's limit on authentication attempts. Second, the success of a delivery
would depend on which operating system account runs the worker.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from typing import Final

import paramiko

from exports.compat.ssh_transport import Transport
from exports.errors import ExportError
from exports.support.credentials import Secret
from exports.support.printable import make_printable
from exports.transports.sftp.client.keys import InvalidCredentialError, load_private_key

AuthenticationStep = Callable[[], Sequence[str]]
"""A function that tries one SSH authentication method and returns the methods that the server still requires."""

MAX_PROMPT_LENGTH: Final = 200
_INTERACTIVE: Final = "keyboard-interactive"
_PASSWORD_CHANGE_REQUEST: Final = "Illegal info request from server"  # noqa: S105 - not a password
"""paramiko's error for SSH_MSG_USERAUTH_PASSWD_CHANGEREQ (RFC 4252, section 8), whose prompt it discards."""


class AuthenticationError(ExportError):
    """The server did not accept the stored credential."""


def authenticate(transport: Transport, user: str, secret: Secret) -> None:
    """Authenticate to the SSH server with a password, a key or both, in the order that the server requires.

    Raises:
        InvalidCredentialError: The credential is empty or cannot be loaded.
        AuthenticationError: The server refused the credential, or requires another authentication method.
    """
    dialog = _PasswordDialog(transport, user, secret.password)
    steps = dict(_list_steps(transport, user, secret, dialog))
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
    if dialog.is_password_used and not refused and _INTERACTIVE in required:
        with suppress(paramiko.AuthenticationException):
            required = dialog.answer_prompts()  # Only its prompt tells what else the server wants.
        if not required:
            return
    raise AuthenticationError(_explain_refusal(user, refused, required))


def _explain_refusal(user: str, refused: Sequence[str], required: Sequence[str]) -> str:
    if refused:
        return f"the server refused the user name {user} or the {' and the '.join(refused)}"
    return f"the server requires {make_printable(', '.join(required))}, which the stored credential does not provide"


def _list_steps(
    transport: Transport, user: str, secret: Secret, dialog: _PasswordDialog
) -> Iterator[tuple[str, AuthenticationStep]]:
    if not (secret.private_key or secret.password):
        raise InvalidCredentialError("The stored credential contains neither a password nor a key.")
    if secret.private_key:
        key = load_private_key(secret)
        method = "certificate" if secret.certificate else "key"
        yield method, lambda: transport.auth_publickey(user, key)
    if secret.password:
        yield "password", dialog.send_password


class _PasswordDialog:
    """Gives the password once: as such, or at the first prompt that hides its input (RFC 4256).

    A later prompt asks for something else. The password there could become the new one, or use up the account's tries.
    """

    def __init__(self, transport: Transport, user: str, password: str) -> None:
        self.is_password_used = False
        self._transport: Final = transport
        self._user: Final = user
        self._password: Final = password
        self._next_prompt: str | None = None

    def send_password(self) -> Sequence[str]:
        try:
            required: Sequence[str] = self._transport.auth_password(self._user, self._password, fallback=False)
        except paramiko.BadAuthenticationType as error:
            if _INTERACTIVE not in error.allowed_types:
                raise
            return self.answer_prompts()
        except paramiko.SSHException as error:
            if str(error) == _PASSWORD_CHANGE_REQUEST:
                raise AuthenticationError("the server asks for a new password. Change it, and store it here") from None
            raise
        self.is_password_used = True
        return required

    def answer_prompts(self) -> Sequence[str]:
        """Return the methods that the server still requires, or raise AuthenticationError with its next prompt."""
        try:
            return self._transport.auth_interactive(self._user, self._answer)
        except paramiko.SSHException, OSError:
            if self._next_prompt is None:
                raise
            prompt = make_printable(" ".join(self._next_prompt.split()), MAX_PROMPT_LENGTH)
            raise AuthenticationError(
                f"after the password, the server asks “{prompt}”, which we cannot answer. "
                "Ask the partner for a password or a key that works without further questions"
            ) from None

    def _answer(self, _title: str, _instruction: str, prompts: list[tuple[str, bool]]) -> list[str]:
        answers = []
        for prompt, is_echoed in prompts:
            if self.is_password_used:
                self._next_prompt = prompt
            if is_echoed:
                answers.append("")  # Enough for "Press Enter to continue".
            elif self.is_password_used:
                self._transport.close()  # Even an empty answer could become the new password.
                return []
            else:
                answers.append(self._password)
                self.is_password_used = True
        return answers
