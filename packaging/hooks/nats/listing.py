"""Writes any number of groups so that they fit into the output of a hook."""
import json
from collections.abc import Iterable

from server import Json, Refusal
from streams import Group, entry

# Further groups are only counted. Muster itself keeps fewer names.
NAMED_MAX = 1000
NAME_LENGTH_MAX = 100
# The agent takes 1 MiB.
BYTES_MAX = 1_000_000


def by_importance(groups: Iterable[Group]) -> list[Group]:
    """Streams before consumers, and single copies first."""
    return sorted(groups, key=lambda group: (group.kind.endswith("consumer"), len(group.members), group.name))


def protected(groups: Iterable[Group]) -> list[Json]:
    ordered = by_importance(groups)
    named = [{"name": group.name[:NAME_LENGTH_MAX], **entry(group)} for group in ordered[:NAMED_MAX]]
    counted: dict[str, Json] = {}
    for group in ordered[NAMED_MAX:]:
        shape = entry(group)
        counted.setdefault(repr(shape), {"name": group.name[:NAME_LENGTH_MAX], "count": 0, **shape})["count"] += 1
    entries = [*named, *counted.values()]
    if len(json.dumps(entries)) > BYTES_MAX:
        raise Refusal(f"the {len(ordered)} streams and consumers of this server are placed in too many ways to report them")
    return entries


def harms(groups: Iterable[Group], peer: str, is_restart: bool) -> list[Json]:
    """What the groups would suffer without a server."""
    harmed: dict[tuple[str, str], list[str]] = {}
    for group in by_importance(groups):
        if effect := group.effect(peer, is_restart):
            harmed.setdefault((effect, group.kind), []).append(group.name[:NAME_LENGTH_MAX])
    return [{"effect": effect, "kind": kind, "names": names[:NAMED_MAX], "count": len(names)} for (effect, kind), names in harmed.items()]
