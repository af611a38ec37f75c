"""Which labels of yes/no columns make an import ask whether they leave people out."""

import pytest

from exports.imports.mapping.refusal_hints import describes_detail, hints_at_refusal


@pytest.mark.parametrize(
    "label",
    [
        *("DNC", "Bel-me-niet", "Gone away", "Opt-out revoked", "Don't text", "OK to email", "Email only", "SMS"),
        *("By phone", "donotsendmm", "nobulkmail", "MAILOK", "ISBLOCKED", "npsp__Undeliverable__c", "No. Telephone"),
        *("Postsperre", "E-Mail erlaubt", "DÉCÉDÉ", "No llamar", "Non contattare", "Geen post", "Não ligar"),
        *("Nie dzwonić", "Чёрный список", "Reklamspärr", "Ikke ring", "Afdød"),
        "alltradeblock",  # Only the pattern of plain refusals knows it.
    ],
)
def test_label_that_may_leave_people_out_is_a_hint(label: str) -> None:
    assert hints_at_refusal(label)


@pytest.mark.parametrize(
    "label",
    [
        *("Adopted", "Optician", "Option", "Notes", "Notified", "Nominated", "Is member", "VIP", "Donor", "Donation"),
        *("Stock", "Has email", "Active", "Non-profit", "Do not merge", "Exclusive member", "Phone No", "Fax", ""),
        *("No of emails", "Mailing address verified", "Notfallkontakt", "No residente", "Нерезидент"),
    ],
)
def test_ordinary_flag_is_no_hint(label: str) -> None:
    assert not hints_at_refusal(label)


@pytest.mark.parametrize(
    "label",
    [
        *("Opt out date", "Unsubscribe reason", "Abmeldedatum", "Motivo de baja", "consent_at", "Unsubscribed by"),
        *("Date of opt-out", "Opt_Out_Source__c", "OPTIN_TIME (UTC)", "No. Calls", "Data zgody", "Причина отказа"),
    ],
)
def test_date_reason_or_the_like_is_a_detail(label: str) -> None:
    assert describes_detail(label)


@pytest.mark.parametrize(
    "label",
    ["Do not contact by post", "Do not call at any time", "Data sharing opt-out", "No updates", "Count me out", ""],
)
def test_refusal_itself_is_no_detail(label: str) -> None:
    assert not describes_detail(label)
