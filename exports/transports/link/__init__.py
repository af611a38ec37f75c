"""The transport for partners that collect their files themselves. A file is built only when they come for it."""

from typing import Final

from exports.choices import Traits

TRAITS: Final = Traits(has_server=False, needs_user=False, stores_files=True, is_collected=True)
