"""Tests for encryption and key rotation of stored credentials."""

import logging
import traceback

import pytest

from exports.support.credentials import Secret, SecretError, decrypt, encrypt, new_key, rotate

OLD = new_key()
NEW = new_key()
SECRET = Secret(password="correct horse", private_key="-----BEGIN", passphrase="sesame", certificate="ssh-cert")


def test_ciphertext_is_opaque_and_randomized() -> None:
    token = encrypt(SECRET, [NEW])
    assert b"correct" not in token
    assert token != encrypt(SECRET, [NEW])


def test_key_rotation_reencrypts_a_secret_with_the_newest_key() -> None:
    token = encrypt(SECRET, [OLD])
    assert decrypt(token, [NEW, OLD]) == SECRET
    rotated = rotate(token, [NEW, OLD])
    assert decrypt(rotated, [NEW]) == SECRET
    with pytest.raises(SecretError):
        decrypt(rotated, [OLD])


def test_repr_hides_the_secret() -> None:
    assert repr(SECRET) == "Secret()"
    assert "horse" not in f"{SECRET} {[SECRET]!r}"


@pytest.mark.parametrize("keys", [[], ["no key"], [new_key()]])
def test_failed_decryption_does_not_reveal_the_secret(keys: list[str]) -> None:
    token = encrypt(SECRET, [NEW])
    with pytest.raises(SecretError) as caught:
        decrypt(token, keys)
    shown = "".join(traceback.format_exception(caught.value))
    assert "horse" not in shown
    assert token.decode() not in shown


@pytest.mark.parametrize("text", ["", "[]", "5", '{"password": 5}', '{"colour": "blue"}', "{"])
def test_error_does_not_reveal_a_malformed_secret(text: str) -> None:
    with pytest.raises(SecretError) as caught:
        Secret.from_text(text)
    assert "blue" not in str(caught.value)


def test_oversized_secret_is_rejected() -> None:
    with pytest.raises(SecretError):
        encrypt(Secret(password="x" * 70_000), [NEW])


def test_encryption_and_decryption_do_not_log_anything(caplog: pytest.LogCaptureFixture) -> None:
    with caplog.at_level(logging.DEBUG):
        decrypt(encrypt(SECRET, [NEW]), [NEW])
    assert caplog.records == []
