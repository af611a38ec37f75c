"""How the console's passwords are hashed."""

from django.contrib.auth.hashers import PBKDF2PasswordHasher


class PasswordHasher(PBKDF2PasswordHasher):
    """PBKDF2 with a work factor that does not change with Django's release.

    After a change, Django hashes each password again when it is next entered. Sessions and `exports.actors` take that
    for a new password, so they would sign the user out, and refuse the request.
    """

    iterations = 1_000_000  # OWASP asks for 600,000.
