"""Reports the consumers that the removal of a server would delete or reset (see removal.py).

Each becomes a protected group on disk that needs all its members. Muster refuses the removal of such a member, and permits its restart.
"""
from collections.abc import Iterable

import removal
import server
from server import STATE
from streams import Group
from survey import Survey

# The first names of each kind, so that the warnings stay between two surveys.
NOTE = STATE / "endangered.json"
NAMED_MAX = 3


def groups(peer: str, suspects: Iterable[removal.Suspect], survey: Survey) -> list[Group]:
    """Several servers may list the same consumer. It is endangered if any of them shows that."""
    is_moved, found = removal.moves_consumers(survey.versions.values()), dict[str, Group]()
    for suspect in suspects:
        needed = sorted(filter(survey.is_member, suspect.needed_servers(is_moved)))
        if peer in needed:
            found[suspect.name] = Group(suspect.kind, suspect.name, dict.fromkeys(needed, True), size=len(needed), wanted=len(needed))
    return list(found.values())


def note(endangered: list[Group]) -> None:
    names = {kind: sorted(each.name for each in endangered if each.kind == kind)[:NAMED_MAX] for kind in removal.KINDS}
    server.note(NOTE, names)


def warnings(survey: Survey) -> list[str]:
    return [warning(kind, ", ".join(names), survey.versions.values()) for kind, names in server.recall(NOTE).items() if names]


def warning(kind: str, names: str, versions: Iterable[str]) -> str:
    if kind == removal.DELETED:
        return (f"the removal of this server would delete consumers without durable_name, such as {names}, and the messages that an "
                "interest stream keeps for them; before a removal, create durable consumers at their positions, and then delete the old ones")
    # In 2.9, a consumer whose replicas were raised can lose its leader or its latest acknowledgements at the next removal.
    if any(version.startswith("2.9.") for version in versions):
        remedy = "create them again at their positions with as many replicas, because NATS 2.9 does not add replicas reliably"
    else:
        remedy = "give them as many with `nats consumer edit STREAM CONSUMER --replicas N`"
    return f"the removal of this server could reset consumers with fewer replicas than their streams, such as {names}; before a removal, {remedy}"
