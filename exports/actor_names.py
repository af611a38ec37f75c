"""The names under which actions are recorded, in columns such as `created_by`: a kind, a colon and a name.

Background processes record their own IDs there, which have none of these kinds.
"""

from enum import StrEnum


class ActorKind(StrEnum):
    """Who acted. The values are stored, and some SQL files and `ContactImport.holds_exports` repeat them."""

    USER = "user"
    """Followed by the username."""
    CLIENT = "client"
    """Followed by the name of the API client."""
    SCHEDULE = "schedule"
    """Followed by the ID of an export's schedule, or of a scheduled import."""
    COMMAND = "command"
    """Followed by the name of the management command."""
    COLLECTOR = "collector"
    """Followed by the email address of someone at a partner who has entered a link's code."""

    @property
    def prefix(self) -> str:
        return f"{self.value}:"

    def add_prefix(self, name: object) -> str:
        """Return the stored form of a name, such as `user:ann` for "ann"."""
        return f"{self.prefix}{name}"

    def remove_prefix(self, actor: str) -> str:
        """Return "ann" for `user:ann`. An actor of another kind is returned unchanged."""
        return actor.removeprefix(self.prefix)

    def matches(self, actor: str | None) -> bool:
        return actor is not None and actor.startswith(self.prefix)
