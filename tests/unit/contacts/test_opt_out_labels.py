"""Which value the mapping suggests as the opt-out of a yes/no column, and whether it applies to letters."""

from importlib import import_module

import pytest

from exports.choices import OptOutValue
from exports.imports.mapping.opt_out_labels import suggest_opt_out_value, suggest_purposes
from exports.purposes import MARKETING, Purpose


@pytest.mark.parametrize(
    "label",
    ["Do not mail", "HasOptedOutOfEmail", "Unsubscribed from all email", "donotbulkemail", "is_opt_out", "Werbesperre"],
)
def test_refusal_opts_out_with_yes(label: str) -> None:
    assert suggest_opt_out_value(label) is OptOutValue.YES


@pytest.mark.parametrize(
    ("label", "purposes"),
    [
        ("Do not contact by post", [Purpose.POST]),
        ("No marketing via mail", [Purpose.POST, Purpose.EMAIL]),
        ("npsp__Do_Not_Contact__c", MARKETING),
        ("hs_email_optout", [Purpose.EMAIL]),
        ("Opted out of email: Marketing Information", [Purpose.EMAIL]),
    ],
)
def test_refusal_is_read_despite_a_namespace_or_a_neutral_word(label, purposes):
    assert (suggest_opt_out_value(label), suggest(label)) == (OptOutValue.YES, list(purposes))


@pytest.mark.parametrize(
    "label",
    [
        *("No. Telephone", "No. Calls", "No of emails", "# calls", "Nº calls", "№ calls", "No téléphone"),
        *("Has no email", "No contact information", "Unsubscribed by", "Opted out by phone"),
    ],
)
def test_label_that_may_mean_something_else_is_no_refusal(label: str) -> None:
    assert suggest_opt_out_value(label) is None


@pytest.mark.parametrize("label", ["Postal consent", "SMS_Opt_In__c", "Accepts Email Marketing", "Subscribed"])
def test_consent_opts_out_with_no(label: str) -> None:
    assert suggest_opt_out_value(label) is OptOutValue.NO


@pytest.mark.parametrize(
    "label", ["Consent revoked", "No consent", "Not opted out", "No mail stop", "Opt-in/opt-out", "Has email", "VIP"]
)
def test_unclear_label_gets_no_suggestion(label: str) -> None:
    assert suggest_opt_out_value(label) is None


@pytest.mark.parametrize(
    "label",
    [
        *("Do not email", "E-Mail opt-in", "HasOptedOutOfEmail", "donotbulkemail", "Accepts Email Marketing"),
        *("DoNotCall", "do_not_phone", "SMS_Opt_In__c", "SMSConsent", "Do not fax", "Newsletter", "Telefonwerbung"),
        *("No calls, texts, or emails", "Do not contact by email"),
    ],
)
def test_label_about_other_channels_does_not_apply_to_letters(label: str) -> None:
    assert Purpose.POST not in suggest(label)


@pytest.mark.parametrize(
    "label",
    [
        *("OK to post", "Allow mail", "Marketing consent", "Robinson", "Deceased", "", "?"),
        *("Exclude mail", "excludemail", "Receive Mail", "Halifax appeal", "Recall", "Textile catalogue"),
        *("No email or post", "Do not call or write", "Mail/Email", "Postal newsletter", "Printed newsletter"),
    ],
)
def test_any_other_label_may_apply_to_letters(label: str) -> None:
    assert Purpose.POST in suggest(label)


@pytest.mark.parametrize(
    "label",
    [
        *("Email only", "Contact by email only", "Do not contact except by email", "EmailOnly__c", "Nur E-Mail"),
        *("No contact other than by phone", "Nothing but SMS", "Prefers email", "Email or phone only"),
    ],
)
def test_label_that_allows_only_other_channels_applies_to_letters(label: str) -> None:
    assert Purpose.POST in suggest(label)


@pytest.mark.parametrize(
    ("label", "purposes"),
    [
        ("Do not call", [Purpose.PHONE]),
        ("do_not_mail", [Purpose.POST]),
        ("DoNotMail__c", [Purpose.POST]),
        ("Postal consent", [Purpose.POST]),
        ("Mail opt-out", [Purpose.POST, Purpose.EMAIL]),
        ("HasOptedOutOfEmail", [Purpose.EMAIL]),
        ("No calls or letters", [Purpose.POST, Purpose.PHONE]),
        ("SMS consent", [Purpose.PHONE, Purpose.OTHER_MARKETING]),
        *((label, MARKETING) for label in ("Do not contact", "Deceased", "No service", "Email only", "Rückläufer")),
    ],
)
def test_label_suggests_its_channels_or_else_all_marketing(label, purposes):
    assert suggest(label) == list(purposes)


def suggest(label):
    """Return the suggested purposes, which the upgrade must give a marked field too."""
    purposes = suggest_purposes(label)
    assert import_module("exports.migrations.0042_purposes").suggest_purposes(label) == purposes
    return purposes
