"""What each kind of match does to a contact before anyone is asked (invariants I15, I16)."""

from typing import NamedTuple, assert_never

from exports.choices import MatchKind


class Effects(NamedTuple):
    """Only leaving out can be undone. An objection names a contact to partners, and an erasure also erases it."""

    leaves_out: bool
    names: bool
    erases: bool


def get_effects(kind: MatchKind) -> Effects:
    match kind:
        case MatchKind.DECIDED | MatchKind.ID | MatchKind.OWN_EMAIL:
            return Effects(leaves_out=True, names=True, erases=True)
        case MatchKind.ONLY_MATCH:
            return Effects(leaves_out=True, names=True, erases=False)
        case MatchKind.AMBIGUOUS | MatchKind.NEAR:
            return Effects(leaves_out=True, names=False, erases=False)
        case MatchKind.NAMESAKE | MatchKind.NO_STREET | MatchKind.MENTION:
            return Effects(leaves_out=True, names=False, erases=False)
        case MatchKind.FORMER_EMAIL | MatchKind.FORMER_PHONE | MatchKind.FORMER_ADDRESS:
            return Effects(leaves_out=True, names=False, erases=False)
        case MatchKind.UNLIKELY_NAMESAKE:
            return Effects(leaves_out=False, names=False, erases=False)
        case MatchKind.UNLIKELY_FORMER_EMAIL | MatchKind.UNLIKELY_FORMER_PHONE | MatchKind.UNLIKELY_FORMER_ADDRESS:
            return Effects(leaves_out=False, names=False, erases=False)
        case _:
            assert_never(kind)
