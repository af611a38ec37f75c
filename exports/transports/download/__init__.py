"""The transport for partners without a server: the user who started an export downloads its file and passes it on."""

from typing import Final

from exports.choices import Traits

TRAITS: Final = Traits(has_server=False, needs_user=True, stores_files=True)
