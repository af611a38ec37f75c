"""Default values shared by the factories and the tests."""

import hashlib

ALIASES = ["default", "api", "worker", "dispatcher", "acknowledger", "reconciliation", "auditor"]
"""Database aliases for the `django_db` marker.

`default` connects as the database owner. The other aliases connect as the runtime roles.
"""

ACTOR = "user:tests"
WORKER_ID = "worker:test"
PASSWORD = "a long password for tests"
TOTP_SECRET = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ"
LEASE_SECONDS = 60.0
EXPORTS_URL = "/api/v1/exports/"

CONTACT_COUNT = 20
COLUMNS = ("external_id", "email", "given_name", "family_name", "phone", "company", "country", "notes")
CONTENT = b"id,email\n1,a@example.org\n"
"""Sample content of an exported file. `ExportFactory` uses this content's size and hash by default."""
SHA256 = hashlib.sha256(CONTENT).digest()

CLOSED_PORT = 9
UNUSED_HOST_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPGH6My0jofsro1tzF+gBXweQLA2EEhuu7Ph/hiy1I5x"
"""A valid host key that belongs to no server."""

IMAGE_POSTGRES_MAJOR = 18
"""The container image has only this version's `pg_dump`, so it can back up no other server."""
