"""The names of the demo's partners."""

MAILING_HOUSE = "Oakfield mailing house"
AD_PLATFORM = "Brightside advertising"
ANALYTICS = "Lakeview analytics"
NEWSLETTER = "Bluebird newsletters"
CATALOGUE = "Maple catalogues"
FORMER_PARTNER = "Pigeon Post (disabled)"
NEW_PARTNER = "Newbridge insurance"
PRINT_SHOP = "Corner print shop"
SILENT_PARTNER = "Harbour magazine"
SLOW_PARTNER = "Snail Mail"
WRONG_COLUMNS = "Evergreen loyalty programme"

LOYALTY_COLUMNS = ("external_id", "email")
MISSING_FIELD = "loyalty_number"


def get_account_name(partner: str) -> str:
    """Return a partner's SFTP username, which is also the name of its folder in DIR/partner."""
    return partner.split(maxsplit=1)[0].lower()
