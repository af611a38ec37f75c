"""The terms of a partner with a bucket."""

from typing import Any

import pytest
from pydantic import ValidationError

from exports.contracts.contract import Contract, list_problems
from exports.transports.remote.overlaps import Overlap, compare_contracts

AMAZON = {"kind": "s3", "bucket": "inbox", "bucket_owner": "123456789012", "columns": ("email",)}
CUSTOM = {"endpoint": "https://s3.example.org", "bucket_owner": ""}
WRITE_ONLY = {"is_write_only": True}


def make(**terms: Any) -> Contract:
    return Contract.from_flat(AMAZON | terms)


@pytest.mark.parametrize(
    ("terms", "field"),
    [
        ({"bucket_owner": ""}, "bucket_owner"),
        ({"bucket_owner": "1234-5678-9012"}, "bucket_owner"),
        ({"bucket": "inbox--euw1-az1--x-s3"}, "bucket"),
        ({"bucket": "point-abc-s3alias"}, "bucket"),
        ({"bucket": "arn:aws:s3:eu-west-1:123456789012:accesspoint/in"}, "bucket"),
        ({"region": "evil.example/"}, "region"),
        ({"prefix": "in/../out"}, "prefix"),
        ({"role_arn": "arn:aws:iam::123456789012:user/pia"}, "role_arn"),
        ({"endpoint": "https://s3.example.org"}, "bucket_owner"),
        (CUSTOM | {"role_arn": "arn:aws:iam::123456789012:role/in"}, "role_arn"),
        (CUSTOM | {"endpoint": "https://s3.eu-west-1.amazonaws.com"}, "endpoint"),
        (CUSTOM | {"endpoint": "https://key:secret@s3.example.org"}, "endpoint"),
        (CUSTOM | {"endpoint": "https://s3.example.org/inbox"}, "endpoint"),
        (CUSTOM | {"endpoint": "s3.example.org"}, "endpoint"),
        (CUSTOM | WRITE_ONLY | {"test_writes_files": False}, "test_writes_files"),
        (WRITE_ONLY | {"acknowledgment_name": "{name}.ok"}, "acknowledgment_name"),
        (WRITE_ONLY | {"rejection_name": "{name}.bad"}, "rejection_name"),
        (WRITE_ONLY | {"file_name": "contacts.csv"}, "file_name"),
        (WRITE_ONLY | {"if_name_taken": "overwrite", "overwrite_agreement": "Pia"}, "if_name_taken"),
        (WRITE_ONLY | {"conditional_writes": False}, "conditional_writes"),
    ],
)
def test_unsafe_or_unsupported_terms_are_rejected(terms: dict[str, Any], field: str) -> None:
    with pytest.raises(ValidationError) as caught:
        make(**terms)

    assert list(list_problems(caught.value)) == [field]


def test_bucket_is_one_account_however_it_is_spelled() -> None:
    first = make(**CUSTOM, prefix="in", file_name="a.csv", if_name_taken="overwrite", overwrite_agreement="Pia")
    second = make(
        **CUSTOM | {"endpoint": "HTTPS://S3.example.org.:443/"}, prefix="/in/", file_name="a.csv", region="auto"
    )

    assert compare_contracts(first, second) is Overlap.OVERWRITES
    assert compare_contracts(first, make(prefix="in", file_name="a.csv")) is None
