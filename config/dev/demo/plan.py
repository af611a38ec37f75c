"""The demo's tenants, users, partners and contracts, as a plan for `manage.py seed_demo`."""

import secrets
from pathlib import Path
from typing import Any

from pysequoia import Tsk

from config.dev.bucket_server import BucketAccount
from config.dev.demo.partners import (
    AD_PLATFORM,
    ANALYTICS,
    CATALOGUE,
    FORMER_PARTNER,
    LINK_ADDRESS,
    LINK_PARTNER,
    LOYALTY_COLUMNS,
    MAILING_HOUSE,
    MISSING_FIELD,
    NEW_PARTNER,
    NEWSLETTER,
    PRINT_SHOP,
    SILENT_PARTNER,
    SLOW_PARTNER,
    WRONG_COLUMNS,
    get_account_name,
)
from config.dev.stack import Stack
from exports.purposes import MARKETING, Purpose

BUCKET = "lakeview-inbox"
RETURNED_MAIL = "Returned mail"
TENANTS = {"nordwind": "Nordwind", "sonnenhof": "Sonnenhof"}
USERS = {
    "vera": "Export viewers",
    "omar": "Export operators",
    "doris": "Downloaders",
    "ruth": "Export replacement approvers",
    "rosa": "Reconciliation staff",
    "dora": "Privacy officers",
    "conrad": "Contact managers",
    "anna": "Export administrators",
    "root": None,
}
"""Maps each demo username to its group. The user `root` is a superuser and has no group."""

PGP_KEY = Path(__file__).with_name("partner-key.asc")
"""The fictitious ad platform's PGP key pair."""


def make_plan(stack: Stack, bucket: BucketAccount, webhook_url: str) -> dict[str, Any]:
    def make_destination(tenant: str, name: str, stat_delay_seconds: float = 0, **more: Any) -> dict[str, Any]:
        account = stack.partner.add_account(get_account_name(name), stat_delay_seconds)
        return {
            "tenant": tenant,
            "name": name,
            "host": account.host,
            "port": account.port,
            "host_key": account.host_key,
            "user": account.username,
            "password": account.password,
            "private_key": account.private_key,
            "method": "password",
            "is_enabled": True,
            "is_agreed": True,
            "columns": [],
            **more,
        }

    def make_password() -> str:
        return "-".join(secrets.token_hex(3) for _ in range(4))  # Short enough to type.

    get_password = stack.directory.get_password
    return {
        "contacts_per_tenant": 3_000,
        "tenants": TENANTS,
        "people": [
            {"username": name, "password": get_password(f"person {name}", make_password), "group": group}
            for name, group in USERS.items()
        ],
        "lists": [{"tenant": "nordwind", "name": RETURNED_MAIL, "kind": "name_postal"}],
        "objections": [
            {
                "tenant": "nordwind",
                "external_id": "nordwind-000007",
                "purposes": [Purpose.POST],
                "reference": "No letters",
            },
            {
                "tenant": "sonnenhof",
                "external_id": "sonnenhof-000007",
                "purposes": MARKETING,
                "reference": "No adverts",
            },
        ],
        "schedules": [MAILING_HOUSE],
        "subscriptions": [{"tenant": "nordwind", "to": to} for to in ("omar", webhook_url)],
        "clients": [{"name": f"crm-{tenant}", "tenant": tenant} for tenant in TENANTS],
        "destinations": [
            make_destination(
                "nordwind",
                MAILING_HOUSE,
                contract=make_postal_terms("contacts-{key}.csv", "DE") | {"contact": "Sam, 0113 496 0001"},
            ),
            make_destination("nordwind", CATALOGUE, contract=make_postal_terms("maple_{nnnn}.csv", "AT", "CH")),
            {
                "tenant": "nordwind",
                "name": PRINT_SHOP,
                "kind": "download",
                "is_enabled": True,
                "is_agreed": True,
                "columns": [],
                "contract": make_postal_terms("letters.xlsx", "DE")
                | {"layout": "workbook", "order": ["postal_code", "family_name"], "console_cancellation_seconds": 0},
            },
            {
                "tenant": "nordwind",
                "name": LINK_PARTNER,
                "kind": "link",
                "is_enabled": True,
                "is_agreed": True,
                "columns": [],
                "contract": make_postal_terms("invitations.csv", "AT") | {"addresses": LINK_ADDRESS},
            },
            {
                "tenant": "sonnenhof",
                "name": ANALYTICS,
                "kind": "s3",
                "credential": {"access_key_id": bucket.access_key_id, "secret_access_key": bucket.secret_access_key},
                "is_enabled": True,
                "is_agreed": True,
                "columns": ["external_id", "postal_code", "country"],
                "contract": {"endpoint": bucket.endpoint, "bucket": BUCKET, "prefix": "sonnenhof"},
            },
            make_destination("sonnenhof", NEWSLETTER, contract=make_newsletter_terms()),
            make_destination("nordwind", SLOW_PARTNER, stat_delay_seconds=20),
            make_destination("sonnenhof", AD_PLATFORM, method="key", contract=make_ad_platform_terms()),
            make_destination("nordwind", FORMER_PARTNER, is_enabled=False),
            make_destination("sonnenhof", NEW_PARTNER, is_agreed=False),
            make_destination("sonnenhof", WRONG_COLUMNS, columns=[*LOYALTY_COLUMNS, MISSING_FIELD]),
            make_destination(
                "nordwind",
                SILENT_PARTNER,
                contract=make_postal_terms("harbour_{yyyy}{mm}{dd}_{nnn}.csv", "DE")
                | {
                    "contact": "Pia, 0113 496 0000",
                    "existence_check": "not_allowed",
                    "may_read": False,
                    "acknowledgment_name": "received/{name}",
                },
            ),
        ],
    }


def make_postal_terms(file_name: str, *countries: str) -> dict[str, Any]:
    """Return the terms for one letter to each consenting household in `countries`, unless mail came back."""
    return {
        "purposes": [Purpose.POST],
        "file_name": file_name,
        "columns": [
            "external_id",
            "given_name",
            "family_name",
            "street",
            "postal_code",
            "city",
            "country",
        ],
        "filters": [
            {"field": "country", "operator": "one_of", "values": countries},
            {"field": ":name_postal", "operator": "not_on_list", "values": [RETURNED_MAIL]},
        ],
        "one_row_per": {"field": "postal-household"},
        "notices_to": "privacy@partner.example",
    }


def make_newsletter_terms() -> dict[str, Any]:
    return {
        "file_name": "bluebird_{nnnn}.csv",
        "notices_to": "privacy@bluebird.example",
        "columns": ["email", "given_name"],
        "purposes": [Purpose.EMAIL],
    }


def make_ad_platform_terms() -> dict[str, Any]:
    return {
        "purposes": [Purpose.OTHER_MARKETING],
        "columns": [
            {"field": "external_id", "header": "ID"},
            {"field": "email", "header": "EMAIL_SHA256", "format": "sha256"},
            {"field": "phone", "header": "PHONE", "format": "e164"},
            {"value": "added/changed/removed", "header": "STATUS", "format": "change"},
        ],
        "only_changes": True,
        "key_column": "ID",
        "file_name": "brightside_{yyyy}{mm}{dd}_{nn}.csv.pgp",
        "pgp_keys": str(Tsk.from_file(str(PGP_KEY)).extract_certificate()),
    }
