"""Which value the mapping suggests as the opt-out of a yes/no column."""

import pytest

from exports.choices import OptOutValue
from exports.imports.opt_out_labels import suggest_opt_out_value


@pytest.mark.parametrize(
    "label",
    ["Do not mail", "HasOptedOutOfEmail", "Unsubscribed from all email", "donotbulkemail", "is_opt_out", "Werbesperre"],
)
def test_refusal_opts_out_with_yes(label: str) -> None:
    assert suggest_opt_out_value(label) is OptOutValue.YES


@pytest.mark.parametrize("label", ["Postal consent", "SMS_Opt_In__c", "Accepts Email Marketing", "Subscribed"])
def test_consent_opts_out_with_no(label: str) -> None:
    assert suggest_opt_out_value(label) is OptOutValue.NO


@pytest.mark.parametrize(
    "label", ["Consent revoked", "No consent", "Not opted out", "No mail stop", "Opt-in/opt-out", "Has email", "VIP"]
)
def test_unclear_label_gets_no_suggestion(label: str) -> None:
    assert suggest_opt_out_value(label) is None
