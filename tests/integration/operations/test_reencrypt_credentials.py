"""`manage.py reencrypt_credentials` re-encrypts the stored credentials with the newest key."""

import io
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

import pytest
from django.core.management import CommandError, call_command

from exports.models import Sync
from exports.support.credentials import Secret, decrypt, encrypt, new_key, rotate
from tests.support.factories import (
    DestinationFactory,
    DestinationSecretFactory,
    SubscriptionFactory,
    SubscriptionSecretFactory,
    SyncFactory,
)

OLD = new_key()
NEW = new_key()
SECRET = Secret(password="correct horse", private_key="-----BEGIN", passphrase="sesame", certificate="ssh-cert")


@pytest.mark.django_db(transaction=True, databases=["default", "api"])
def test_all_credentials_are_reencrypted_with_the_newest_key(settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(NEW, OLD))
    destination = DestinationFactory.create()
    rows: list[Any] = [
        DestinationSecretFactory.create(destination=destination, secret=SECRET, keys=[key]) for key in (OLD, NEW)
    ]
    webhook = SubscriptionFactory.create(tenant=destination.tenant, url="https://a.example")
    rows.append(SubscriptionSecretFactory.create(subscription=webhook, secret=SECRET, keys=[OLD]))
    output = io.StringIO()
    call_command("reencrypt_credentials", stdout=output)
    for row in rows:
        row.refresh_from_db()
        assert decrypt(bytes(row.ciphertext), [NEW]) == SECRET
    assert "3 credentials" in output.getvalue()
    assert "You can remove the older keys" in output.getvalue()

    DestinationSecretFactory.create(destination=destination, secret=SECRET, keys=[new_key()])
    with pytest.raises(CommandError, match="Keep the older keys"):
        call_command("reencrypt_credentials", stdout=output)


@pytest.mark.django_db
def test_reencryption_does_not_overwrite_a_concurrently_changed_password(
    settings: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(NEW, OLD))
    sync = SyncFactory.create(ciphertext=encrypt(SECRET, [OLD]))
    changed = Secret(password="battery staple")

    def change_password_and_rotate(ciphertext: bytes, keys: Sequence[str]) -> bytes:
        Sync.objects.filter(id=sync.id).update(ciphertext=encrypt(changed, keys))
        return rotate(ciphertext, keys)

    monkeypatch.setattr("exports.management.commands.reencrypt_credentials.rotate", change_password_and_rotate)

    call_command("reencrypt_credentials", stdout=io.StringIO())

    sync.refresh_from_db()
    assert decrypt(bytes(sync.ciphertext), [NEW]) == changed
