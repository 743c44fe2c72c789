"""Reports the consumers that the removal of a server would delete or reset (see removal.py), and refuses a join that could reset one.

For a removal, each becomes a protected group that needs all its members. Muster refuses to remove such a member. It permits the restart,
unless that member has the only copy in memory.
"""
from collections.abc import Iterable

import removal
import server
from server import STATE, Refusal
from streams import Group
from survey import Copy, Look, Survey

# The first names of each kind, so that the warnings stay between two surveys.
NOTE = STATE / "endangered.json"
NAMED_MAX = 3


def groups(peer: str, suspects: Iterable[removal.Suspect], survey: Survey) -> list[Group]:
    """Several servers may list the same consumer. It is endangered if any of them shows that."""
    is_moved, found = removal.moves_consumers(survey.versions.values()), dict[str, Group]()
    for suspect in suspects:
        needed = sorted(filter(survey.is_member, suspect.needed_servers(is_moved)))
        if peer in needed:
            found[suspect.name] = Group(suspect.kind, suspect.name, dict.fromkeys(needed, True), size=len(needed), wanted=len(needed),
                                        storage=suspect.storage)
    return list(found.values())


def refuse_join(survey: Survey) -> None:
    """Raises a refusal if a further server could reset a consumer."""
    if removal.moves_consumers(survey.versions.values()) or not streams_lacking_replicas(survey.look(with_consumers=False)):
        return
    lacking = streams_lacking_replicas(survey.look(with_consumers=True))
    if names := sorted({each.name for stream in lacking for each in stream.suspects if each.is_reset_by_join()}):
        raise Refusal(f"the join could reset consumers with fewer replicas than their streams, such as {', '.join(names[:NAMED_MAX])}, "
                      f"because these streams lack a replica; first {remedy_for_reset(survey.versions.values())}")


def streams_lacking_replicas(look: Look) -> list[Copy]:
    return [copy for copies in look.values() for copy in copies.values() if copy.kind == "stream" and copy.lacks_replicas]


def note(endangered: list[Group]) -> None:
    names = {kind: sorted(each.name for each in endangered if each.kind == kind)[:NAMED_MAX] for kind in removal.KINDS}
    server.note(NOTE, names)


def warnings(survey: Survey) -> list[str]:
    return [warning(kind, ", ".join(names), survey.versions.values()) for kind, names in server.recall(NOTE).items() if names]


def warning(kind: str, names: str, versions: Iterable[str]) -> str:
    if kind == removal.DELETED:
        return (f"the removal of this server would delete consumers without durable_name, such as {names}, and the messages that an "
                "interest stream keeps for them; before a removal, create durable consumers at their positions, and then delete the old ones")
    return (f"the removal of this server could reset consumers with fewer replicas than their streams, such as {names}; "
            f"before a removal, {remedy_for_reset(versions)}")


def remedy_for_reset(versions: Iterable[str]) -> str:
    # In 2.9, a consumer whose replicas were raised can lose its leader or its latest acknowledgements at the next removal.
    if any(version.startswith("2.9.") for version in versions):
        return "create them again at their positions with as many replicas, because NATS 2.9 does not add replicas reliably"
    return "give them as many with `nats consumer edit STREAM CONSUMER --replicas N`"
