"""Tests for the column order of the SQL statements that cancel exports.

The statements must return columns in the same order as the model's fields.
"""

import re

import pytest
from django.db import connections, transaction

from exports.models import CancellationRequest, ExportJob
from exports.sql import STATEMENTS
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def mapped_columns(model: type[ExportJob | CancellationRequest]) -> list[str]:
    return [str(field.column) for field in model._meta.concrete_fields]


def test_cancellation_lock_statement_returns_columns_in_model_order() -> None:
    columns = re.search(r"SELECT(.*?)FROM", STATEMENTS["lock_for_cancellation"].text, re.DOTALL)
    assert columns is not None
    assert [name.strip() for name in columns[1].split(",")] == mapped_columns(ExportJob)


def test_record_cancellation_statement_returns_columns_in_model_order() -> None:
    columns = re.search(r"RETURNING(.*)", STATEMENTS["record_cancellation"].text, re.DOTALL)
    assert columns is not None
    assert [name.strip() for name in columns[1].split(",")] == mapped_columns(CancellationRequest)


def test_export_model_maps_every_table_column() -> None:
    with connections["default"].cursor() as cursor:
        described = connections["default"].introspection.get_table_description(cursor, "export_jobs")
    assert {column.name for column in described} == set(mapped_columns(ExportJob))


def test_locking_an_export_returns_all_of_its_fields() -> None:
    for job in (ExportFactory.create(), ExportFactory.create(running=True)):
        with transaction.atomic("api"):
            locked = ExportJob.objects.db_manager("api").lock_for_cancellation(tenant_id=job.tenant_id, job_id=job.id)
        assert locked is not None
        for name in mapped_columns(ExportJob):
            assert getattr(locked, name) == getattr(job, name), name
