"""Tests for the private PyMySQL API that `exports.compat.mysql` depends on."""

from typing import Any
from unittest.mock import Mock

import pytest
from pymysql.connections import MySQLResult
from pymysql.cursors import SSCursor

from exports.compat.mysql import abandon_result


@pytest.mark.parametrize("is_abandoned", [True, False])
def test_abandoned_mysql_cursor_closes_without_reading_the_remaining_rows(*, is_abandoned: bool) -> None:
    connection = Mock()
    connection._read_packet.return_value.read_struct.return_value = (0, 0)  # The fields of an EOF packet.
    connection._result = MySQLResult(connection)
    connection._result.unbuffered_active = True
    cursor: Any = SSCursor(connection)
    cursor._do_get_result()

    if is_abandoned:
        abandon_result(cursor)
    cursor.close()

    assert connection._read_packet.called is not is_abandoned
