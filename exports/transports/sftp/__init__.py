"""The SFTP transport: everything that connects to a partner's server or reads its terms."""

from typing import Final

from exports.choices import Traits

TRAITS: Final = Traits(has_server=True, needs_user=False, stores_files=False, identity="host key")
