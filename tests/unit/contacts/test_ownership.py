"""A new field's label says whose its values are."""

import pytest

from exports.contacts.ownership import names_someone_else


@pytest.mark.parametrize(
    ("field_type", "others", "own"),
    [
        (
            "phone",
            ["Spouse phone", "AssistantPhone", "Emergency contact no.", "Notfallnummer", "Móvil del cónyuge"],
            ["Landline", "Móvil", "Office phone", "Personal mobile", "Service number"],
        ),
        ("email", ["Assistant email", "parent_1_email", "Manager's e-mail"], ["Work email", "Person email"]),
        ("text", ["Spouse", "Next of kin", "Parent first name", "Referred by"], ["Partner tier", "Mother tongue"]),
        ("text", ["Spouse employer", "Emergency contact no.", "Guardian tel", "Assistant notes"], ["Muttersprache"]),
        ("date", ["Child date of birth"], ["Partner since"]),
        ("number", ["Spouse income"], ["Number of children"]),
        ("boolean", [], ["Parent", "Has spouse"]),
    ],
)
def test_label_names_someone_else(field_type, others, own):
    assert [label for label in others + own if names_someone_else(label, field_type)] == others
