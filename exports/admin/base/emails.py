"""The shared parts of the emails that a user copies from a page, and sends to a partner."""

from typing import Final

REPLACE_YOUR_LIST: Final = (
    "We will send you a file that has everyone, and not only the changes. "
    "Please replace your list with that file, leaving out any rows that are marked as removed."
)


def write_email(*paragraphs: str) -> str:
    return "\n\n".join(("Hello,", *filter(None, paragraphs))) + "\n"
