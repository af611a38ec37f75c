"""The words with which an import's notes say that a part of a workbook was left out.

The notes are the only record of that, and a list's page searches the stored ones. So do not reword these.
"""

from typing import Final

HIDDEN_ROWS: Final = "Hidden or filtered rows were not imported:"
UNREAD_SHEETS: Final = "Not read:"
