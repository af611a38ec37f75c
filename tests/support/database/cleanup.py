"""Empties the test database between tests."""

from django.apps import apps
from django.db import connections

POPULATED_BY_MIGRATIONS = {
    "database_identity",
    "django_content_type",
    "auth_permission",
    "auth_group",
    "auth_group_permissions",
}
_GROWN_OR_ANALYZED = """
    SELECT relname FROM pg_class
    WHERE relname = ANY (%s) AND relkind = 'r' AND (pg_relation_size(oid) > 40000 OR reltuples >= 0)"""


def empty_tables(alias: str) -> None:
    """Delete all rows except those created by migrations.

    DELETE takes 2 ms for a few rows, whereas Django's TRUNCATE of all tables takes 70 ms. However, DELETE
    leaves dead rows and the row count of an ANALYZE, which change a later test's query plans. Tables that are large
    or were analyzed are therefore truncated afterward.
    """
    models = apps.get_models(include_auto_created=True)
    tables = {model._meta.db_table for model in models if model._meta.managed and not model._meta.proxy}
    deletes = "; ".join(f"DELETE FROM {table}" for table in sorted(tables - POPULATED_BY_MIGRATIONS))
    with connections[alias].cursor() as cursor:
        cursor.execute(f"SET session_replication_role = replica; {deletes}; RESET session_replication_role")
        cursor.execute(_GROWN_OR_ANALYZED, [sorted(tables - POPULATED_BY_MIGRATIONS)])
        if used := [name for (name,) in cursor.fetchall()]:
            cursor.execute(f"TRUNCATE {', '.join(used)} CASCADE")
