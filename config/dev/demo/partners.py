"""The names of the demo's partners. A partner's SFTP username is the first word of its name, in lower case."""

MAILING_HOUSE = "Postkontor mailing house"
AD_PLATFORM = "Adline audiences"
ANALYTICS = "Seeblick analytics"
NEWSLETTER = "Mailwerk newsletters"
CATALOGUE = "Druckhaus catalogues"
FORMER_PARTNER = "Brieftaube (disabled)"
NEW_PARTNER = "Neuwerk insurance"
PRINT_SHOP = "Stempel print shop"
SILENT_PARTNER = "Hafenbote magazine"
SLOW_PARTNER = "Schneckenpost"
WRONG_COLUMNS = "Treuhaus loyalty programme"

LOYALTY_COLUMNS = ("external_id", "email")
MISSING_FIELD = "loyalty_number"
