"""Where the programs of an embedded server come from. `run` chooses a source, and the Health page names it."""

from enum import StrEnum


class Source(StrEnum):
    """The sources, in the order of preference."""

    SYSTEM = "system"
    CONDA = "conda"
    WHEELS = "wheels"

    @property
    def label(self) -> str:
        return _LABELS[self]


_LABELS = {
    Source.SYSTEM: "this machine's own installation",
    Source.CONDA: "conda-forge",
    Source.WHEELS: "a third party's wheel on PyPI",
}
