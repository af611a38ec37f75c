"""The first step of the contract editor for a download partner."""

from typing import ClassVar, Final

from exports.admin.partners.forms import ConnectionForm
from exports.admin.transports.download.page import DownloadView


class DownloadForm(ConnectionForm):
    template = "admin/exports/transports/download/step_connection.html"
    choice = "Download: one of us fetches each file and passes it on"
    step_titles: ClassVar = {"contract": "Download", "contract_review": "Approve"}
    export_actions = (DownloadView,)
    main_terms = ("contact",)
    custom_terms = ("deadline_seconds",)


FORM: Final = DownloadForm
