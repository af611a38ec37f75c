"""The one test of the spool that needs root. The others are in tests/protocol/worker/test_spool.py."""

import os
from pathlib import Path
from uuid import uuid4

import pytest

from exports.files.spool import SpoolError, create_file


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can change a directory's owner")
def test_cannot_use_a_spool_directory_owned_by_another_user(spool: Path) -> None:
    spool.mkdir(mode=0o700)
    os.chown(spool, 65534, 65534)

    with pytest.raises(SpoolError, match="must belong to the account"), create_file(uuid4(), uuid4()):
        pass
