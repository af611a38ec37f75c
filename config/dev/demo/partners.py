"""The names of the demo's partners, and of their exports."""

MAILING_HOUSE = "Oakfield mailing house"
AD_PLATFORM = "Brightside advertising"
ANALYTICS = "Lakeview analytics"
NEWSLETTER = "Bluebird newsletters"
CATALOGUE = "Maple catalogues"
FORMER_PARTNER = "Pigeon Post (disabled)"
NEW_PARTNER = "Newbridge insurance"
PRINT_SHOP = "Corner print shop"
LINK_PARTNER = "Linden Press"
LINK_ADDRESS = "pia@linden.example"
SILENT_PARTNER = "Harbour magazine"
SLOW_PARTNER = "Snail Mail"
WRONG_COLUMNS = "Evergreen loyalty programme"

EXPORT_NAMES = {
    MAILING_HOUSE: "Daily letters",
    AD_PLATFORM: "Ad audience",
    ANALYTICS: "Analytics feed",
    NEWSLETTER: "Subscribers",
    CATALOGUE: "Catalogue",
    FORMER_PARTNER: "Postcards",
    NEW_PARTNER: "Insurance offer",
    PRINT_SHOP: "Spring appeal",
    LINK_PARTNER: "Gala invite",
    SILENT_PARTNER: "Winter issue",
    SLOW_PARTNER: "Annual report",
    WRONG_COLUMNS: "Members",
}

LOYALTY_COLUMNS = ("external_id", "email")
MISSING_FIELD = "loyalty_number"


def get_account_name(partner: str) -> str:
    """Return a partner's SFTP username, which is also the name of its folder in DIR/partner."""
    return partner.split(maxsplit=1)[0].lower()
