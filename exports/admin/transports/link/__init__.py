"""The first step of the contract editor for a partner that collects its files with a link."""

from typing import ClassVar, Final

from exports.admin.partners.forms import ConnectionForm


class LinkForm(ConnectionForm):
    template = "admin/exports/transports/link/step_connection.html"
    choice = "Link: the partner gets an email, and collects each file"
    step_titles: ClassVar = {"contract": "Link"}
    main_terms = ("addresses", "link_days", "contact")
    custom_terms = ("deadline_seconds",)


FORM: Final = LinkForm
